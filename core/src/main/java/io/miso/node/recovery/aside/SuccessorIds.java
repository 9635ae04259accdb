package io.miso.node.recovery.aside;

import com.google.protobuf.Message;
import io.miso.crdt.AppendLog;
import io.miso.crdt.Crdt;
import io.miso.crdt.Reissue;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.grpc.replication.v1.Replica;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.StateCodec;
import java.nio.ByteBuffer;
import java.util.List;

/** Moves a state to the successors of its replica ids. Every node derives the same ids, so that a value counts once however often it is restored. */
final class SuccessorIds {
  /** Adding to the upper half of a node id preserves the order of ids, and their relation to the ids in expiring fields. This number must never change. */
  private static final long STEP = 65_537;

  private SuccessorIds() {}

  static ReplicaId of(ReplicaId id) {
    return new ReplicaId(id.nodeHigh() + STEP, id.nodeLow(), id.birth());
  }

  static Crdt<?> applyTo(Crdt<?> state) {
    try {
      Crdt<?> moved = StateCodec.decode((CrdtState) move(StateCodec.encode(state)));
      return moved instanceof AppendLog log ? Reissue.withCursorsFor(log, SuccessorIds::of) : moved;
    } catch (MalformedStateException e) {
      throw new IllegalStateException("a state is not valid under its successor ids", e);
    }
  }

  /** Rewrites every replica id in the value of a protobuf field. */
  private static Object move(Object value) {
    if (value instanceof Replica replica) {
      ByteBuffer node = replica.getNodeId().asReadOnlyByteBuffer();
      return StateCodec.encode(
          of(new ReplicaId(node.getLong(), node.getLong(), replica.getBirth())));
    }
    if (value instanceof List<?> repeated) {
      return repeated.stream().map(SuccessorIds::move).toList();
    }
    if (value instanceof Message message && !(value instanceof io.miso.grpc.replication.v1.Value)) {
      Message.Builder moved = message.newBuilderForType();
      message.getAllFields().forEach((field, content) -> moved.setField(field, move(content)));
      return moved.build();
    }
    return value;
  }
}
