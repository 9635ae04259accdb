package io.miso.node.codec;

import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.Replica;
import io.miso.node.codec.parts.ReplicaTable;
import java.util.List;

/** Who asks for rights in a bounded counter. */
public final class RightsCodec {
  private RightsCodec() {}

  public static Replica encode(ReplicaId asker) {
    return ReplicaTable.of(List.of(asker)).encode().get(0);
  }

  /**
   * The copy that asks.
   *
   * @throws MalformedStateException if it is no replica id
   */
  public static ReplicaId decode(Replica asker) throws MalformedStateException {
    try {
      return ReplicaTable.decode(List.of(asker)).get(0);
    } catch (IllegalArgumentException malformed) {
      throw new MalformedStateException(malformed);
    }
  }
}
