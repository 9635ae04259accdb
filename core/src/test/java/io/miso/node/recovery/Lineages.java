package io.miso.node.recovery;

import io.miso.crdt.ReplicaId;
import io.miso.grpc.storage.v1.LogEpoch;
import io.miso.grpc.storage.v1.OwnHistory;
import io.miso.grpc.storage.v1.OwnStart;
import io.miso.node.TestNodes;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeId;
import java.util.List;
import java.util.function.Consumer;

/** The history of a node that stopped in an orderly way, then crashed after commit 200, and has been isolated since. */
final class Lineages {
  private static final NodeId SELF = TestNodes.id(1);

  private Lineages() {}

  static Lineage of(Consumer<OwnHistory.Builder> change) {
    OwnHistory.Builder own = OwnHistory.newBuilder()
        .addStarts(start(10).setLastGeneration(1_010).setWasConnected(true))
        .addStarts(start(20).setWasConnected(true))
        .addStarts(start(50));
    change.accept(own);
    return new Lineage(
        new Births.Given(SELF, 5_010),
        List.of(epoch(10, 0), epoch(20, 100), epoch(50, 200)),
        own.build());
  }

  static ReplicaId own(long generation) {
    return new ReplicaId(SELF.high(), SELF.low(), generation);
  }

  private static OwnStart.Builder start(long incarnation) {
    return OwnStart.newBuilder().setIncarnation(incarnation).setGenerationsAfter(100 * incarnation);
  }

  private static LogEpoch epoch(long incarnation, long after) {
    return LogEpoch.newBuilder().setIncarnation(incarnation).setAfter(after).build();
  }
}
