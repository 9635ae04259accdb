package io.miso.node.session;

import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.Response;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.SessionId;
import io.miso.node.security.Caller;
import io.miso.node.session.frame.SessionFault;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What outlives the streams of one session: which of them is the present one, and what became of requests. Thread-safe: streams that follow each
 * other run in different threads.
 */
final class Session {

  /** The stream that a session has now. */
  interface Stream {

    /** A response came; called from any thread. */
    void respond(Reply reply);

    /** Another stream took the place of this one; called from any thread. */
    void superseded();

    /** Tells the client of the latest commit, also where there is nothing else to tell; called from any thread. */
    void tellCommit();

    /** Who opened it. */
    Caller caller();

    /** Who opened it is served no more; called from any thread. */
    void expelled(String why);

    /**
     * The node goes on in another process: the client is asked to go there; called from any thread.
     *
     * @return whether it does; one of an earlier release does not know of it
     */
    boolean moveOut();
  }

  private final SessionId id;
  private final NodeId node;
  private final Instance instance;
  private final String owner;
  private final boolean hasSequence;
  private final Slots slots = new Slots();
  private @Nullable Stream stream;
  private long withoutStreamSinceMs;
  private long toldCommit;
  private boolean over;

  /** What a client asks for. */
  interface Work {

    /** Begins it; the response is told by {@link #respond}. The request is large, and is not to be kept. */
    void begin(Request request);

    /** The client has the response, and asks for it no more. */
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

  /** The weight of all of them that may change something; of what only reads nothing is kept, it is done again. */
  private int unconfirmed;

  private long lastRequest;

  /**
   * Who has the session.
   *
   * @param replica a label; made up where the client gave none
   */
  record Instance(String function, String replica, String nodeName) {}

  /**
   * A session.
   *
   * @param owner the caller that began it, by name
   */
  Session(SessionId id, NodeId node, Instance instance, String owner, boolean hasSequence) {
    this.hasSequence = hasSequence;
    this.id = id;
    this.node = node;
    this.instance = instance;
    this.owner = owner;
  }

  SessionId id() {
    return id;
  }

  /** Under which id the node began it. */
  NodeId node() {
    return node;
  }

  Instance instance() {
    return instance;
  }

  boolean hasSequence() {
    return hasSequence;
  }

  /** May be used only within {@link #act}. */
  Slots slots() {
    return slots;
  }

  String owner() {
    return owner;
  }

  /** Takes a new stream in place of the one there was; false where the session is over. */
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

  /** @param asked is told of the stream before it can end, where there is one whose client does as it is asked */
  synchronized void moveOut(Consumer<Stream> asked) {
    if (stream != null && stream.moveOut()) {
      asked.accept(stream);
    }
  }

  /** Its client is told of the latest commit, where there is a stream. */
  synchronized void tellCommit() {
    if (stream != null) {
      stream.tellCommit();
    }
  }

  /** Ends the stream where its caller is served no more. */
  synchronized void expel(Function<Caller, @Nullable String> whyNot) {
    @Nullable String why = stream == null ? null : whyNot.apply(stream.caller());
    if (stream != null && why != null) {
      stream.expelled(why);
    }
  }

  /**
   * A stream ended.
   *
   * @param commit the client was told of no later one
   */
  synchronized void detach(Stream ended, long nowMs, long commit) {
    if (stream == ended) {
      stream = null;
      withoutStreamSinceMs = nowMs;
      toldCommit = commit;
    }
  }

  /** The client was told of no later one; known once there is no stream. */
  synchronized long toldCommit() {
    return toldCommit;
  }

  /** Ends the session where it has had no stream since then; whether this ended it. */
  synchronized boolean expire(long sinceMs) {
    if (stream == null && withoutStreamSinceMs <= sinceMs && !over) {
      over = true;
      return true;
    }
    return false;
  }

  /** Ends the session, by a stream that has to be the present one; whether this ended it. */
  synchronized boolean end(Stream by) {
    if (stream == by && !over) {
      over = true;
      return true;
    }
    return false;
  }

  /**
   * Does something for a stream, unless another one took its place: nothing of the old one may be applied from then on.
   *
   * @param action only sends messages
   */
  synchronized void act(Stream by, Runnable action) {
    if (stream == by && !over) {
      action.run();
    }
  }

  /**
   * Takes a request for a stream. One that was answered is answered again, one that is under way will be, and what only reads is done again.
   *
   * @param most operations and requests whose responses may be unconfirmed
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

  /** A request is done. */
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
   * The answer to a request. It becomes a message when it is written and not before, so that what waits is references to states that there are
   * anyway.
   *
   * @param told the response
   * @param kept the response as it is kept in case that it is asked for again: small
   */
  record Reply(long number, Supplier<Response> told, Supplier<Response> kept) {

    static Reply of(Response response) {
      return new Reply(response.getNumber(), () -> response, () -> response);
    }

    /** As how many operations a request counts while it is unanswered or unconfirmed. */
    static int weight(Request request) {
      return Math.max(1, request.getBatch().getOperationsCount());
    }
  }
}
