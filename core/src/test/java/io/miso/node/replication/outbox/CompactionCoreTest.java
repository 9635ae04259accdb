package io.miso.node.replication.outbox;

import static io.miso.node.replication.outbox.Outboxes.acknowledge;
import static io.miso.node.replication.outbox.Outboxes.append;
import static io.miso.node.replication.outbox.Outboxes.contents;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.GCounter;
import io.miso.crdt.GSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.HeldCopies;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.log.LogRecord;
import io.miso.node.replication.outbox.Outboxes.Sent;
import io.miso.node.replication.outbox.Outgoing.Shipment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** On an uplink with a long interval, the unsent changes of each key are joined, and transactions stay whole. */
final class CompactionCoreTest {
  private static final ReplicaId REPLICA = new ReplicaId(1, 2, 1);
  private static final long ROOMY = 1 << 20;
  private static final long WEIGHT = LogRecord.weight(key("a"), counted(1).weight());

  private final RecordedLosses reported = new RecordedLosses();

  @Test
  void changesOfOneKey_areJoined_inTheOrderOfTheFirstChanges() {
    Outbox outbox = outbox(ROOMY, ROOMY);
    write(outbox, 3, "b");
    write(outbox, 1, "a");
    write(outbox, 8, "b");

    assertThat(contents(next(outbox)))
        .containsExactly(
            new Sent(key("b"), counted(8), false), new Sent(key("a"), counted(1), false));
    assertThat(outbox.next(key -> null, 0)).isEmpty();
  }

  @Test
  void transactionsThatShareAKey_stayInOneEntry_thoughOthersWaitedBetweenThem() {
    Outbox outbox = outbox(3 * WEIGHT, ROOMY);
    write(outbox, 1, "x");
    write(outbox, 1, "a", "b");
    write(outbox, 1, "y");
    write(outbox, 2, "c", "b");

    assertThat(entries(outbox)).containsExactly("x", "abc", "y");
  }

  @Test
  void transactionsThatTogetherExceedABatch_takeSeveralEntries() {
    Outbox outbox = outbox(2 * WEIGHT, ROOMY);
    write(outbox, 1, "a", "b");
    write(outbox, 2, "b", "c");

    assertThat(entries(outbox)).containsExactly("ab", "c");
  }

  @Test
  void keysOfASentTransaction_areIndependentAgain() {
    Outbox outbox = outbox(2 * WEIGHT, ROOMY);
    write(outbox, 1, "a", "b");
    next(outbox);
    List.of("a", "x", "b").forEach(name -> write(outbox, 2, name));

    assertThat(entries(outbox)).containsExactly("ax", "b");
  }

  @Test
  void tombstone_replacesEarlierDeltas_andIsStillAWholeState() {
    Outbox outbox = outbox(ROOMY, ROOMY);
    Crdt<?> tombstone = counted(1).delete().state();
    write(outbox, 1, "a");
    outbox
        .log()
        .append(LogEntry.of(
            "f",
            List.of(
                new LogRecord(key("a"), LogRecord.Kind.TOMBSTONE, Deltas.of(tombstone), false))));

    assertThat(contents(next(outbox))).containsExactly(new Sent(key("a"), tombstone, true));
  }

  @Test
  void splitDeltas_areJoinedToo() {
    Outbox outbox = outbox(1_000, ROOMY);
    CrdtKey key = new CrdtKey(ObjectKey.defaultOf("f"), "set", CrdtType.GSET);
    GSet set = GSet.empty();
    for (int i = 1; i <= 600; i++) {
      set = set.add(REPLICA, Value.of(i % 200)).state();
      if (i % 200 == 0) {
        append(outbox, key, Deltas.of(set));
      }
    }

    long elements = 0;
    while (outbox.unacknowledged() > 0) {
      Shipment shipment = next(outbox);
      elements += contents(shipment).stream()
          .mapToLong(part -> ((GSet) part.state()).size())
          .sum();
      acknowledge(outbox, shipment.sequence());
    }

    assertThat(elements).isEqualTo(200);
  }

  @Test
  void thousandsOfHotKeysInOneObject_neverOverflow_andAreSentOncePerRound() {
    Outbox outbox = outbox(ROOMY, 512 * 1024);
    for (int amount = 1; amount <= 30; amount++) {
      for (int from = 0; from < 5_000; from += 100) {
        List<LogRecord> records = new ArrayList<>();
        for (int i = from; i < from + 100; i++) {
          records.add(record("key " + i, amount, false));
        }
        outbox.log().append(LogEntry.of("f", records));
        outbox.log().trim();
      }
    }

    assertThat(reported.overflowed).isEmpty();
    assertThat(contents(next(outbox)))
        .hasSize(5_000)
        .allMatch(sent -> sent.state().equals(counted(30)));
    assertThat(outbox.next(key -> null, 0)).isEmpty();
  }

  @Test
  void queue_isNotEncodedAgainForEachAppend() {
    Outbox outbox = outbox(ROOMY, 16 * ROOMY);
    int compactions = 0;
    for (int i = 0; i < 20_000; i++) {
      write(outbox, 1, "key " + i);
      long before = outbox.log().unsentBytes();
      outbox.log().trim();
      compactions += outbox.log().unsentBytes() < before ? 1 : 0;
    }

    assertThat(compactions).isBetween(1, 30);
  }

  @Test
  void roundThatNeverEnds_stillJoinsChanges_andEndsAWait() {
    Outbox outbox = outbox(2 * LogRecord.weight(key("a0"), counted(1_000).weight()), ROOMY);
    List<Boolean> done = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      write(outbox, i + 1, "a" + (i % 5), "b" + (i % 5));
      if (i == 20) {
        outbox.whenAcknowledged(key -> true, done::add);
      }
      if (i % 10 == 0) {
        acknowledge(outbox, next(outbox).sequence());
      }
    }

    assertThat(done).containsExactly(true);
    assertThat(entries(outbox)).hasSizeLessThan(20);
  }

  @Test
  void wait_followsItsChangeIntoAnEarlierEntry() {
    Outbox outbox = outbox(ROOMY, ROOMY);
    List<Boolean> done = new ArrayList<>();
    write(outbox, 1, "a");
    write(outbox, 1, "b");
    outbox.whenAcknowledged(key("b")::equals, done::add);

    Shipment shipment = next(outbox);
    assertThat(done).isEmpty();
    acknowledge(outbox, shipment.sequence());

    assertThat(done).containsExactly(true);
  }

  /** Appends one transaction. */
  private static void write(Outbox outbox, long amount, String... names) {
    List<LogRecord> records = new ArrayList<>();
    for (String name : names) {
      records.add(record(name, amount, !records.isEmpty()));
    }
    outbox.log().append(LogEntry.of("f", records));
  }

  private static LogRecord record(String name, long amount, boolean joinsPrevious) {
    return new LogRecord(
        key(name), LogRecord.Kind.DELTA, Deltas.of(counted(amount)), joinsPrevious);
  }

  /** Sends everything, and returns the names in each entry. */
  private static List<String> entries(Outbox outbox) {
    return Stream.generate(() -> outbox.next(key -> null, 0))
        .takeWhile(Optional::isPresent)
        .flatMap(next -> ((Shipment) next.orElseThrow()).entries().stream())
        .map(each -> each.keys().stream().map(CrdtKey::name).collect(Collectors.joining()))
        .toList();
  }

  private static Shipment next(Outbox outbox) {
    return (Shipment) outbox.next(key -> null, 0).orElseThrow();
  }

  private Outbox outbox(long batchBytes, long pendingBytes) {
    return Outboxes.of(
        new Outbox.Bounds(999, batchBytes, pendingBytes, 1_000), true, new HeldCopies(), reported);
  }

  private static CrdtKey key(String name) {
    return new CrdtKey(ObjectKey.defaultOf("f"), name, CrdtType.GCOUNTER);
  }

  private static GCounter counted(long amount) {
    return GCounter.empty().add(REPLICA, amount).state();
  }
}
