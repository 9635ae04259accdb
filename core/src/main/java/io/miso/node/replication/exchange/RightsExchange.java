package io.miso.node.replication.exchange;

import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.CrdtUpdate;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RightsAnswer;
import io.miso.grpc.replication.v1.RightsInvitation;
import io.miso.grpc.replication.v1.RightsOffer;
import io.miso.grpc.replication.v1.RightsRequest;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.RightsCodec;
import io.miso.node.engine.rights.GiveRights;
import io.miso.node.engine.rights.RightsQuestion;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import io.miso.node.replication.outbox.Outbox;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Requests rights in bounded counters from one peer, invites it to receive some, and answers its requests. Each request
 * completes exactly once, with nothing if the stream breaks. Any rights granted in that case are in
 * the giver's row of the counter, and arrive with the next delta. Pure.
 */
public final class RightsExchange {
  private record Question(PeerFrame frame, Consumer<@Nullable ReplicaId> answered) {}

  private final Map<Long, Question> open = new TreeMap<>();
  private long lastRequest;

  /**
   * Returns the frame for a request.
   *
   * @param answered runs once the peer's state of the counter is joined
   */
  public PeerFrame ask(RightsQuestion question, Runnable answered) {
    RightsRequest.Builder request = RightsRequest.newBuilder()
        .setRequest(++lastRequest)
        .setAddress(Frames.address(question.key().object(), question.key().name()))
        .setEra(question.era())
        .setAsker(RightsCodec.encode(question.asker()))
        .setTotal(question.total());
    question.keep().ifPresent(request::setKeep);
    PeerFrame frame = PeerFrame.newBuilder().setRightsRequest(request).build();
    open.put(lastRequest, new Question(frame, recipient -> answered.run()));
    return frame;
  }

  /**
   * Returns the frame for an invitation, which carries the counter's saved state.
   *
   * @param answered receives the id under which the peer accepts rights, or null if it accepts none
   */
  public PeerFrame invite(CrdtKey key, Copies copies, Consumer<@Nullable ReplicaId> answered) {
    PeerFrame frame = PeerFrame.newBuilder()
        .setRightsInvitation(RightsInvitation.newBuilder()
            .setRequest(++lastRequest)
            .setAddress(Frames.address(key.object(), key.name()))
            .addAllUpdates(savedState(key, copies)))
        .build();
    open.put(lastRequest, new Question(frame, answered));
    return frame;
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
      question.answered().accept(recipient);
    }
  }

  public void streamLost() {
    open.values().forEach(question -> question.answered().accept(null));
    open.clear();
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
  public static PeerFrame answer(RightsRequest request, Copies copies) {
    return PeerFrame.newBuilder()
        .setRightsAnswer(RightsAnswer.newBuilder()
            .setRequest(request.getRequest())
            .addAllUpdates(savedState(counter(request), copies)))
        .build();
  }

  /**
   * Returns a response with the counter's saved state.
   *
   * @param recipient the saved id of the local replica; null if this node accepts no rights
   */
  public static PeerFrame answer(
      RightsInvitation invitation, @Nullable ReplicaId recipient, Copies copies) {
    RightsAnswer.Builder answer = RightsAnswer.newBuilder()
        .setRequest(invitation.getRequest())
        .addAllUpdates(savedState(counter(invitation), copies));
    if (recipient != null) {
      answer.setRecipient(RightsCodec.encode(recipient));
    }
    return PeerFrame.newBuilder().setRightsAnswer(answer).build();
  }

  private static List<CrdtUpdate> savedState(CrdtKey key, Copies copies) {
    Outbox.Snapshot latest = copies.snapshot(key);
    return latest == null || latest.state().isEmpty()
        ? List.of()
        : List.of(Frames.update(key, latest.state(), true));
  }
}
