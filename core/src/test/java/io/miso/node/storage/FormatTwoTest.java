package io.miso.node.storage;

import static io.miso.node.storage.NodeOnStorage.OBJECT;
import static io.miso.node.storage.NodeOnStorage.counter;
import static io.miso.node.storage.NodeOnStorage.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.Crdt;
import io.miso.grpc.storage.v1.NodeRecord;
import io.miso.node.TestNodes;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.checkpoint.Checkpoint;
import io.miso.node.storage.checkpoint.Checkpoints;
import io.miso.node.storage.checkpoint.FunctionTotals;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Metadata;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Format 2 loads all tombstones at startup, and has no counts of them. */
final class FormatTwoTest {
  private static final CrdtKey LIVE = counter("live");
  private static final CrdtKey DELETED = counter("deleted");
  private static final CrdtKey DELETED_IN_JOURNAL = counter("recent");
  private static final Keys KEYS = new Keys(0);

  private final MemoryDisk disk = new MemoryDisk();
  private final Map<CrdtKey, Crdt<?>> written;

  FormatTwoTest() throws IOException {
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    node.add(LIVE, 5);
    node.addElements(set("large"), "element ", 400);
    node.addAndDelete(DELETED);
    node.idle();
    node.storage.drain(() -> true);
    node.addAndDelete(DELETED_IN_JOURNAL);
    node.storage.commit();
    written = disk.states();
    rewriteInFormatTwo(DiskStore.open(disk.mount()));
  }

  private static void rewriteInFormatTwo(KeyValueStore store) throws IOException {
    Checkpoints checkpoints = new Checkpoints(store, 0);
    Batch batch = new Batch()
        .deleteRange(KEYS.all(Keys.Family.TOMBSTONE))
        .deleteRange(KEYS.all(Keys.Family.TOTALS));
    FunctionTotals totals = new FunctionTotals();
    totals.addObjects(1);
    checkpoints.forEach(each -> {
      if (each.isTombstone()) {
        Checkpoint resident = new Checkpoint(
            each.key(), Checkpoint.Status.RESIDENT, each.entry(), each.parts(), each.body());
        checkpoints.putName(Keys.Name.of(each.key()), List.of(resident), batch);
        batch.put(KEYS.resident(each.key()), each.entry().encode());
      } else {
        totals.addReplica(each, 1);
      }
    });
    batch.put(KEYS.totals("f", 0), totals.encode());
    batch.put(
        KEYS.object(OBJECT), new RecordBuffer(8).putVarint(totals.replicas()).toArray());
    Metadata stored = Metadata.read(store);
    NodeRecord node = stored.node().toBuilder().setFormat(2).clearPositions().build();
    new Metadata(stored.head(), node, stored.functions()).write(null, batch);
    store.write(batch);
  }

  @Test
  void store_opensWhole_andItsTombstonesCanBeEvictedAndDropped() throws IOException {
    assertThat(format(disk)).isEqualTo(2);
    assertThat(disk.notAsIndexed()).isEmpty();

    NodeOnStorage node = assertOpensWhole(disk);
    assertThat(node.isInMemory(DELETED)).isTrue();
    assertThat(node.objects.table().scans().count(OBJECT)).isEqualTo(2);

    node.waitForOfflinePeer();
    node.idle();
    assertThat(node.objects.table().countEvictedTombstones("f")).isEqualTo(2);
    assertThat(disk.notAsIndexed()).isEmpty();

    assertOpensWhole(disk).idle();
    assertThat(disk.states()).containsOnlyKeys(LIVE, set("large"));
  }

  @Test
  void whereverTheStartIsKilled_theMarkPrecedesTheNewRecords() throws IOException {
    assertEachCommitIsMarked();
  }

  @Test
  void damagedStore_isAlsoMarkedFirst() throws IOException {
    Map<Long, byte[]> damaged = new HashMap<>();
    Disk mounted = disk.mount();
    mounted.read((number, record) -> {
      if (Arrays.equals(new DiskEntry(record).key(), KEYS.digest(LIVE))) {
        byte[] flipped = record.clone();
        flipped[flipped.length - 1] ^= 1;
        damaged.put(number, flipped);
      }
    });
    assertThat(damaged).hasSize(1);
    mounted.commit(damaged, List.of());

    assertEachCommitIsMarked();
  }

  @Test
  void ifTheMarkCannotBeWritten_theStartFails_andNothingChanges() throws IOException {
    long before = disk.written();
    Disk failsOnce = new ForwardingDisk(disk.mount()) {
      private boolean hasFailed;

      @Override
      public void commit(Map<Long, byte[]> records, Collection<Long> removed) throws IOException {
        if (!hasFailed) {
          hasFailed = true;
          throw new IOException("no space left");
        }
        super.commit(records, removed);
      }
    };

    assertThatThrownBy(() -> new NodeOnStorage(failsOnce)).isInstanceOf(IOException.class);

    assertThat(disk.written()).isEqualTo(before);
    assertThat(format(disk)).isEqualTo(2);
    assertOpensWhole(disk);
  }

  private void assertEachCommitIsMarked() throws IOException {
    List<MemoryDisk> crashes = new ArrayList<>();
    Disk watched = new ForwardingDisk(disk.mount()) {
      @Override
      public void commit(Map<Long, byte[]> records, Collection<Long> removed) throws IOException {
        super.commit(records, removed);
        crashes.add(disk.copied());
      }
    };

    new Storage(watched, true, TestNodes.id(9), 0).close();

    assertThat(crashes).hasSizeGreaterThan(2);
    for (MemoryDisk crashed : crashes) {
      assertThat(format(crashed)).isEqualTo(4);
      assertOpensWhole(crashed);
    }
  }

  private NodeOnStorage assertOpensWhole(MemoryDisk from) throws IOException {
    NodeOnStorage node = new NodeOnStorage(new Storage(from.mount(), true, TestNodes.id(9), 0));
    assertThat(node.storage.node().id()).isEqualTo(TestNodes.id(1));
    assertThat(node.storage.damage()).isEqualTo(Storage.Damage.NONE);
    assertThat(written)
        .hasSize(4)
        .allSatisfy((key, state) -> assertThat(node.state(key)).isEqualTo(state));
    assertThat(from.notAsIndexed()).isEmpty();
    assertThat(format(from)).isEqualTo(4);
    return node;
  }

  private static int format(MemoryDisk of) throws IOException {
    return Metadata.read(DiskStore.open(of.copied().mount())).node().getFormat();
  }
}
