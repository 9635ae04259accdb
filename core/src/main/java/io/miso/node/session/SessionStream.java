package io.miso.node.session;

import io.miso.grpc.session.v1.Changes;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.Hello;
import io.miso.grpc.session.v1.Limits;
import io.miso.grpc.session.v1.Moving;
import io.miso.grpc.session.v1.Operations;
import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.Results;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.RestoreMode;
import io.miso.node.security.Caller;
import io.miso.node.session.Session.Reply;
import io.miso.node.session.frame.FrameRoom;
import io.miso.node.session.frame.SessionFault;
import io.miso.node.session.frame.SessionFault.Kind;
import io.miso.node.session.frame.StepCodec;
import io.miso.node.session.frame.StepCodec.KeyCodec;
import io.miso.node.session.frame.Tellings;
import io.miso.node.settings.Limit;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One stream of a session. Not thread-safe: its shell calls it from one thread at a time, and runs what it is given by {@code inStream} likewise. Whoever calls
 * it then asks for the next frames.
 */
public final class SessionStream implements Session.Stream {

  private final Sessions sessions;
  private final Caller caller;

  /** In the restore mode of the handshake, once that has arrived. */
  private NodeOperations node;

  private final Limits limits;
  private final Consumer<Runnable> inStream;
  private final FrameRoom room;
  private final Tellings tellings;
  private final Answers answers;
  private final LongSupplier onDisk;
  private final Deliveries deliveries;

  /** Requests without an answer, and as how many they count. */
  private final Map<Long, Integer> asked = new HashMap<>();

  private @Nullable Session session;
  private @Nullable OperationIntake intake;
  private @Nullable ObjectRequests requests;
  private @Nullable KeyCodec keys;

  /** Made for the first watch: most sessions have none. */
  private @Nullable SessionWatches watches;

  private @Nullable ServerFrame welcome;
  private @Nullable SessionFault fault;
  private boolean ending;
  private boolean isClosed;
  private boolean isTurnOfParts;
  private volatile boolean knowsMoving;
  private boolean moving;
  private long toldCommit;
  private boolean isCommitDue;

  /**
   * A stream that waits for the greeting.
   *
   * @param caller who opened it
   * @param inStream runs something in the stream's turn, from any thread
   */
  public SessionStream(Sessions sessions, Caller caller, Consumer<Runnable> inStream) {
    this.sessions = sessions;
    this.caller = caller;
    this.node = sessions.operations(caller);
    this.limits = sessions.limits();
    this.inStream = inStream;
    this.room = new FrameRoom(limits.getFrameBytes(), sessions.refusals());
    this.tellings = new Tellings(inStream);
    this.answers = new Answers(room, tellings);
    this.onDisk = sessions.commitOnDisk();
    this.deliveries =
        new Deliveries(node, answers, limits.getUnanswered(), inStream, sessions.refusals());
  }

  /** Whether another frame of the client may be taken. */
  public boolean wantsMore() {
    int refusals = watches == null ? 0 : watches.refusals();
    return !ending && answers.unanswered() + refusals < limits.getUnanswered();
  }

  /** The next frame for the client; null where there is nothing to tell. */
  @Nullable
  public ServerFrame next() {
    ServerFrame frame = nextFrame();
    // After the frame is made: that has all that is told in it.
    long commit = onDisk.getAsLong();
    boolean isNews = commit != toldCommit && (frame != null || isCommitDue);
    isCommitDue = false;
    if (!isNews) {
      return frame;
    }
    toldCommit = commit;
    ServerFrame.Builder told = frame == null
        ? ServerFrame.newBuilder().setResults(Results.getDefaultInstance())
        : frame.toBuilder();
    return told.setCommit(commit).build();
  }

  private @Nullable ServerFrame nextFrame() {
    ServerFrame greeting = welcome;
    if (greeting != null) {
      welcome = null;
      return greeting;
    }
    if (moving) {
      moving = false;
      return ServerFrame.newBuilder().setMoving(Moving.getDefaultInstance()).build();
    }
    // In turns, so that a large value holds up nobody, and comes to its end where there always is
    // something else.
    isTurnOfParts = !isTurnOfParts;
    ServerFrame part = isTurnOfParts ? answers.nextPart() : null;
    ServerFrame answer = part == null ? answers.next() : part;
    Changes changes = answer != null || watches == null ? null : watches.next();
    if (changes != null) {
      return ServerFrame.newBuilder().setChanges(changes).build();
    }
    // Whoever's turn it is: a value may have turned out just now to go in parts.
    return answer == null ? answers.nextPart() : answer;
  }

  /** Whether nothing more will come. */
  public boolean isOver() {
    return ending && answers.isEmpty() && deliveries.isEmpty();
  }

  /** Why the stream has to be ended; null while it has not. */
  @Nullable
  public SessionFault fault() {
    return fault;
  }

  /**
   * Takes a frame of the client.
   *
   * @throws SessionFault where the client does not keep to the protocol: the stream ends
   */
  public void take(ClientFrame frame) {
    if (session == null) {
      greet(frame);
      return;
    }
    switch (frame.getFrameCase()) {
      case OPERATIONS -> take(frame.getOperations());
      case REQUEST -> request(frame.getRequest());
      case WATCH -> watches().begin(frame.getWatch());
      case UNWATCH -> watches().end(frame.getUnwatch().getWatch());
      case FAREWELL -> {
        ending = true;
        deliveries.end();
        sessions.end(present(), this);
      }
      case HELLO -> throw new SessionFault(Kind.INVALID, "hello: allowed only as the first frame");
      default -> throw new SessionFault(Kind.INVALID, "frame: unknown kind of frame");
    }
  }

  private void take(Operations operations) {
    long count = 0;
    for (int i = 0; i < operations.getGroupsCount(); i++) {
      count += StepCodec.count(operations.getGroups(i));
    }
    if (count > limits.getUnanswered()) {
      throw new SessionFault(
          Kind.LIMIT,
          "groups: the frame has " + count + " operations, but at most " + limits.getUnanswered()
              + " may be in flight " + sessions.refusals().refusedBy(Limit.UNANSWERED));
    }
    Objects.requireNonNull(intake).take(operations);
  }

  /** The client will send no more. What it sent is answered. */
  public void halfClosed() {
    ending = true;
  }

  /** The stream is no more. */
  public void closed() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    deliveries.end();
    if (watches != null) {
      watches.close();
    }
    Session ended = session;
    if (ended != null) {
      sessions.detach(ended, this);
    }
  }

  @Override
  public void respond(Reply reply) {
    inStream.accept(() -> {
      // What an earlier stream asked for is told once this one asks for it.
      Integer weight = asked.remove(reply.number());
      if (weight != null) {
        answers.add(reply, weight);
      }
    });
  }

  @Override
  public void superseded() {
    inStream.accept(() -> fault = new SessionFault(
        Kind.SUPERSEDED, "this stream was replaced by a newer stream of the same session"));
  }

  @Override
  public void tellCommit() {
    inStream.accept(() -> isCommitDue = true);
  }

  @Override
  public Caller caller() {
    return caller;
  }

  @Override
  public void expelled(String why) {
    inStream.accept(() -> fault = new SessionFault(Kind.NOT_ALLOWED, why));
  }

  @Override
  public boolean moveOut() {
    if (knowsMoving) {
      inStream.accept(() -> moving = true);
    }
    return knowsMoving;
  }

  private Session present() {
    return Objects.requireNonNull(session);
  }

  private SessionWatches watches() {
    if (watches == null) {
      watches = new SessionWatches(
          node,
          Objects.requireNonNull(keys),
          room,
          tellings,
          limits.getWatches(),
          inStream,
          sessions.refusals(),
          sessions.watchesOf(),
          sessions.guard().provenName(caller));
    }
    return watches;
  }

  private void greet(ClientFrame frame) {
    if (!frame.hasHello()) {
      throw new SessionFault(Kind.INVALID, "hello: the first frame must be a Hello");
    }
    Hello hello = frame.getHello();
    Sessions.Begun begun = sessions.open(hello, this);
    session = begun.session();
    knowsMoving = hello.getMoving();
    node = switch (hello.getRestoreMode()) {
      case RESTORE_MODE_NEAR -> node.withRestoreMode(RestoreMode.NEAR);
      case RESTORE_MODE_READS -> node.withRestoreMode(RestoreMode.READS);
      case RESTORE_MODE_NEVER -> node.withRestoreMode(RestoreMode.NEVER);
      case RESTORE_MODE_ALWAYS -> node.withRestoreMode(RestoreMode.ALWAYS);
      case RESTORE_MODE_UNSPECIFIED, UNRECOGNIZED -> node;
    };
    room.greeted(hello);
    keys = new KeyCodec(hello.getFunction(), sessions.names());
    intake = session.hasSequence()
        ? new Sequence(this, session, sessions, keys, node, inStream, answers, deliveries)
        : new References(
            this, session, keys, limits, node, inStream, answers, deliveries, sessions.refusals());
    requests = new ObjectRequests(sessions, node, session, keys, room);
    welcome = ServerFrame.newBuilder().setWelcome(begun.welcome()).build();
  }

  private void request(Request request) {
    int weight = Reply.weight(request);
    if (asked.putIfAbsent(request.getNumber(), weight) != null) {
      throw new SessionFault(
          Kind.INVALID, "request " + request.getNumber() + " was sent twice on one stream");
    }
    answers.taken(weight);
    present()
        .request(
            this,
            request,
            References.UNCONFIRMED * limits.getUnanswered(),
            sessions.refusals(),
            Objects.requireNonNull(requests).answeredBy(present()::respond));
  }
}
