package io.miso.node.replication.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LogWriterTest {
  private static final Delta DELTA =
      new Delta(PNCounter.empty().add(new ReplicaId(1, 1, 1), 1).delta(), 0, Versions.upTo(1));

  private final List<LogRecord> records = new ArrayList<>();
  private final List<Integer> tooLarge = new ArrayList<>();

  @Test
  void recordsOfOneObject_stayInOneEntry_evenAboveTheUsualSize() {
    add("a", 600, false);
    add("b", 3_000, false);
    add("c", 600, false);
    add("d", 300, false);

    assertThat(entrySizes(LogEntry.MAX_ATOMIC_WEIGHT)).containsExactly(600, 3_000, 900);
  }

  @Test
  void objectThatExceedsAnEntry_isCutOnlyBetweenTransactions() {
    add("a", 7, true);
    add("a", 7, true);
    add("a", 5, false);

    assertThat(entrySizes(10 * records.get(0).weight())).containsExactly(7, 10, 2);
    assertThat(tooLarge).isEmpty();
  }

  @Test
  void transactionThatExceedsAnEntry_isPassedOnWhole() {
    add("a", 2, false);
    add("a", 11, true);

    assertThat(entrySizes(10 * records.get(0).weight())).containsExactly(2);
    assertThat(tooLarge).containsExactly(11);
  }

  private void add(String object, int count, boolean isTransaction) {
    for (int i = 0; i < count; i++) {
      String name = "key " + (10_000 + records.size());
      CrdtKey key = new CrdtKey(new ObjectKey("f", object), name, CrdtType.PNCOUNTER);
      records.add(new LogRecord(key, LogRecord.Kind.DELTA, DELTA, isTransaction && i > 0));
    }
  }

  private List<Integer> entrySizes(long maxWeight) {
    List<Integer> sizes = new ArrayList<>();
    LogWriter.write(
        "f",
        records,
        maxWeight,
        entry -> sizes.add(entry.size()),
        deltas -> tooLarge.add(deltas.size()));
    return sizes;
  }
}
