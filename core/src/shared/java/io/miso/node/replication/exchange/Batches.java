package io.miso.node.replication.exchange;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.CrdtUpdate;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.StateCodec;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.legacy.LegacyFrames;
import io.miso.node.replication.log.LogCodec;
import java.util.List;

/** Shows the states in frames as protobuf messages, which are easy to compare and print. */
public final class Batches {

  private Batches() {}

  /** Returns the batch with all its states as updates that have complete addresses. */
  public static Batch plain(Batch batch) {
    return Batch.newBuilder()
        .setSequence(batch.getSequence())
        .addAllUpdates(updates(Frames.batch(batch)))
        .build();
  }

  public static List<CrdtUpdate> updates(PeerFrame frame) {
    try {
      return updates(Frames.states(LegacyFrames.toRecords(frame)));
    } catch (MalformedStateException e) {
      throw new AssertionError(e);
    }
  }

  public static List<CrdtUpdate> updates(List<EncodedStates> states) {
    return states.stream()
        .flatMap(encoded -> LogCodec.decodeOwn(encoded).stream())
        .map(each -> update(each.key(), each.state(), each.isFull()))
        .toList();
  }

  public static CrdtUpdate update(CrdtKey key, Crdt<?> state, boolean isFull) {
    return CrdtUpdate.newBuilder()
        .setAddress(Frames.address(key.object(), key.name()))
        .setState(StateCodec.encode(state))
        .setFull(isFull)
        .build();
  }

  public static CrdtKey key(CrdtUpdate update) {
    int field = update.getState().getTypeCase().getNumber();
    return Frames.key(update.getAddress(), CrdtType.ofNumber(field - StateCodec.FIRST_TYPE_FIELD));
  }
}
