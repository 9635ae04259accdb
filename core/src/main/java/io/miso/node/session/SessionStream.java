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
 * One stream of a session. Not thread-safe: its shell serializes all calls and all tasks passed to
 * {@code inStream}. After each of them, the shell polls for the next frames.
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

  /** The weights of the unanswered requests, by number. */
  private final Map<Long, Integer> asked = new HashMap<>();

  private @Nullable Session session;
  private @Nullable OperationIntake intake;
  private @Nullable ObjectRequests requests;
  private @Nullable KeyCodec keys;

  /** Created for the first watch, because most sessions have none. */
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
   * Creates a stream that waits for the handshake.
   *
   * @param caller the caller that opened it
   * @param inStream runs a task in the stream's context; callable from any thread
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

  /** Returns true if the stream can accept another frame from the client. */
  public boolean wantsMore() {
    int refusals = watches == null ? 0 : watches.refusals();
    return !ending && answers.unanswered() + refusals < limits.getUnanswered();
  }

  /** Returns the next frame for the client, or null if there is nothing to send. */
  @Nullable
  public ServerFrame next() {
    ServerFrame frame = nextFrame();
    // Read after the frame is built, so that the commit covers everything in the frame.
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
    // Alternate, so that a large value neither blocks other results nor is starved by them.
    isTurnOfParts = !isTurnOfParts;
    ServerFrame part = isTurnOfParts ? answers.nextPart() : null;
    ServerFrame answer = part == null ? answers.next() : part;
    Changes changes = answer != null || watches == null ? null : watches.next();
    if (changes != null) {
      return ServerFrame.newBuilder().setChanges(changes).build();
    }
    // Regardless of the turn: a value may just have turned out to need parts.
    return answer == null ? answers.nextPart() : answer;
  }

  /** Returns true if the stream is ending and has nothing more to send. */
  public boolean isOver() {
    return ending && answers.isEmpty() && deliveries.isEmpty();
  }

  /** Returns the reason why the stream must be closed, or null if there is none. */
  @Nullable
  public SessionFault fault() {
    return fault;
  }

  /**
   * Handles a frame from the client.
   *
   * @throws SessionFault if the client violates the protocol; this ends the stream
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

  /** Notes that the client will send no more frames. Those already received are still answered. */
  public void halfClosed() {
    ending = true;
  }

  /** Cleans up after the stream has closed. */
  public void closed() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    deliveries.end();
    if (intake != null) {
      intake.close();
    }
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
      // A request from an earlier stream is answered only once it is resent on this one.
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
          sessions.sentEntriesBudget(),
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
    node = node.forClient(session.id());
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
        : new References(this, session, sessions, keys, node, inStream, answers, deliveries);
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
