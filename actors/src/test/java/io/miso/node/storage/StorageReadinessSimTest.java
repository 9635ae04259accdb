package io.miso.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.RecordedLog;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Metadata;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The states of storage in which a node is not ready. */
final class StorageReadinessSimTest {
  private static final CrdtKey COUNTER =
      new CrdtKey(ObjectKey.defaultOf("f"), "counter", CrdtType.PNCOUNTER);
  private static final Duration SETTLED = Duration.ofSeconds(5);

  private final RecordedLog log = new RecordedLog();
  private final SimulatedCluster cluster = SimulatedCluster.of(
      2, 1, Map.of("miso.storage.mode", "sync", "miso.storage.directory", "simulated"));

  @AfterEach
  void close() {
    cluster.close();
    log.close();
  }

  @Test
  void fullDisk_failsUntilThereIsSpace() {
    add(1);
    cluster.disk(1).full(true);
    add(1);
    assertThat(cluster.node(1).storageFailure().orElseThrow()).contains("cannot write");

    cluster.disk(1).full(false);
    cluster.advance(SETTLED);
    assertThat(cluster.node(1).storageFailure()).isEmpty();
  }

  @Test
  void unnamedLoss_failsUntilAPeerIsConnected() throws IOException {
    add(0);
    add(1);
    cluster.advance(SETTLED);
    add(1);
    cluster.crash(0);
    cluster.crash(1);
    damageJournal(cluster.disk(1).mount());

    assertThat(cluster.restart(1).storageFailure().orElseThrow()).contains("has lost data");

    cluster.restart(0);
    cluster.advance(SETTLED);
    assertThat(cluster.node(1).storageFailure()).isEmpty();
  }

  private void add(int node) {
    var unused =
        cluster.await(cluster.node(node).operations().update(COUNTER, new Update.CounterAdd(1)));
  }

  private static void damageJournal(Disk disk) throws IOException {
    byte[] key = Keys.entry(Metadata.read(DiskStore.open(disk)).head().firstEntry());
    Map<Long, byte[]> damaged = new HashMap<>();
    disk.read((number, record) -> {
      if (Arrays.equals(new DiskEntry(record).key(), key)) {
        damaged.put(number, Arrays.copyOf(record, record.length - 1));
      }
    });
    disk.commit(damaged, List.of());
  }
}
