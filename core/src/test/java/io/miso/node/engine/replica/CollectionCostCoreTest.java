package io.miso.node.engine.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PagedState;
import io.miso.crdt.Value;
import io.miso.node.operation.OperationResult.Items;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

/** Counts allocated bytes, which show a copy or a sort of the collection regardless of the machine's load. */
final class CollectionCostCoreTest {
  private static final int SMALL = 100;
  private static final int LARGE = 20_000;
  private static final int ROUNDS = 200;
  private static final Value ENTRY = Value.of("entry");
  private static final Question.Slice TOP_TEN = new Question.Slice(true, 0, 10);

  @Test
  void topTen_ofALargeSetThatAPeerKeepsChanging_costsAtMostThreeTimesAsMuch() {
    Leaderboard large = new Leaderboard(LARGE);
    Leaderboard small = new Leaderboard(SMALL);

    assertThat(allocated(large::changeAndRead)).isLessThan(3 * allocated(small::changeAndRead));
  }

  @Test
  void appendingToALargeFullLog_costsAtMostThreeTimesAsMuch() {
    Runnable large = appendingToAFullLog(LARGE);
    Runnable small = appendingToAFullLog(SMALL);

    assertThat(allocated(large)).isLessThan(3 * allocated(small));
  }

  @Test
  void largeSortedSet_keepsItsIndexes_whileAPeerChangesIt() {
    Leaderboard board = new Leaderboard(1_000);

    board.change();

    assertThat(PagedState.needsIndex(board.reader.updater.state())).isFalse();
  }

  private static final class Leaderboard {
    private final TestReplica writer = replica(CrdtType.SORTED_SET, 1);
    private final TestReplica reader = replica(CrdtType.SORTED_SET, 2);
    private int changes;

    Leaderboard(int size) {
      for (int i = 0; i < size; i++) {
        writer.write(new Update.SetScore(Value.of("player " + i), i));
      }
      reader.updater.join(writer.updater.state());
    }

    void change() {
      writer.target.replicated.clear();
      writer.write(new Update.SetScore(Value.of("player " + changes % SMALL), changes++));
      reader.receive(writer);
    }

    void changeAndRead() {
      change();
      assertThat(((Items) reader.read(TOP_TEN)).items().size()).isEqualTo(10);
    }
  }

  private static Runnable appendingToAFullLog(int size) {
    TestReplica log = replica(CrdtType.LOG, 1);
    Update append = new Update.Append(ENTRY, size);
    for (int i = 0; i <= size; i++) {
      log.write(append);
    }
    assertThat(log.read(new Question.Count())).isEqualTo(new StepResult.Count(size));
    return () -> log.write(append);
  }

  private static TestReplica replica(CrdtType type, int node) {
    return new TestReplica(type, node, () -> 1_000);
  }

  /** The first run builds the indexes, and is not counted. */
  private static long allocated(Runnable operation) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    operation.run();
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int round = 0; round < ROUNDS; round++) {
      operation.run();
    }
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}
