package io.miso.sdk.remote.session;

import com.google.protobuf.ByteString;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.Farewell;
import io.miso.grpc.session.v1.Hello;
import io.miso.grpc.session.v1.Limits;
import io.miso.grpc.session.v1.Response;
import io.miso.grpc.session.v1.RestoreMode;
import io.miso.grpc.session.v1.Results;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.grpc.session.v1.Welcome;
import io.miso.sdk.ConnectionSettings;
import io.miso.sdk.MisoException;
import io.miso.sdk.remote.session.Call.OperationCall;
import io.miso.sdk.remote.session.Call.RequestCall;
import io.miso.sdk.remote.session.Endings.ProtocolFault;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The client's state machine for a session, across all its streams, without gRPC, threads or a
 * clock. Its inputs are calls, stream events and the time. The owner polls it for frames, and it
 * completes calls synchronously. Not thread-safe; a completion must not call back into it.
 *
 * <p>If the next stream resumes the session, unanswered calls are resent with their original
 * numbers. Otherwise it is unknown which of them were applied, and no write is resent.
 */
public final class SessionCore {

  /**
   * The nesting limit for the messages of a frame. Values of 32 levels in nested maps need about
   * 130, and protobuf's default is 100.
   */
  public static final int MESSAGE_DEPTH = 256;

  private static final int PROTOCOL_VERSION = 1;

  /** The maximum overhead of a frame around its payload. */
  private static final int FRAME_BYTES = 64;

  private final ConnectionSettings settings;
  private final Endings endings;
  private final long callTimeoutNanos;
  private final long whileAwayNanos;
  private final int mostWaiting;
  private final Outage outage;
  private OperationBacklog operations;

  /** Created for the first request. Many functions have none, and start faster this way. */
  private @Nullable Requests requests;

  /** The operations and, once there were any, the requests. */
  private final List<Backlog> backlogs = new ArrayList<>(2);

  /** Watch and unwatch frames, which are sent when there is nothing else to send. */
  private final ArrayDeque<ClientFrame> watchFrames = new ArrayDeque<>();

  private final Watches watches;
  private ByteString token = ByteString.EMPTY;

  /**
   * The commit on the node's disk that covers everything received in this session; 0 if unknown.
   */
  private long commit;

  /** The stream's limits; null until a stream has completed its handshake. */
  private @Nullable Limits limits;

  /** The maximum number of operations and requests in flight. Each operation of a batch counts. */
  private int window;

  /** The protocol revision of the node's last Welcome. */
  private int revision;

  private volatile boolean findsVariants;

  /** The highest protocol revision that a queued call has needed. */
  private int neededRevision;

  private long lastPosition;

  /** Which of the backlogs sent last. */
  private int turn;

  /**
   * True if the user unregistered the instance. A new session registers it, and so must unregister
   * it again.
   */
  private boolean isUnregistered;

  private boolean isLeaving;
  private boolean isMoving;
  private boolean hasLeft;

  public SessionCore(ConnectionSettings settings, Endings endings) {
    this.settings = settings;
    this.endings = endings;
    this.callTimeoutNanos = Call.nanos(settings.callTimeout());
    this.whileAwayNanos = Call.nanos(settings.session().whileAway().time());
    this.mostWaiting = settings.session().waiting();
    this.outage = new Outage(settings.session().whileAway(), endings);
    this.operations = new Sequence(endings, callTimeoutNanos);
    this.watches = new Watches(endings, watchFrames);
    backlogs.add(operations);
  }

  /** Notes that the first connection attempt may load classes until a time. Calls that wait for this attempt count their timeout from then. */
  public void startsUntil(long nanos) {
    outage.startsUntil(nanos);
  }

  /** Returns the time until then, or 0 once that attempt has ended. Thread-safe. */
  public long startupLeftNanos(long nowNanos) {
    return outage.startupLeftNanos(nowNanos);
  }

  // Calls from the user.

  public void take(Call<?> call, long nowNanos) {
    MisoException refusal = isUp() && call.revision() > revision ? endings.nodeTooOld() : refusal();
    if (refusal != null) {
      call.failed(refusal);
      return;
    }
    neededRevision = Math.max(neededRevision, call.revision());
    call.position = ++lastPosition;
    if (call instanceof RequestCall<?> request) {
      request.deadlineNanos =
          nowNanos + (isUp() ? request.timeoutNanos() : patienceWhileAway(nowNanos));
      requests().add(request);
    } else {
      call.deadlineNanos = nowNanos + (isUp() ? callTimeoutNanos : patienceWhileAway(nowNanos));
      isUnregistered = false; // operations register the instance
      operations.add((OperationCall<?>) call);
    }
  }

  public void watch(WatchFeed feed) {
    if (isUp() && feed.revision() > revision) {
      feed.ended(endings.nodeTooOld());
    } else {
      watches.add(feed);
    }
  }

  public void unwatch(long number) {
    watches.remove(number);
  }

  /** Starts a graceful close: the session sends its Farewell once all calls are answered. */
  public void leave() {
    isLeaving = true;
  }

  // Stream events.

  /** The first frame of a stream. */
  public ClientFrame hello() {
    return ClientFrame.newBuilder()
        .setHello(Hello.newBuilder()
            .setProtocolVersion(PROTOCOL_VERSION)
            .setFunction(settings.function())
            .setReplica(settings.replicaId())
            .setNodeName(settings.nodeName())
            .setResume(token)
            .setCommit(commit)
            .setMessageDepth(MESSAGE_DEPTH)
            .setParts(true)
            .setMoving(true)
            .setDifferences(true)
            .setMapDifferences(true)
            .setKnownEntries(true)
            .setSequence(true)
            .setCollections(true)
            .setDocuments(true)
            .setRestoreMode(
                switch (settings.restoreMode()) {
                  case NODE_DEFAULT -> RestoreMode.RESTORE_MODE_UNSPECIFIED;
                  case NEAR -> RestoreMode.RESTORE_MODE_NEAR;
                  case READS -> RestoreMode.RESTORE_MODE_READS;
                  case NEVER -> RestoreMode.RESTORE_MODE_NEVER;
                  case ALWAYS -> RestoreMode.RESTORE_MODE_ALWAYS;
                }))
        .build();
  }

  /** The stream has a connection. */
  public void connected() {
    outage.attempt();
  }

  /**
   * Handles a frame from the node.
   *
   * @throws ProtocolFault if the node may not send this frame now; the caller must then close the
   *     stream and call {@link #faulted}
   */
  public void received(ServerFrame frame, long nowNanos) {
    if (frame.hasWelcome() == isUp()) {
      throw new ProtocolFault("unexpected " + frame.getFrameCase() + " frame");
    }
    switch (frame.getFrameCase()) {
      case WELCOME -> welcome(frame.getWelcome(), frame.getCommit() != 0, nowNanos);
      case RESULTS -> results(frame.getResults(), nowNanos);
      case RESPONSE -> response(frame.getResponse());
      case CHANGES -> watches.changes(frame.getChanges());
      case DELIVERED -> operations.delivered(frame.getDelivered());
      case MOVING -> isMoving = true;
      case REDIRECT, CLOSED ->
        throw new ProtocolFault("unexpected " + frame.getFrameCase() + " frame");
      case FRAME_NOT_SET -> throw new ProtocolFault("an empty frame");
    }
    commit = frame.getCommit() == 0 ? commit : frame.getCommit();
  }

  /** Handles the end of the stream, or a failure to open one. */
  public void lost(String reason, long nowNanos) {
    if (isUp()) {
      limits = null;
      outage.begin(reason, isMoving ? (Long) (nowNanos + callTimeoutNanos) : null);
      backlogs.forEach(Backlog::lost);
      watches.lost();
      if (!settings.session().resume()) {
        restart("the connection broke (" + reason + ")");
      }
      newDeadlines(nowNanos);
    } else {
      outage.failed(reason, nowNanos);
    }
    isMoving = false;
    dropUnsentWhereHopeless(nowNanos);
  }

  /**
   * Handles a protocol violation by the node. The stream has ended, and the session will not be
   * resumed.
   */
  public void faulted(String reason, long nowNanos) {
    lost(reason, nowNanos);
    restart(reason);
    newDeadlines(nowNanos);
    dropUnsentWhereHopeless(nowNanos);
  }

  // Timers.

  /** Expires overdue calls. Must be called periodically while {@link #isBusy} is true. */
  public void tick(long nowNanos) {
    backlogs.forEach(each -> each.expire(nowNanos, this::whyUnsent));
    operations.timeToConfirm();
  }

  public boolean isBusy() {
    return operations.hasToConfirm() || isAwaited();
  }

  /** Returns true if a call would be sent at once, and would be the only one without a response. */
  public boolean isIdle() {
    return isUp() && !isStreamDone() && !isAwaited();
  }

  public boolean hasWatches() {
    return !watches.isEmpty();
  }

  /** Returns true if the node's last Welcome announced variants. Any thread can call this. */
  public boolean findsVariants() {
    return findsVariants;
  }

  public boolean isUp() {
    return limits != null;
  }

  /** Returns true if the node is disconnected and has announced that it will return. */
  public boolean isExpected() {
    return !isUp() && outage.isExpected();
  }

  /** Returns true if the Farewell was sent, or the session was ended without one. */
  boolean hasLeft() {
    return hasLeft;
  }

  /**
   * Returns true if nothing more may be sent on this stream: after the Farewell, or if the node is
   * moving.
   */
  public boolean isStreamDone() {
    return hasLeft || isMoving;
  }

  /** Fails all unanswered calls and ends the session, without notifying the node. */
  public void end(String reason, long nowNanos) {
    lost(reason, nowNanos);
    restart(reason);
    dropUnsent(nowNanos);
    watches.end(reason);
    hasLeft = true;
  }

  // Outgoing frames.

  /** Returns the next frame, or null if nothing can be sent. */
  public @Nullable ClientFrame nextFrame() {
    Limits allowed = limits;
    if (allowed == null || isStreamDone()) {
      return null;
    }
    ClientFrame frame = null;
    // Round robin, so that no kind of call monopolizes the window.
    for (int asked = 0; frame == null && asked < backlogs.size(); asked++) {
      turn = (turn + 1) % backlogs.size();
      frame = backlogs.get(turn).nextFrame(free(), allowed);
    }
    if (frame == null) {
      frame = watchFrames.poll();
    }
    if (frame == null && isLeaving && !isAwaited()) {
      hasLeft = true;
      return ClientFrame.newBuilder().setFarewell(Farewell.getDefaultInstance()).build();
    }
    return frame;
  }

  private void welcome(Welcome welcome, boolean survivesRestart, long nowNanos) {
    outage.end();
    Limits allowed = bounded(welcome.getLimits());
    if (welcome.getToken().isEmpty() || (welcome.getResumed() && token.isEmpty())) {
      throw new ProtocolFault("the Welcome frame does not identify a valid session");
    }
    if (welcome.getResumed() && welcome.getRevision() < Math.min(revision, neededRevision)) {
      // A resumed session resends its unanswered calls, which this node might misread.
      throw new ProtocolFault("the session was resumed by a node of an older release");
    }
    if (!welcome.getResumed()) {
      restart("the node restarted, or the session expired");
    }
    if (welcome.getSequence() != operations instanceof Sequence) {
      switchNumbering(welcome);
    }
    revision = bounded(welcome.getRevision());
    findsVariants = welcome.getVariants();
    refuseUnsupported();
    token = welcome.getToken();
    limits = allowed;
    window = Math.min(allowed.getUnanswered(), settings.session().unanswered());
    operations.begin(allowed, survivesRestart);
    watches.begin(allowed);
    newDeadlines(nowNanos);
  }

  /** Fails the calls and watches that were made without a stream and that the node does not support. */
  private void refuseUnsupported() {
    watches.refuseBeyond(revision);
    if (neededRevision <= revision) {
      return;
    }
    for (OperationCall<?> call : operations.removeUnsent()) {
      if (call.revision() > revision) {
        call.failed(endings.nodeTooOld());
      } else {
        operations.add(call);
      }
    }
    if (requests != null) {
      requests.refuseBeyond(revision);
    }
  }

  private void switchNumbering(Welcome welcome) {
    if (welcome.getResumed()) {
      throw new ProtocolFault("the resumed session has changed its numbering");
    }
    OperationBacklog previous = operations;
    operations = welcome.getSequence()
        ? new Sequence(endings, callTimeoutNanos)
        : new Lanes(endings, callTimeoutNanos);
    previous.removeUnsent().forEach(operations::add);
    backlogs.set(0, operations);
  }

  /**
   * Clamps the unsigned limits to non-negative ints, and subtracts the overhead from the frame
   * size.
   */
  private static Limits bounded(Limits told) {
    if (told.getUnanswered() == 0 || told.getFrameBytes() == 0 || told.getReferences() == 0) {
      throw new ProtocolFault("the Welcome frame has a limit of 0: " + told);
    }
    return told.toBuilder()
        .setUnanswered(bounded(told.getUnanswered()))
        .setFrameBytes(bounded(told.getFrameBytes()) - FRAME_BYTES)
        .setReferences(bounded(told.getReferences()))
        .setWatches(bounded(told.getWatches()))
        .build();
  }

  private static int bounded(int unsigned) {
    return unsigned < 0 ? Integer.MAX_VALUE : unsigned;
  }

  private void results(Results results, long nowNanos) {
    for (int i = 0; i < results.getGroupsCount(); i++) {
      operations.results(results.getGroups(i), nowNanos);
    }
  }

  private void response(Response response) {
    requests().response(response);
    isUnregistered |= response.hasUnregistered();
  }

  private Requests requests() {
    if (requests == null) {
      requests = new Requests(endings, () -> operations.nextPosition());
      backlogs.add(requests);
    }
    return requests;
  }

  private void restart(String reason) {
    token = ByteString.EMPTY;
    commit = 0;
    for (Backlog each : backlogs) {
      each.restart(reason);
    }
    if (isUnregistered) {
      requests().unregister();
    }
  }

  private void newDeadlines(long nowNanos) {
    long withoutStream = isUp() ? Backlog.CONNECTED : patienceWhileAway(nowNanos);
    for (Backlog each : backlogs) {
      each.newDeadline(nowNanos, withoutStream);
    }
  }

  /**
   * Returns how long calls wait without a stream: at least the call timeout if the node announced
   * its return.
   */
  private long patienceWhileAway(long nowNanos) {
    if (outage.isExpected()) {
      return Math.max(callTimeoutNanos, whileAwayNanos);
    }
    // An offline queue keeps its own time limit.
    boolean awaitsAttempt = settings.session().whileAway().untilRefused();
    return whileAwayNanos + (awaitsAttempt ? outage.startupLeftNanos(nowNanos) : 0);
  }

  /** Returns the reason why another call cannot be queued, or null if it can. */
  private @Nullable MisoException refusal() {
    int waiting = 0;
    for (Backlog each : backlogs) {
      waiting += each.waiting();
    }
    if (!isUp()) {
      return outage.refusal(waiting);
    }
    return waiting < mostWaiting
        ? null
        : endings.notSent("the queue is full with " + waiting + " operations (maxQueued)");
  }

  private int free() {
    int free = window;
    for (Backlog each : backlogs) {
      free -= each.underWay();
    }
    return free;
  }

  /** Whether some call has no answer. */
  private boolean isAwaited() {
    for (Backlog each : backlogs) {
      if (each.isBusy()) {
        return true;
      }
    }
    return false;
  }

  private void dropUnsentWhereHopeless(long nowNanos) {
    if (outage.isHopeless()) {
      dropUnsent(nowNanos);
    }
  }

  private void dropUnsent(long nowNanos) {
    backlogs.forEach(each -> each.newDeadline(nowNanos, 0));
    tick(nowNanos);
  }

  private MisoException whyUnsent() {
    return isUp()
        ? endings.notSent(
            "the deadline passed in the queue because too many operations were in flight")
        : outage.unsent();
  }
}
