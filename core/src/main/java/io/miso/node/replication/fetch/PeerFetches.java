package io.miso.node.replication.fetch;

import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.BulkProgress;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.DeletionQuestion;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.grpc.replication.v1.FetchAnswer;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RestoreRequest;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.engine.heap.Fullness;
import io.miso.node.function.FunctionView;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.settings.NodeSettings;
import io.miso.node.site.SiteLink;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The initial fetches between this node and one peer, in both directions. It runs on the peer's actor; time is an input. */
public final class PeerFetches {
  /** Further questions wait here, so that neither they nor their answers overflow a stream's queue. */
  static final int MAX_OPEN = 4_096;

  /** A quarter of the smallest frame limit, for three bytes per character. */
  private static final int MAX_FRAME_CHARS = 16 * 1024;

  private static final int ADDRESS_CHARS = 4;
  private static final long MAX_ROUND_TRIP_MS = 5_000;

  /** The rest of the conversation with the peer. */
  public interface Link {
    /** Sends a frame if there is a stream. */
    void send(PeerFrame frame);

    /** Returns true if callers wait for the peer. */
    boolean isReachable(long nowMs);

    /** Has {@link #flush} called soon. Thread-safe. */
    void wake();

    /** Sends a {@code RestoreAnswer}, after a commit and a transfer of large states if those are needed. */
    void answerLater(RestoreRequest request, long nowMs);

    /** Returns true if this node has to ask others before it answers the peer about a name. */
    default boolean mustRelay(ObjectKey object, String name) {
      return false;
    }

    /** See {@link Fetches#isRelayingCatchUp}. */
    default boolean isRelayingCatchUp(String function) {
      return false;
    }

    /** Returns true if the answer about a name could overtake changes that this node sends to the peer. */
    default boolean mayOvertake(CrdtAddress address, long nowMs) {
      return false;
    }

    /** Returns the incarnation since which this node has had all of its site's writes to a function, or 0. */
    default long intactSince(String function) {
      return 0;
    }

    /** Notes that this node has everything that the peer had of a function, with the peer's {@link #intactSince}. */
    default void caughtUp(String function, long intactSince) {}

    /** Runs an action after the next commit, unless the stream ends first. */
    void afterCommit(Runnable action);

    /** Returns true if this node sends its writes of the function to the peer. */
    boolean replicates(String function);

    /** Returns a test that turns true once the peer has everything that this node's disk has of the function now. */
    BooleanSupplier progress(String function);
  }

  /** A question to a suspected peer. Its states are joined if they arrive, but no caller waits. */
  private record Unawaited(ObjectKey object, String name) implements Question {
    @Override
    public void answered(boolean complete) {}

    @Override
    public void unanswered() {}
  }

  private final Link link;
  private final long timeoutMs;
  private final Duration near;
  private final FetchTarget target;
  private final FetchResponder responder;
  private final CatchUps catchUps;
  private final PeerRestarts restarts;
  private final OpenQuestions open = new OpenQuestions();
  private final Deque<Question> unsent = new ArrayDeque<>();
  private Distance distance;
  private PeerIdentity peer;
  private Set<String> wanted;
  private boolean hasStream;

  /** The time of the latest {@code FetchRequest}. */
  private long sentAtMs;

  public PeerFetches(
      NodeSettings.Restore settings,
      PeerIdentity peer,
      FunctionRow ownRow,
      Copies copies,
      Link link) {
    this.link = link;
    this.timeoutMs = settings.timeout().toMillis();
    this.near = settings.near();
    this.peer = peer;
    this.wanted = FunctionView.wantedIn(ownRow);
    this.target = new FetchTarget(link::wake);
    this.responder = new FetchResponder(copies, link);
    this.catchUps = new CatchUps(link, target.caughtUp);
    this.restarts = new PeerRestarts(target.caughtUpBeforeRestart);
    this.distance = new Distance(near);
  }

  public FetchTarget target() {
    return target;
  }

  /** Starts on a new stream, after this node's membership record was sent. Open questions are asked again. */
  public void attached(PeerIdentity identity, long nowMs) {
    streamReplaced();
    peer = identity;
    hasStream = true;
    restarts.streamBegan(identity.incarnation(), nowMs);
    distance = new Distance(near);
    target.isAcrossUplink = identity.uplink() != null;
    target.near = !target.isAcrossUplink;
    target.silent = false;
    target.suspected = false;
    target.cannotSave = false;
    target.setOwesReceipt(false);
    target.connected = true;
    requestCatchUp(nowMs);
    sendUnsent(nowMs);
    probe(nowMs);
  }

  /** Notes that the stream has ended, and that another one is expected. */
  public void streamReplaced() {
    hasStream = false;
    restarts.streamEnded(target.caughtUp, peer.incarnation());
    catchUps.streamEnded();
    List<Question> earlier = new ArrayList<>(open.removeAll());
    earlier.addAll(unsent);
    unsent.clear();
    unsent.addAll(earlier);
  }

  public void streamLost() {
    target.connected = false;
    streamReplaced();
    for (Question question = target.poll(); question != null; question = target.poll()) {
      unsent.add(question);
    }
    while (!unsent.isEmpty()) {
      unsent.remove().unanswered();
    }
  }

  /** Takes this node's membership record, after it was sent. */
  public void ownRow(FunctionRow row, long nowMs) {
    wanted = FunctionView.wantedIn(row);
    target.unfinishedScans.retainAll(wanted);
    restarts.fellBehind(function -> !wanted.contains(function));
    requestCatchUp(nowMs);
    if (distance.isUndecided(nowMs)) {
      probe(nowMs);
    }
  }

  /** Notes the ranges of scans in a batch that has been joined. A child site has only a part of a function, so its scans do not count. */
  public void received(Batch batch) {
    for (EncodedStates range : batch.getEncodedList()) {
      BulkProgress scan = range.getBulk();
      if (scan.getLast()) {
        target.unfinishedScans.remove(scan.getFunction());
      } else if (range.hasBulk() && wanted.contains(scan.getFunction()) && !isChild()) {
        target.unfinishedScans.add(scan.getFunction());
      }
    }
  }

  private boolean isChild() {
    SiteLink uplink = peer.uplink();
    return uplink != null && !uplink.isToParent();
  }

  public void setCannotSave(boolean cannotSave) {
    target.cannotSave = cannotSave;
  }

  /** Notes that this node has refused states of the peer. */
  public void fellBehind(Fullness refused) {
    catchUps.fellBehind(refused::includes);
    restarts.fellBehind(refused::includes);
  }

  /** Discards the peer's confirmations of some functions, and requests new ones. */
  public void catchUpAgain(Predicate<String> functions, long nowMs) {
    catchUps.fellBehind(functions);
    requestCatchUp(nowMs);
  }

  /** Sends the questions that the event loops have submitted. */
  public void flush(long nowMs) {
    target.rearm();
    for (Question question = target.poll(); question != null; question = target.poll()) {
      accept(question, nowMs);
    }
    sendUnsent(nowMs);
  }

  private void accept(Question question, long nowMs) {
    if (link.isReachable(nowMs)) {
      unsent.add(question);
      return;
    }
    if (hasStream && open.size() + unsent.size() < MAX_OPEN) {
      unsent.add(new Unawaited(question.object(), question.name()));
    }
    question.unanswered();
  }

  /** Returns true if the peer has yet to answer a question about the CRDT. */
  public boolean isAsked(CrdtKey key) {
    return open.covers(key);
  }

  /**
   * Takes a frame of the fetch protocol, after its states were joined.
   *
   * @throws MalformedStateException if a request or an answer exceeds its limit
   */
  public void take(PeerFrame frame, long nowMs) throws MalformedStateException {
    switch (frame.getFrameCase()) {
      case FETCH_REQUEST -> responder.respond(frame.getFetchRequest(), peer.maxFrameBytes(), nowMs);
      case FETCH_ANSWER -> answered(frame.getFetchAnswer(), nowMs);
      case RESTORE_ANSWER -> {
        open.answered(frame.getRestoreAnswer());
        sendUnsent(nowMs);
      }
      case CATCH_UP_REQUEST ->
        link.afterCommit(() -> catchUps.requested(frame.getCatchUpRequest()));
      case CAUGHT_UP -> {
        catchUps.confirmed(frame.getCaughtUp());
        target.unfinishedScans.removeAll(target.caughtUp);
      }
      default -> throw new IllegalArgumentException("not a fetch frame: " + frame.getFrameCase());
    }
  }

  /** Takes an answer whose states are joined. */
  private void answered(FetchAnswer answer, long nowMs) {
    target.silent = false;
    open.answered(answer).ifPresent(atMs -> distance.add(nowMs - atMs, nowMs));
    target.near = distance.isNear() && !target.isAcrossUplink;
    flush(nowMs);
    if (distance.isUndecided(nowMs)) {
      probe(nowMs);
    }
  }

  /** Must be called whenever more may be known about the peer's replicas. */
  public void progressed() {
    catchUps.confirm();
  }

  /** Runs at each heartbeat. The peer withholds the states of functions that are full here, so they fall behind. */
  public void tick(long nowMs, Fullness full) {
    open.forgetOverdue(nowMs, timeoutMs, MAX_ROUND_TRIP_MS);
    unsent.removeIf(PeerFetches::discardIfObsolete);
    fellBehind(full);
    if (hasStream) {
      restarts.tick(nowMs);
      catchUps.want(
          full.isFull()
              ? wanted.stream()
                  .filter(function -> !full.includes(function))
                  .collect(Collectors.toSet())
              : wanted,
          nowMs);
      catchUps.retry(nowMs);
    }
    catchUps.confirm();
    target.suspected = !link.isReachable(nowMs);
    sendUnsent(nowMs);
    if (target.silent || distance.isProbeDue(nowMs)) {
      probe(nowMs);
    }
  }

  private void requestCatchUp(long nowMs) {
    if (hasStream) {
      catchUps.want(wanted, nowMs);
    }
  }

  private void probe(long nowMs) {
    if (hasStream && !target.isAcrossUplink && !wanted.isEmpty() && open.unansweredFrames() == 0) {
      send(List.of(), nowMs);
    }
  }

  private void sendUnsent(long nowMs) {
    while (hasStream && !unsent.isEmpty() && open.size() < MAX_OPEN && !awaitsQuickAnswer(nowMs)) {
      List<Question> questions = nextQuestions();
      if (!questions.isEmpty()) {
        send(questions, nowMs);
      }
    }
  }

  /** While a near peer's answer is on its way, names collect for the next frame. A frame costs far more than a name. */
  private boolean awaitsQuickAnswer(long nowMs) {
    return open.unansweredFrames() > 0
        && distance.hasQuickRoundTrip(nowMs)
        && nowMs - sentAtMs < near.toMillis()
        && unsent.size() < FetchResponder.MAX_NAMES;
  }

  private void send(List<Question> questions, long nowMs) {
    sentAtMs = nowMs;
    link.send(open.ask(questions, nowMs));
  }

  private List<Question> nextQuestions() {
    List<Question> questions = new ArrayList<>();
    int max = Math.min(FetchResponder.MAX_NAMES, MAX_OPEN - open.size());
    int chars = 0;
    while (!unsent.isEmpty() && questions.size() < max && chars < MAX_FRAME_CHARS) {
      Question question = unsent.remove();
      if (!discardIfObsolete(question)) {
        questions.add(question);
        ObjectKey object = question.object();
        DeletionQuestion deletions = question.deletions();
        chars += ADDRESS_CHARS
            + object.function().length()
            + object.objectId().length()
            + question.name().length()
            + (deletions == null ? 0 : deletions.getSerializedSize());
      }
    }
    return questions;
  }

  private static boolean discardIfObsolete(Question question) {
    boolean isObsolete = question.isObsolete();
    if (isObsolete) {
      question.unanswered();
    }
    return isObsolete;
  }
}
