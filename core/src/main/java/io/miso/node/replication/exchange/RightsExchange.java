package io.miso.node.replication.exchange;

import io.miso.crdt.CrdtType;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RightsAnswer;
import io.miso.grpc.replication.v1.RightsOffer;
import io.miso.grpc.replication.v1.RightsRequest;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.RightsCodec;
import io.miso.node.engine.rights.GiveRights;
import io.miso.node.engine.rights.RightsQuestion;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.outbox.Outbox;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Requests rights in bounded counters from one peer, and answers its requests. Each request
 * completes exactly once, with nothing if the stream breaks. Any rights granted in that case are in
 * the giver's row of the counter, and arrive with the next delta. Pure.
 */
public final class RightsExchange {
  private record Question(PeerFrame frame, Runnable answered) {}

  private final Map<Long, Question> open = new TreeMap<>();
  private long lastRequest;

  /**
   * Returns the frame for a request.
   *
   * @param answered runs once the peer's state of the counter is joined
   */
  public PeerFrame ask(RightsQuestion question, Runnable answered) {
    long request = ++lastRequest;
    PeerFrame frame = PeerFrame.newBuilder()
        .setRightsRequest(RightsRequest.newBuilder()
            .setRequest(request)
            .setAddress(Frames.address(question.key().object(), question.key().name()))
            .setEra(question.era())
            .setAsker(RightsCodec.encode(question.asker()))
            .setTotal(question.total()))
        .build();
    open.put(request, new Question(frame, answered));
    return frame;
  }

  /**
   * Returns the unanswered requests, to resend on a new stream. At worst, the peer grants more
   * rights than were requested.
   */
  public List<PeerFrame> again() {
    return open.values().stream().map(Question::frame).toList();
  }

  public void answered(RightsAnswer answer) {
    Question question = open.remove(answer.getRequest());
    if (question != null) {
      question.answered().run();
    }
  }

  public void streamLost() {
    open.values().forEach(question -> question.answered().run());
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

  /** Converts a request to the command for the local replica. */
  public static GiveRights gift(RightsRequest request) throws MalformedStateException {
    return GiveRights.to(
        RightsCodec.decode(request.getAsker()), request.getEra(), request.getTotal());
  }

  /** Returns a response with the counter's saved state. */
  public static PeerFrame answer(RightsRequest request, Copies copies) {
    RightsAnswer.Builder answer = RightsAnswer.newBuilder().setRequest(request.getRequest());
    Outbox.Snapshot latest = copies.snapshot(counter(request));
    if (latest != null && !latest.state().isEmpty()) {
      answer.addUpdates(Frames.update(counter(request), latest.state(), true));
    }
    return PeerFrame.newBuilder().setRightsAnswer(answer).build();
  }
}
