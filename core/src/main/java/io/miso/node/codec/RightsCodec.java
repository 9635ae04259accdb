package io.miso.node.codec;

import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.Replica;
import io.miso.node.codec.parts.ReplicaTable;
import java.util.List;

/** Encodes the id of the replica that requests rights in a bounded counter. */
public final class RightsCodec {
  private RightsCodec() {}

  public static Replica encode(ReplicaId asker) {
    return ReplicaTable.of(List.of(asker)).encode().get(0);
  }

  /**
   * Decodes the id of the requesting replica.
   *
   * @throws MalformedStateException if it is not a valid replica id
   */
  public static ReplicaId decode(Replica asker) throws MalformedStateException {
    try {
      return ReplicaTable.decode(List.of(asker)).get(0);
    } catch (IllegalArgumentException malformed) {
      throw new MalformedStateException(malformed);
    }
  }
}
