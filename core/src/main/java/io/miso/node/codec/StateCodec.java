package io.miso.node.codec;

import io.miso.crdt.Crdt;
import io.miso.crdt.Deadlines;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.grpc.replication.v1.Replica;
import io.miso.node.codec.parts.ReplicaTable;
import io.miso.node.codec.parts.StateReader;
import io.miso.node.codec.parts.StateWriter;
import io.miso.node.codec.parts.WriteTimesCodec;
import io.miso.node.engine.types.DataType;
import io.miso.node.engine.types.DataTypes;

/**
 * Encodes states and deltas in the canonical form of {@code state.proto}: equal states give equal bytes on every node, and {@code
 * decode(encode(state))} equals the state. This class handles the replica table and the metadata; each {@link DataType} encodes its content.
 *
 * <p>Decoding checks every invariant of a state. It never trusts a count or a range in the message, so it allocates at most about two hundred
 * times the size of its input.
 */
public final class StateCodec {

  /** The protobuf field of a type's content is this number plus the type's number. */
  public static final int FIRST_TYPE_FIELD = DataTypes.FIRST_TYPE_FIELD;

  private StateCodec() {}

  public static CrdtState encode(Crdt<?> crdt) {
    DataType<Crdt<?>> type = DataTypes.of(crdt);
    ReplicaTable table = ReplicaTable.of(type.replicaTable(crdt));
    CrdtState.Builder state = CrdtState.newBuilder().addAllReplicas(table.encode());
    type.encode(crdt, new StateWriter(table, crdt.context(), StateCodec::encode), state);
    if (!crdt.deadlines().isEmpty()) {
      state.setExpiries(ExpiryCodec.encode(crdt.deadlines()));
    }
    WriteTimesCodec.encode(crdt.writeTimes(), table, state);
    return state.build();
  }

  public static Replica encode(ReplicaId replica) {
    return ReplicaTable.encode(replica);
  }

  /**
   * Decodes a state or delta.
   *
   * @throws MalformedStateException if the message is not canonical, or this node does not know its type
   */
  public static Crdt<?> decode(CrdtState state) throws MalformedStateException {
    try {
      return decodeNested(state);
    } catch (IllegalArgumentException malformed) {
      throw new MalformedStateException(malformed);
    }
  }

  /** Like {@link #decode}, but throws {@link IllegalArgumentException}, as the decoders of parts do. */
  static Crdt<?> decodeNested(CrdtState state) {
    ReplicaTable table = ReplicaTable.decode(state.getReplicasList());
    Crdt<?> crdt =
        DataTypes.of(state).decode(state, new StateReader(table, null, StateCodec::decodeNested));
    table.requireAllUsed();
    if (state.getEntryTimesCount() > 0) {
      throw new IllegalArgumentException("only a map value can have entry times");
    }
    Deadlines deadlines = state.hasExpiries()
        ? ExpiryCodec.decode(state.getExpiries(), crdt.type())
        : crdt.deadlines();
    return crdt.withMetadata(deadlines, WriteTimesCodec.decode(state, table));
  }
}
