package io.miso.node.replication.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.GSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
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
  }

  @Test
  void transactionThatExceedsABatch_takesConsecutiveEntries() {
    add("a", 2, false);
    add("a", 11, true);

    assertThat(entrySizes(10 * records.get(0).weight())).containsExactly(10, 3);
  }

  @Test
  void transactionAboveABatch_takesAnEntryOfItsOwn_upToItsLimit() {
    add("a", 2, false);
    add("a", 20, true);
    add("a", 21, true);
    long weight = records.get(0).weight();

    assertThat(LogWriter.write("f", records, 10 * weight, 20 * weight))
        .map(LogEntry::size)
        .containsExactly(2, 20, 10, 10, 1);
  }

  @Test
  void transactionThatFitsIntoABatch_staysWhole_beyondTheLimitsForAnObject() {
    add("a", 30_000, true);

    assertThat(entrySizes(16 << 20)).containsExactly(30_000);
  }

  @Test
  void largeDelta_isSplit_withItsRemovalsLast_andTheRestOfItsTransactionStaysWhole() {
    GSet set = GSet.empty();
    for (int i = 0; i < 600; i++) {
      set = set.add(new ReplicaId(1, 1, 1), Value.of(i % 300)).state();
    }
    add("a", 3, true);
    CrdtKey key = new CrdtKey(new ObjectKey("f", "a"), "set", CrdtType.GSET);
    records.add(
        1, new LogRecord(key, LogRecord.Kind.DELTA, new Delta(set, 0, Versions.upTo(1)), true));

    List<LogEntry> entries = LogWriter.write("f", records, 1_000);

    assertThat(entries).allMatch(entry -> entry.weight() <= 1_000);
    assertThat(entries.get(0).size()).isEqualTo(3);
    List<LogRecord> parts =
        entries.stream().skip(1).map(entry -> entry.records().get(0)).toList();
    assertThat(parts.stream().map(LogRecord::kind).toList())
        .isSorted()
        .containsOnly(LogRecord.Kind.PART, LogRecord.Kind.REMOVALS);
    assertThat(parts.stream()
            .map(part -> (GSet) part.delta().state())
            .reduce((one, other) -> one.join(other)))
        .hasValue(set);
  }

  private void add(String object, int count, boolean isTransaction) {
    for (int i = 0; i < count; i++) {
      String name = "key " + (10_000 + records.size());
      CrdtKey key = new CrdtKey(new ObjectKey("f", object), name, CrdtType.PNCOUNTER);
      records.add(new LogRecord(key, LogRecord.Kind.DELTA, DELTA, isTransaction && i > 0));
    }
  }

  private List<Integer> entrySizes(long batchBytes) {
    return LogWriter.write("f", records, batchBytes).stream()
        .map(LogEntry::size)
        .toList();
  }
}
