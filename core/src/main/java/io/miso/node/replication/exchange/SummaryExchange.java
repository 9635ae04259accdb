package io.miso.node.replication.exchange;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Summary;
import io.miso.grpc.replication.v1.SummaryAnswer;
import io.miso.grpc.replication.v1.SummaryRequest;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.SummaryCodec;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.outbox.Outbox;

/**
 * Exchanges summaries of large replicas with a peer, so that each node sends only the data that the
 * other lacks. Pure.
 */
public final class SummaryExchange {

  /**
   * Sets roughly how much smaller a summary is than its state. Each hash covers at least
   * {@link #LEAST_PER_RANGE} dots.
   */
  private static final long WEIGHT_PER_DOT_IN_RANGE = 16 * 1024;

  private static final int LEAST_PER_RANGE = 16;

  private SummaryExchange() {}

  /**
   * Answers a peer's request for a summary.
   *
   * @throws MalformedStateException if the request names a type that this node does not know
   */
  public static SummaryAnswer answer(SummaryRequest request, Copies copies)
      throws MalformedStateException {
    CrdtKey key = key(request.getAddress(), request.getType());
    Copies.Copy copy = copies.of(key);
    Crdt<?> state = copy == null ? key.type().empty() : copy.latest().state();
    SummaryAnswer.Builder answer = SummaryAnswer.newBuilder()
        .setAddress(request.getAddress())
        .setType(request.getType())
        .setNumber(request.getNumber());
    if (state.digest() == request.getDigest()) {
      return answer.setSame(true).build();
    }
    int perRange = (int) Math.max(LEAST_PER_RANGE, state.weight() / WEIGHT_PER_DOT_IN_RANGE);
    return answer.setSummary(SummaryCodec.encode(summary(state, perRange))).build();
  }

  /** A state that has lost a page needs all of the peer's. */
  private static Summary summary(Crdt<?> state, int perRange) {
    try {
      return state.summary(perRange);
    } catch (DamagedReplicaException lostPage) {
      return state.type().empty().summary(perRange);
    }
  }

  /**
   * Handles a peer's response.
   *
   * @throws MalformedStateException if the response is not of a type that this node knows
   */
  public static void answered(SummaryAnswer answer, Outbox outbox, Outbox.Snapshots snapshots)
      throws MalformedStateException {
    CrdtKey key = key(answer.getAddress(), answer.getType());
    switch (answer.getContentCase()) {
      case SAME -> outbox.answeredSame(key, answer.getNumber());
      case SUMMARY -> {
        if (answer.getSummary().getType() != answer.getType()) {
          throw new MalformedStateException(
              "the type of a summary differs from the type of its CRDT");
        }
        outbox.answered(
            key, answer.getNumber(), SummaryCodec.decode(answer.getSummary()), snapshots);
      }
      case CONTENT_NOT_SET -> {
        // From a later version. The request will be repeated.
      }
    }
  }

  private static CrdtKey key(io.miso.grpc.replication.v1.CrdtAddress address, int type)
      throws MalformedStateException {
    try {
      return Frames.key(address, CrdtType.ofNumber(type));
    } catch (IllegalArgumentException unknown) {
      throw new MalformedStateException(unknown);
    }
  }
}
