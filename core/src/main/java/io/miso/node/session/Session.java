package io.miso.node.session;

import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.Response;
import io.miso.node.function.OpenClients.Instance;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.SessionId;
import io.miso.node.security.Caller;
import io.miso.node.session.frame.SessionFault;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state that outlives the streams of one session: the current stream, and the outcomes of
 * requests. Thread-safe, because successive streams run on different threads.
 */
final class Session {

  /** The current stream of a session. */
  interface Stream {

    /** Delivers a response. Called from any thread. */
    void respond(Reply reply);

    /** Signals that another stream has replaced this one. Called from any thread. */
    void superseded();

    /**
     * Sends the latest commit to the client, even if there is nothing else to send. Called from any
     * thread.
     */
    void tellCommit();

    /** Returns the caller that opened the stream. */
    Caller caller();

    /** Ends the stream because its caller has lost access. Called from any thread. */
    void expelled(String why);

    /**
     * Asks the client to reconnect, because another process takes over the node. Called from any
     * thread.
     *
     * @return false if the client is of an earlier release that does not support this
     */
    boolean moveOut();
  }

  private final SessionId id;
  private final NodeId node;
  private final Instance instance;
  private final String owner;
  private final boolean hasSequence;
  private final long epoch;
  private final Slots slots = new Slots();

  /** The groups of writes that have no result yet, if the session has no sequence. */
  final AtomicInteger unfinishedGroups = new AtomicInteger();

  private @Nullable Stream stream;
  private long withoutStreamSinceMs;
  private long toldCommit;
  private boolean over;

  /** The execution of one request. */
  interface Work {

    /**
     * Starts the request; the response is passed to {@link #respond}. The request may be large and
     * must not be retained.
     */
    void begin(Request request);

    /** Signals that the client has the response and will not ask for it again. */
    void confirmed();
  }

  /** A request whose response the client has not confirmed. */
  private static final class Asked {
    private final boolean isRead;
    private final int weight;
    private final Work work;

    private @Nullable Response kept;

    Asked(boolean isRead, int weight, Work work) {
      this.isRead = isRead;
      this.weight = weight;
      this.work = work;
    }

    boolean isUnderWay() {
      return kept == null;
    }
  }

  private final TreeMap<Long, Asked> asked = new TreeMap<>();

  /**
   * The total weight of the unconfirmed write requests. Reads are repeated, so their responses are
   * not stored.
   */
  private int unconfirmed;

  private long lastRequest;

  /**
   * Creates a session.
   *
   * @param owner the name of the caller that started it
   * @param epoch that of its function's primary when it began; -1 if this node did not record its writes
   */
  Session(
      SessionId id, NodeId node, Instance instance, String owner, boolean hasSequence, long epoch) {
    this.epoch = epoch;
    this.hasSequence = hasSequence;
    this.id = id;
    this.node = node;
    this.instance = instance;
    this.owner = owner;
  }

  SessionId id() {
    return id;
  }

  /** Returns the id that the node had when the session started. */
  NodeId node() {
    return node;
  }

  Instance instance() {
    return instance;
  }

  long epoch() {
    return epoch;
  }

  boolean hasSequence() {
    return hasSequence;
  }

  /** Without a sequence, only a finished write has a record. One that still waits for a primary could be relayed, and so could its repetition. */
  boolean recognizesResentWrites() {
    return epoch == 0 || unfinishedGroups.get() == 0;
  }

  /** May be used only within {@link #act}. */
  Slots slots() {
    return slots;
  }

  String owner() {
    return owner;
  }

  /** Replaces the current stream. Returns false if the session has ended. */
  synchronized boolean attach(Stream next) {
    if (over) {
      return false;
    }
    if (stream != null && stream != next) {
      stream.superseded();
    }
    stream = next;
    return true;
  }

  /**
   * @param asked receives the stream before it can end, if there is one and its client supports
   *     moving
   */
  synchronized void moveOut(Consumer<Stream> asked) {
    if (stream != null && stream.moveOut()) {
      asked.accept(stream);
    }
  }

  /** Sends the latest commit to the client, if there is a stream. */
  synchronized void tellCommit() {
    if (stream != null) {
      stream.tellCommit();
    }
  }

  /** Ends the stream if its caller has lost access. */
  synchronized void expel(Function<Caller, @Nullable String> whyNot) {
    @Nullable String why = stream == null ? null : whyNot.apply(stream.caller());
    if (stream != null && why != null) {
      stream.expelled(why);
    }
  }

  /**
   * Notes that a stream has ended.
   *
   * @param commit an upper bound on the commits sent to the client
   */
  synchronized void detach(Stream ended, long nowMs, long commit) {
    if (stream == ended) {
      stream = null;
      withoutStreamSinceMs = nowMs;
      toldCommit = commit;
    }
  }

  /**
   * Returns an upper bound on the commits sent to the client. Valid only while there is no stream.
   */
  synchronized long toldCommit() {
    return toldCommit;
  }

  /**
   * Ends the session if it has had no stream since the given time. Returns true if this call ended
   * it.
   */
  synchronized boolean expire(long sinceMs) {
    if (stream == null && withoutStreamSinceMs <= sinceMs && !over) {
      over = true;
      return true;
    }
    return false;
  }

  /**
   * Ends the session if the given stream is the current one. Returns true if this call ended it.
   */
  synchronized boolean end(Stream by) {
    if (stream == by && !over) {
      over = true;
      return true;
    }
    return false;
  }

  /**
   * Runs an action for a stream unless the stream has been replaced. No operation of a replaced
   * stream may be applied.
   *
   * @param action must only send messages
   */
  synchronized void act(Stream by, Runnable action) {
    if (stream == by && !over) {
      action.run();
    }
  }

  /**
   * Accepts a request from a stream. A completed write gets its stored response, a running request
   * is answered when it completes, and a completed read is repeated.
   *
   * @param most the maximum number of operations and requests with unconfirmed responses
   */
  synchronized void request(Stream by, Request request, int most, LimitCounts refusals, Work work) {
    long number = request.getNumber();
    confirmed(request.getConfirmed());
    Asked known = asked.get(number);
    if (stream != by || over || (known != null && known.isUnderWay())) {
      return;
    }
    if (known != null) {
      by.respond(Reply.of(Objects.requireNonNull(known.kept)));
      return;
    }
    boolean isRead = ObjectRequests.isRead(request);
    if (!isRead && number <= lastRequest) {
      throw new SessionFault(
          SessionFault.Kind.INVALID,
          "request " + number + " was resent after its response had been confirmed");
    }
    if (!isRead && unconfirmed >= most) {
      throw new SessionFault(
          SessionFault.Kind.LIMIT,
          "too many unconfirmed responses: the client has not confirmed " + unconfirmed
              + " operations and requests " + refusals.refusedBy(Limit.UNANSWERED));
    }
    Asked begun = new Asked(isRead, isRead ? 0 : Reply.weight(request), work);
    asked.put(number, begun);
    unconfirmed += begun.weight;
    lastRequest = Math.max(lastRequest, number);
    work.begin(request);
  }

  /** Completes a request. */
  synchronized void respond(Reply reply) {
    Asked done = asked.get(reply.number());
    if (done != null && done.isRead) {
      asked.remove(reply.number());
    } else if (done != null) {
      done.kept = reply.kept().get();
    }
    if (stream != null) {
      stream.respond(reply);
    }
  }

  private void confirmed(long upTo) {
    asked.headMap(upTo, true).values().removeIf(each -> {
      if (each.isUnderWay()) {
        return false;
      }
      unconfirmed -= each.weight;
      each.work.confirmed();
      return true;
    });
  }

  /**
   * The response to a request. It is encoded only when it is written, so a queued reply holds just
   * references to states that exist anyway.
   *
   * @param told the response
   * @param kept a small form of the response, stored in case the request is resent
   */
  record Reply(long number, Supplier<Response> told, Supplier<Response> kept) {

    static Reply of(Response response) {
      return new Reply(response.getNumber(), () -> response, () -> response);
    }

    /**
     * Returns the number of operations that a request counts as while it is unanswered or
     * unconfirmed.
     */
    static int weight(Request request) {
      return request.hasQuery()
          ? QueryRequests.WEIGHT
          : Math.max(1, request.getBatch().getOperationsCount());
    }
  }
}
