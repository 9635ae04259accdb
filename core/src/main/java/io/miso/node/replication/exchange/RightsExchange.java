package io.miso.node.replication.exchange;

import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RightsAnswer;
import io.miso.grpc.replication.v1.RightsInvitation;
import io.miso.grpc.replication.v1.RightsOffer;
import io.miso.grpc.replication.v1.RightsRequest;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.RightsCodec;
import io.miso.node.codec.record.Encodable;
import io.miso.node.engine.rights.GiveRights;
import io.miso.node.engine.rights.RightsQuestion;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import io.miso.node.replication.log.OutgoingStates;
import io.miso.node.replication.outbox.Outbox;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the frames about rights in bounded counters, and tracks the open requests and invitations to one peer. Each request
 * completes exactly once, with nothing if the stream breaks. Any rights granted in that case are in
 * the giver's row of the counter, and arrive with the next delta. Pure.
 */
public final class RightsExchange {
  /** A node that stays connected and never responds must not use up the requests that can be passed on. */
  private static final long EXPIRES_AFTER_MS = 30_000;

  /**
   * A response without its state.
   *
   * @param isKeeper whether the node does not run the function; null if it did not say
   */
  public record Response(
      @Nullable ReplicaId recipient, @Nullable Boolean isKeeper) {
    private static final Response NONE = new Response(null, null);

    /** Returns the id under which a node accepts rights. Another node's id does not count. */
    public @Nullable ReplicaId recipientOn(NodeId node) {
      return recipient != null && node.equals(new NodeId(recipient.nodeHigh(), recipient.nodeLow()))
          ? recipient
          : null;
    }
  }

  private record Question(PeerFrame frame, long sentAtMs, Consumer<Response> answered) {}

  private final Map<Long, Question> open = new TreeMap<>();
  private long lastRequest;

  public static RightsRequest request(RightsQuestion question) {
    RightsRequest.Builder request = RightsRequest.newBuilder()
        .setAddress(Frames.address(question.key().object(), question.key().name()))
        .setEra(question.era())
        .setAsker(RightsCodec.encode(question.asker()))
        .setTotal(question.total());
    question.keep().ifPresent(request::setKeep);
    return request.build();
  }

  /** Returns an invitation, which carries the counter's saved state. */
  public static RightsInvitation.Builder invitation(CrdtKey key, Copies copies) {
    return RightsInvitation.newBuilder()
        .setAddress(Frames.address(key.object(), key.name()))
        .addAllStates(savedState(key, copies));
  }

  /**
   * Numbers a request or an invitation, and returns its frame.
   *
   * @param answered receives the response once its state is joined, or an empty one if none arrives
   */
  public PeerFrame open(PeerFrame.Builder frame, long nowMs, Consumer<Response> answered) {
    if (frame.hasRightsRequest()) {
      frame.getRightsRequestBuilder().setRequest(++lastRequest);
    } else {
      frame.getRightsInvitationBuilder().setRequest(++lastRequest);
    }
    PeerFrame numbered = frame.build();
    open.put(lastRequest, new Question(numbered, nowMs, answered));
    return numbered;
  }

  /**
   * Returns the unanswered requests, to resend on a new stream. At worst, the peer grants more
   * rights than were requested.
   */
  public List<PeerFrame> again() {
    return open.values().stream().map(Question::frame).toList();
  }

  public void answered(RightsAnswer answer) throws MalformedStateException {
    ReplicaId recipient = answer.hasRecipient() ? RightsCodec.decode(answer.getRecipient()) : null;
    Question question = open.remove(answer.getRequest());
    if (question != null) {
      question
          .answered()
          .accept(new Response(recipient, answer.hasIsKeeper() ? answer.getIsKeeper() : null));
    }
  }

  public void streamLost() {
    failSentBefore(Long.MAX_VALUE);
  }

  /** Ends the requests that have had no response for a long time. */
  public void expire(long nowMs) {
    failSentBefore(nowMs - EXPIRES_AFTER_MS);
  }

  private void failSentBefore(long limitMs) {
    for (Iterator<Question> oldest = open.values().iterator(); oldest.hasNext(); ) {
      Question question = oldest.next();
      if (question.sentAtMs() >= limitMs) {
        return;
      }
      oldest.remove();
      question.answered().accept(Response.NONE);
    }
  }

  public static PeerFrame offer(CrdtKey key) {
    return PeerFrame.newBuilder()
        .setRightsOffer(
            RightsOffer.newBuilder().setAddress(Frames.address(key.object(), key.name())))
        .build();
  }

  public static CrdtKey counter(RightsOffer offer) {
    return Frames.key(offer.getAddress(), CrdtType.BOUNDED_COUNTER);
  }

  public static CrdtKey counter(RightsRequest request) {
    return Frames.key(request.getAddress(), CrdtType.BOUNDED_COUNTER);
  }

  public static CrdtKey counter(RightsInvitation invitation) {
    return Frames.key(invitation.getAddress(), CrdtType.BOUNDED_COUNTER);
  }

  /** Converts a request to the command for the local replica. */
  public static GiveRights gift(RightsRequest request) throws MalformedStateException {
    // A number of 2^63 or more is negative here.
    long keep = request.getKeep() < 0 ? Long.MAX_VALUE : request.getKeep();
    return new GiveRights(new Update.RightsGift(
        RightsCodec.decode(request.getAsker()),
        request.getEra(),
        request.getTotal(),
        request.hasKeep() ? OptionalLong.of(keep) : OptionalLong.empty()));
  }

  /** Returns a response with the counter's saved state. */
  public static RightsAnswer.Builder answer(long request, CrdtKey key, Copies copies) {
    return RightsAnswer.newBuilder().setRequest(request).addAllStates(savedState(key, copies));
  }

  private static List<EncodedStates> savedState(CrdtKey key, Copies copies) {
    Outbox.Snapshot latest = copies.snapshot(key);
    return latest == null || latest.state().isEmpty()
        ? List.of()
        : new OutgoingStates().add(key, Encodable.of(latest.state()), true).encode();
  }
}
