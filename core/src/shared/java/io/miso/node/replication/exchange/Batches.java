package io.miso.node.replication.exchange;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.StateCodec;
import io.miso.node.codec.record.Encodable;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.log.LogCodec;
import io.miso.node.replication.log.OutgoingStates;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Shows the states in frames as protobuf messages, which are easy to compare and print. */
public final class Batches {

  private Batches() {}

  public static List<CrdtUpdate> updates(Batch batch) {
    return updates(batch.getEncodedList());
  }

  public static List<CrdtUpdate> updates(PeerFrame frame) {
    return updates(Frames.states(frame));
  }

  public static List<CrdtUpdate> updates(List<EncodedStates> states) {
    List<CrdtUpdate> updates = new ArrayList<>();
    for (EncodedStates encoded : states) {
      for (var each : LogCodec.decodeOwn(encoded)) {
        updates.add(update(each.key(), each.state(), each.isFull()));
      }
    }
    return updates;
  }

  /** Returns a state as a frame carries it. */
  public static List<EncodedStates> encoded(CrdtKey key, Crdt<?> state, boolean isFull) {
    OutgoingStates records = new OutgoingStates();
    records.add(key, Encodable.of(state), isFull);
    return records.encode();
  }

  /** Returns the states after the same edit to each. */
  public static List<EncodedStates> edited(
      List<EncodedStates> states, Consumer<CrdtState.Builder> edit) {
    OutgoingStates records = new OutgoingStates();
    for (CrdtUpdate update : updates(states)) {
      CrdtState.Builder state = update.state().toBuilder();
      edit.accept(state);
      try {
        records.add(key(update), Encodable.of(StateCodec.decode(state.build())), update.isFull());
      } catch (MalformedStateException e) {
        throw new IllegalArgumentException("the edit makes a state invalid", e);
      }
    }
    return records.encode();
  }

  public static CrdtUpdate update(CrdtKey key, Crdt<?> state, boolean isFull) {
    return new CrdtUpdate(
        Frames.address(key.object(), key.name()), StateCodec.encode(state), isFull);
  }

  public static CrdtKey key(CrdtUpdate update) {
    int field = update.state().getTypeCase().getNumber();
    return Frames.key(update.address(), CrdtType.ofNumber(field - StateCodec.FIRST_TYPE_FIELD));
  }
}
