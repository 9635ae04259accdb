package io.miso.node.codec;

import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.DeletionAnswer;
import io.miso.grpc.replication.v1.Replica;
import io.miso.node.codec.parts.ReplicaTable;
import io.miso.node.engine.tombstone.Deletions;
import java.util.HashSet;
import java.util.Set;

/** Encodes the answer to a fetch of deletions. */
public final class DeletionsCodec {
  private DeletionsCodec() {}

  public static DeletionAnswer encode(Deletions deletions) {
    return DeletionAnswer.newBuilder()
        .addAllReplicas(ReplicaTable.of(deletions.replicas()).encode())
        .addAllEpochs(deletions.epochs().stream().sorted().toList())
        .setIsComplete(deletions.isComplete())
        .build();
  }

  /**
   * Decodes an answer.
   *
   * @throws MalformedStateException if an id is invalid, or if the ids exceed the limit
   */
  public static Deletions decode(DeletionAnswer answer) throws MalformedStateException {
    int count = answer.getReplicasCount() + answer.getEpochsCount();
    if (count > Deletions.MAX_IDS) {
      throw new MalformedStateException(
          "an answer lists " + count + " deleted ids; the limit is " + Deletions.MAX_IDS);
    }
    if (answer.getEpochsList().stream().anyMatch(epoch -> epoch < 0)) {
      throw new MalformedStateException("an answer lists an epoch above 2^63 - 1");
    }
    Set<ReplicaId> replicas = new HashSet<>();
    for (Replica replica : answer.getReplicasList()) {
      replicas.add(RightsCodec.decode(replica));
    }
    return new Deletions(replicas, Set.copyOf(answer.getEpochsList()), answer.getIsComplete());
  }
}
