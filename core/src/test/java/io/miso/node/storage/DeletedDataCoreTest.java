package io.miso.node.storage;

import static io.miso.node.storage.NodeOnStorage.OBJECT;
import static io.miso.node.storage.NodeOnStorage.counter;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.TestNodes;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import io.miso.node.storage.journal.Journal;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Deleted data leaves the journal and the checkpoints, although a little traffic keeps the journal in use. */
final class DeletedDataCoreTest {
  private static final int VALUE_BYTES = 20_000;
  private static final Update LARGE = new Update.RegisterAssign(Value.of("x".repeat(VALUE_BYTES)));
  private static final Update SMALL = new Update.RegisterAssign(Value.of("x"));
  private static final List<CrdtKey> KEYS = IntStream.range(0, 20)
      .mapToObj(i -> new CrdtKey(OBJECT, "key " + i, CrdtType.LWW_REGISTER))
      .toList();

  private final MemoryDisk disk = new MemoryDisk();
  private final NodeOnStorage node;

  DeletedDataCoreTest() throws IOException {
    Journal.Limits limits = new Journal.Limits(1 << 20, 1_000);
    node = new NodeOnStorage(new Storage(disk.mount(), false, TestNodes.id(1), 0, limits));
  }

  static List<Update> removals() {
    return List.of(new Update.Delete(), new Update.Expire(1_000, true), SMALL);
  }

  @ParameterizedTest
  @MethodSource("removals")
  void valuesInTheJournal_freeTheirSpace(Update removal) throws IOException {
    KEYS.forEach(key -> node.update(key, LARGE));
    node.storage.commit();
    assertThat(disk.bytes()).isGreaterThan((long) KEYS.size() * VALUE_BYTES);

    KEYS.forEach(key -> node.update(key, removal));
    for (int tick = 0; tick < 20; tick++) {
      node.add(counter("ticks"), 1);
      node.pass(10_000);
    }

    assertThat(disk.bytes()).isLessThan(2L * VALUE_BYTES);
    assertThat(new NodeOnStorage(disk.mount()).value(counter("ticks"))).isEqualTo(20);
  }

  @Test
  void stateThatShrinks_replacesItsCheckpointAtOnce() throws IOException {
    CrdtKey key = KEYS.get(0);
    node.update(key, LARGE);
    node.storage.commit();
    node.storage.drain(() -> true);
    assertThat(disk.bytes()).isGreaterThan(VALUE_BYTES);

    node.update(key, SMALL);
    node.storage.commit();

    assertThat(disk.bytes()).isLessThan(VALUE_BYTES / 10);
    Crdt<?> recovered = new NodeOnStorage(disk.mount()).state(key);
    assertThat(recovered).isEqualTo(node.state(key));
  }

  @Test
  void valuesThatComeAndGo_areRarelyCheckpointed() throws IOException {
    int rounds = 500;
    for (int round = 0; round < rounds; round++) {
      node.update(KEYS.get(round % KEYS.size()), LARGE);
      node.update(KEYS.get((round + KEYS.size() - 5) % KEYS.size()), new Update.Delete());
      node.storage.commit();
    }

    assertThat(disk.written()).isLessThan(13L * rounds * VALUE_BYTES / 10);
  }
}
