package io.miso.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.grpc.replication.v1.KnownHistory;
import io.miso.grpc.replication.v1.KnownPosition;
import io.miso.grpc.replication.v1.Recollection;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.site.Grant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The directory of {@link Lineages} is a backup from commit 200, and the neighbour has commit 300 of the lost version. */
final class CoverageTest {
  private static final CrdtKey KEY = new CrdtKey(ObjectKey.defaultOf("f"), "n", CrdtType.PNCOUNTER);

  @Test
  void functionThatTheLostVersionHasDropped_isNotCovered() {
    assertThat(coverage(20, 150).covered(KEY, 200, List.of())).isEqualTo(200);
    assertThat(coverage(20, 250).covered(KEY, 200, List.of())).isEqualTo(ChangeNumbers.NONE);
    assertThat(coverage(20, 250).proven("f")).isEqualTo(ChangeNumbers.NONE);
  }

  @Test
  void startOfUnknownDescent_coversOnlyAcknowledgedChanges_andShortensNoScan() {
    assertThat(coverage(30, 0).covered(KEY, 120, List.of())).isEqualTo(120);
    assertThat(coverage(30, 0).covered(KEY, 999, List.of())).isEqualTo(200);
    assertThat(coverage(30, 0).proven("f")).isEqualTo(ChangeNumbers.NONE);
  }

  private static Coverage coverage(long epoch, long dropped) {
    Lineage lineage = Lineages.of(own -> {});
    Recollection theirs = Recollection.newBuilder()
        .addHistories(KnownHistory.newBuilder()
            .setNodeId(lineage.id().toBytes())
            .addPositions(KnownPosition.newBuilder()
                .setFunction("f")
                .setEpoch(epoch)
                .setCovered(300)
                .setDropped(dropped)))
        .build();
    return new Coverage(theirs, lineage, 0, Map.of(0L, Grant.ALL));
  }
}
