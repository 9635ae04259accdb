package io.miso.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Cell;
import io.miso.crdt.CellBased;
import io.miso.crdt.CountingMap;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.Dot;
import io.miso.crdt.Value;
import io.miso.node.codec.RandomCellEdits;
import io.miso.node.engine.DatabaseTransaction;
import io.miso.node.engine.NotReadyException;
import io.miso.node.engine.types.Edit;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.io.IOException;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The cell-based types in databases, across checkpoints, evictions and restarts. */
final class CellRecoveryCoreTest {
  private static final ObjectKey DATABASE = ObjectKey.database("f", 0);

  private final MemoryDisk disk = new MemoryDisk();

  static Stream<CrdtType> types() {
    return Stream.of(CrdtType.values()).filter(CrdtType::isCellBased);
  }

  @ParameterizedTest
  @MethodSource("types")
  void committedEdits_surviveEvictionAndRestart_andDiscardedOnesLeaveNothing(CrdtType type)
      throws IOException {
    CrdtKey key = new CrdtKey(DATABASE, "key", type);
    Random random = new Random(type.number());
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    for (int round = 0; round < 20; round++) {
      Edit<Crdt<?>> edit = (state, writer) ->
          RandomCellEdits.mutate(state, writer, random, Value.of(random.nextInt()));
      for (int i = 0; i < 10; i++) {
        run(node, key, edit, true);
        node.storage.commit();
      }
      Map<Dot, Cell> expected = cells(node, key);
      run(node, key, edit, false);
      if (round % 2 == 0) {
        node.idle();
      } else {
        node.storage.commit();
        node = new NodeOnStorage(disk.mount());
      }

      assertThat(cells(node, key)).as("round %d", round).isEqualTo(expected);
    }
    assertThat(disk.notAsIndexed()).isEmpty();
  }

  @Test
  void purgeOfOneField_doesNotRewriteALargeHash() throws IOException {
    CrdtKey key = new CrdtKey(DATABASE, "key", CountingMap.empty().type());
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    for (int i = 0; i < 30; i++) {
      Value field = Value.of(i);
      run(
          node,
          key,
          (state, writer) ->
              ((CountingMap) state).put(writer, 1, field, Value.of("x".repeat(50_000))),
          true);
    }
    run(
        node,
        key,
        (state, writer) -> ((CountingMap) state).expire(writer, 1_000, Value.of(0), 2_000),
        true);
    node.storage.commit();
    node.storage.drain(() -> true);
    long written = disk.written();

    node.pass(2 * Deadlines.RETENTION_MS);

    assertThat(disk.written() - written).isLessThan(50_000);
    assertThat(cells(new NodeOnStorage(disk.mount()), key).keySet())
        .hasSize(29)
        .isEqualTo(cells(node, key).keySet());
  }

  private static Map<Dot, Cell> cells(NodeOnStorage node, CrdtKey key) {
    // A state with only resets is a tombstone, which the node drops.
    return node.state(key).isLive() ? ((CellBased) node.state(key)).liveDots() : Map.of();
  }

  private static void run(NodeOnStorage node, CrdtKey key, Edit<Crdt<?>> edit, boolean commits) {
    DatabaseTransaction transaction = node.objects.way().databases().transaction();
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    Runnable attempt = new Runnable() {
      @Override
      public void run() {
        transaction.begin();
        transaction.expect(true, false);
        try {
          transaction.edit(DATABASE, key.name(), key.type(), edit);
        } catch (NotReadyException e) {
          transaction.retryWhenReady(this);
          return;
        }
        done.complete(commits && transaction.commit());
        transaction.close();
      }
    };
    assertThat(node.objects.runner().tryEnter()).isTrue();
    attempt.run();
    node.objects.runner().exit();
    assertThat(done).isCompleted();
  }
}
