package io.miso.node.storage;

import static io.miso.node.storage.LimitedDisk.RESERVE_BYTES;
import static io.miso.node.storage.NodeOnStorage.OBJECT;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.ORSet;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A node starts with only its reserve, although the checkpoints for its journal need more. */
final class FullDiskCoreTest {
  private static final CrdtKey LARGE = NodeOnStorage.set("large");
  private static final CrdtKey COUNTER = NodeOnStorage.counter("counter");
  private static final String TEXT = "x".repeat(20_000);

  private final LimitedDisk disk = new LimitedDisk();

  /** Half of the set has a checkpoint, and the other half is in the journal. */
  FullDiskCoreTest() throws IOException {
    NodeOnStorage node = disk.start();
    node.addElements(LARGE, TEXT, 100);
    node.add(COUNTER, 1);
    node.storage.commit();
    node.storage.drain(() -> true);
    node.addElements(LARGE, "later" + TEXT, 100);
    node.add(COUNTER, 2);
    node.storage.commit();
    disk.leave(RESERVE_BYTES);
  }

  @Test
  void start_servesEverything_andLeavesHalfOfTheReserve() throws IOException {
    for (int start = 0; start < 2; start++) {
      NodeOnStorage node = disk.start();
      node.add(COUNTER, 1);
      node.idle();

      assertThat(size(node, LARGE)).isEqualTo(200);
      assertThat(node.value(COUNTER)).isEqualTo(4 + start);
      assertThat(node.objects.table().count("f")).isEqualTo(2);
      assertThat(node.objects.table().scans().count(OBJECT)).isEqualTo(2);
      assertThat(disk.freeBytes()).isGreaterThan(RESERVE_BYTES / 2);
    }
  }

  @Test
  void deletion_freesTheJournalAndThePages() throws IOException {
    NodeOnStorage node = disk.start();
    node.update(LARGE, new Update.Delete());
    node.idle();
    NodeOnStorage restarted = disk.start();
    restarted.storage.sweepPages(bytes -> false);

    assertThat(node.storage.isShorteningJournal()).isFalse();
    assertThat(disk.memory.bytes()).isLessThan(20_000);
    assertThat(size(restarted, LARGE)).isZero();
    assertThat(restarted.value(COUNTER)).isEqualTo(3);
    assertThat(disk.memory.notAsIndexed()).isEmpty();
  }

  @Test
  void runningNode_writesTheCheckpoints_onceThereIsSpace() throws IOException {
    NodeOnStorage node = disk.start();
    node.addElements(LARGE, "meanwhile", 1);
    node.idle();
    assertThat(node.isInMemory(LARGE)).isTrue();

    disk.leave(64 * RESERVE_BYTES);
    node.idle();

    assertThat(node.isInMemory(LARGE)).isFalse();
    assertThat(node.storage.isShorteningJournal()).isFalse();
    assertThat(size(disk.start(), LARGE)).isEqualTo(201);
    assertThat(disk.memory.notAsIndexed()).isEmpty();
  }

  @Test
  void manySmallReplicas_areAllThere() throws IOException {
    disk.leave(64 * RESERVE_BYTES);
    NodeOnStorage before = disk.start();
    for (int i = 0; i < 200; i++) {
      before.addElements(NodeOnStorage.set("small" + i), TEXT, 1);
    }
    before.storage.commit();
    disk.leave(RESERVE_BYTES);

    NodeOnStorage node = disk.start();
    node.idle();

    assertThat(node.objects.table().scans().count(OBJECT)).isEqualTo(202);
    for (int i = 0; i < 200; i++) {
      assertThat(size(node, NodeOnStorage.set("small" + i))).isOne();
    }
    assertThat(disk.freeBytes()).isGreaterThan(RESERVE_BYTES / 3);
  }

  private static int size(NodeOnStorage node, CrdtKey key) {
    return ((ORSet) node.state(key)).elements().size();
  }
}
