package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.OBJECT;
import static io.miso.node.engine.object.TestEngine.counter;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CellBased;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.Value;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.HeapEstimate;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The memory and the sorting of states that are too large to be records. */
final class LargeValuesCoreTest {
  private static final CrdtKey BOARD = new CrdtKey(OBJECT, "board", CrdtType.SORTED_SET);

  @Test
  void table_countsTheBytesOfItsReplicas_throughChangesEvictionAndLoading() throws IOException {
    TestEngine node = TestEngine.withDisk(TestEngine.RARELY_ACTIVE);
    CrdtTable table = node.objects.table();
    CrdtKey small = counter("small");

    node.join(BOARD, scores(10));
    node.join(BOARD, scores(1_000));
    long large = table.heapBytes();
    assertThat(large)
        .isEqualTo(HeapEstimate.of(scores(1_000)) + BOARD.name().length())
        .isBetween(scores(1_000).weight(), 200_000L);

    node.evict(BOARD);
    assertThat(table.heapBytes()).isZero();

    node.join(BOARD, scores(10));
    long loaded = table.heapBytes();
    assertThat(loaded)
        .isEqualTo(
            HeapEstimate.of(node.replica(BOARD).published()) + BOARD.name().length())
        .isGreaterThanOrEqualTo(large);
    node.increment(small);
    assertThat(table.heapBytes() - loaded).isBetween(100L, 200L);

    node.apply(small, new Update.Delete());
    node.commit();
    node.time.passes(1_000);
    node.commit();
    assertThat(table.heapBytes()).isEqualTo(loaded);
  }

  @Test
  void largeSortedSet_isSortedForItsFirstLocalUse_andStaysSorted() {
    TestEngine node = new TestEngine("");
    ScoredSet sent = scores(10_000);
    node.join(BOARD, sent.rebuilt(sent.liveDots(), sent.context()));
    assertThat(board(node).isSorted()).as("only peers have used it").isFalse();

    node.apply(BOARD, new Update.Expire(100_000, true));
    node.join(BOARD, late(1));
    node.join(BOARD, late(2));

    assertThat(board(node).size()).isEqualTo(10_002);
    assertThat(board(node).isSorted()).isTrue();
  }

  private static CellBased board(TestEngine node) {
    return (CellBased) node.replica(BOARD).published().state();
  }

  private static ScoredSet late(int writer) {
    return ScoredSet.empty()
        .put(new ReplicaId(8, 8, writer), 1, Value.of("late-" + writer), 1)
        .delta();
  }

  private static ScoredSet scores(int count) {
    ScoredSet set = ScoredSet.empty();
    for (int i = 0; i < count; i++) {
      set = set.put(new ReplicaId(9, 9, 1), i, Value.of("member-" + i), i).state();
    }
    return set;
  }
}
