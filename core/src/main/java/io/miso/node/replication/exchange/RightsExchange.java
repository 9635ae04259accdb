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
 * Questions to one peer for rights in bounded counters, and what this node says when the peer asks: pure. Every question gets one answer; a broken
 * stream answers that there is nothing. What was given then is in the giver's row, and comes with the next delta.
 */
public final class RightsExchange {
  private record Question(PeerFrame frame, Runnable answered) {}

  private final Map<Long, Question> open = new TreeMap<>();
  private long lastRequest;

  /**
   * The frame that asks.
   *
   * @param answered run once what the peer has of the counter is joined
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

  /** The frames that ask over another stream what was not answered over the one before: more than was asked for is given at most. */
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

  /** What the copy here is told. */
  public static GiveRights gift(RightsRequest request) throws MalformedStateException {
    return GiveRights.to(
        RightsCodec.decode(request.getAsker()), request.getEra(), request.getTotal());
  }

  /** What is on disk here of the counter. */
  public static PeerFrame answer(RightsRequest request, Copies copies) {
    RightsAnswer.Builder answer = RightsAnswer.newBuilder().setRequest(request.getRequest());
    Outbox.Snapshot latest = copies.snapshot(counter(request));
    if (latest != null && !latest.state().isEmpty()) {
      answer.addUpdates(Frames.update(counter(request), latest.state(), true));
    }
    return PeerFrame.newBuilder().setRightsAnswer(answer).build();
  }
}
