package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LogProgressTest {
  private static final ReplicaId SHOP = new ReplicaId(1, 1, 1);
  private static final ReplicaId RESTARTED = new ReplicaId(1, 1, 2);
  private static final ReplicaId HUB = new ReplicaId(2, 2, 1);

  private AppendLog log = AppendLog.empty();
  private LogProgress progress = LogProgress.NONE;
  private long appended;
  private long trimmed;

  /** Returns the delta. */
  private AppendLog append(ReplicaId writer, int entries) {
    AppendLog before = log;
    for (int i = 0; i < entries; i++) {
      log = log.append(writer, new LogId(++appended, 0), Value.of("sale")).state();
    }
    return log.changesSince(before);
  }

  private List<Long> read(AppendLog replica, int max, boolean skipsGaps) {
    LogProgress.Step step = progress.read(
        replica, max, Long.MAX_VALUE, skipsGaps ? Set.of(new Dot(SHOP, 1)) : Set.of());
    progress = step.next();
    trimmed += step.trimmed();
    return step.items().stream().map(item -> item.entry().id().ms()).toList();
  }

  @Test
  void entriesBehindAGap_wait_andASkippedGapIsStillRead() {
    append(SHOP, 2);
    AppendLog later = append(SHOP, 1).join(append(new ReplicaId(1, 1, 2), 1)).join(append(HUB, 1));

    assertThat(read(later, 9, false)).containsExactly(5L);
    assertThat(read(later, 9, true)).containsExactly(3L, 4L);
    assertThat(read(log, 9, false)).containsExactly(1L, 2L);
    assertThat(trimmed).isZero();
  }

  @Test
  void deletedLog_countsItsUnreadEntries_andItsSuccessorWaitsForNothing() {
    for (ReplicaId deleter : List.of(SHOP, HUB)) {
      append(SHOP, 5);
      assertThat(read(log, 2, false)).hasSize(2);
      log = log.clear(deleter).state();
      assertThat(read(log, 9, false)).isEmpty();
    }
    assertThat(trimmed).isEqualTo(6);
    progress = LogProgress.NONE;
    assertThat(read(append(SHOP, 1), 9, false)).containsExactly(11L);
  }

  @Test
  void consuming_leavesOlderAndUnreadEntries_andTheLastId() {
    append(SHOP, 1);
    progress = LogProgress.atEnd(log);
    append(SHOP, 3);
    assertThat(read(log, 2, false)).containsExactly(2L, 3L);
    assertThat(progress.consume(log, HUB, 9).state().size()).isEqualTo(2);
    assertThat(read(log, 2, false)).containsExactly(4L);
    assertThat(progress.consume(log, HUB, 9).state().lastId()).isEqualTo(new LogId(4, 0));
  }

  @Test
  void consuming_takesFewHeavyEntriesAtOnce() {
    Value heavy = Value.of(new byte[1 << 20]);
    for (int id = 1; id <= 3; id++) {
      log = log.append(SHOP, new LogId(id, 0), heavy).state();
    }
    progress = progress.read(log, 9, Long.MAX_VALUE, Set.of()).next();

    AppendLog rest = progress.consume(log, HUB, 9).state();

    assertThat(rest.size()).isEqualTo(1);
    assertThat(progress.canConsume(rest)).isTrue();
  }

  @Test
  void inAnyOrderOfArrival_eachEntryIsReadOnceInOrder_orCounted() {
    Random random = new Random(1);
    AppendLog replica = AppendLog.empty();
    List<Long> all = new ArrayList<>();
    for (int round = 0; round < 300; round++) {
      AppendLog before = log;
      append(SHOP, 1 + random.nextInt(20));
      log =
          log.trim(SHOP, random.nextBoolean() ? 0 : random.nextInt(log.size())).state();
      List<AppendLog> parts = new ArrayList<>();
      log.changesSince(before).chunks(200).forEachRemaining(parts::add);
      Collections.shuffle(parts, random);
      for (AppendLog part : parts) {
        replica = replica.join(part);
        all.addAll(read(replica, random.nextInt(6), false));
      }
    }
    all.addAll(read(replica, Integer.MAX_VALUE, false));
    assertThat(all).isSorted().doesNotHaveDuplicates();
    assertThat(trimmed).isPositive().isEqualTo(appended - all.size());
  }

  @Test
  void entriesAfterARestart_waitForTheUnsentOnesFromBefore() {
    AppendLog replica = append(SHOP, 1);
    assertThat(read(replica, 9, false)).containsExactly(1L);
    append(SHOP, 2);
    Mutation<AppendLog> restarted =
        log.append(new ReplicaId(1, 1, 2), new LogId(4, 0), Value.of("sale"));

    assertThat(read(replica.join(restarted.delta()), 9, false)).isEmpty();
    assertThat(read(restarted.state(), 9, false)).containsExactly(2L, 3L, 4L);
    assertThat(trimmed).isZero();
  }

  @Test
  void skippingOneWritersGap_leavesAnothersInPlace() {
    append(SHOP, 1);
    append(HUB, 1);
    assertThat(read(append(SHOP, 1).join(append(HUB, 1)), 9, true)).containsExactly(3L);
  }

  @Test
  void aYearOfRestarts_leavesTheProgressSmall_andALateEntryOfAnOldIdIsStillRead() {
    append(SHOP, 1);
    progress = LogProgress.atEnd(log);
    for (int day = 2; day <= 365; day++) {
      append(new ReplicaId(1, 1, day), 2);
      assertThat(read(log, 9, false)).containsExactly(appended - 1, appended);
      log = progress.consume(log, new ReplicaId(2, 2, day), 9).state();
    }
    assertThat(progress.passed().rangeCount()).isEqualTo(17);
    assertThat(progress.counts()).hasSize(9);
    assertThat(progress.retired().latest()).hasSize(2);

    append(new ReplicaId(1, 1, 5), 2);
    assertThat(read(log, 1, false)).containsExactly(appended - 1);
    assertThat(read(log, 9, false)).containsExactly(appended);
    assertThat(read(log, 9, false)).isEmpty();
    assertThat(progress.passedIn(log)).isEqualTo(log.context());
    assertThat(progress.consume(log, HUB, 9).state().size()).isOne();
    assertThat(trimmed).isZero();
  }

  @Test
  void lateEntriesOfARetiredId_waitBehindAGap() {
    for (int day = 2; day <= 12; day++) {
      append(new ReplicaId(1, 1, day), 1);
      assertThat(read(log, 9, false)).hasSize(1);
      log = progress.consume(log, HUB, 9).state();
    }
    assertThat(progress.retired().contains(SHOP)).isTrue();
    AppendLog hub = log;
    append(SHOP, 2);

    assertThat(read(hub.join(append(SHOP, 1)), 9, false)).isEmpty();
    assertThat(read(log, 9, false)).containsExactly(12L, 13L, 14L);
    assertThat(trimmed).isZero();
  }

  @Test
  void backlogOfManyRestarts_isReadOrCounted() {
    for (int day = 1; day <= 30; day++) {
      append(new ReplicaId(1, 1, day), 2);
    }
    log = log.trim(HUB, 25).state();
    for (long id = 26; id <= 60; id++) {
      assertThat(read(log, 1, false)).containsExactly(id);
      log = progress.consume(log, HUB, 9).state();
    }
    assertThat(trimmed).isEqualTo(25);
  }

  @Test
  void purgedEntries_areCountedOnce_andReadIfTheyReturn() {
    append(SHOP, 3);
    assertThat(read(log, 1, false)).containsExactly(1L);
    append(HUB, 2);
    var appends = LogProgress.purgedAppends(log, AppendLog.empty());

    assertThat(progress.countPurged(appends).trimmed()).isEqualTo(4);
    progress = progress.countPurged(appends).next();
    assertThat(progress.countPurged(appends).trimmed()).isZero();
    assertThat(read(log, 9, false)).containsExactly(2L, 3L, 4L, 5L);
    assertThat(trimmed).isZero();
  }

  /** Appends with a TTL of a second, and returns the delta. */
  private AppendLog appendAt(ReplicaId writer, long timeMs) {
    TimedChange<AppendLog> change = TimedChange.of(log, TimedChange.Context.at(timeMs));
    change.write(
        change.visible().append(writer, new LogId(++appended, 0), Value.of("sale")),
        writer,
        timeMs + 1_000);
    log = change.state();
    return change.delta();
  }

  @ParameterizedTest
  @ValueSource(longs = {1_500, 5_000})
  void withATtl_entriesAfterARestart_waitForTheUnsentOnes_evenIfThoseHaveExpired(long restartMs) {
    appendAt(SHOP, 1_000);
    AppendLog delta = appendAt(RESTARTED, restartMs);

    assertThat(read(delta, 9, false)).isEmpty();
    assertThat(read(log, 9, false)).containsExactly(1L, 2L);
    assertThat(trimmed).isZero();
    assertThat(log.join(delta)).isEqualTo(log);
    assertThat(delta.at(restartMs).entriesAdded()).isEqualTo(log.at(restartMs).entriesAdded());
    assertThat(delta.at(restartMs + 1_000).isLive()).isFalse();
  }

  @Test
  void partOfARetiredIdWithoutEntries_hidesNoGap() {
    progress = new LogProgress(
        CausalContext.empty(),
        CausalContext.empty(),
        Map.of(),
        RetiredWriters.NONE.plus(List.of(SHOP)));
    append(SHOP, 2);

    assertThat(read(appendAt(RESTARTED, 1_000), 9, false)).isEmpty();
    assertThat(read(log, 9, false)).containsExactly(1L, 2L, 3L);
    assertThat(trimmed).isZero();
  }

  @Test
  void skippedGap_staysSkipped_whenItsIdGetsOld() {
    append(SHOP, 1);
    log = append(SHOP, 1);
    assertThat(read(log, 9, true)).hasSize(1);
    for (int day = 2; day <= 12; day++) {
      log = progress.consume(log, HUB, 9).state();
      append(new ReplicaId(1, 1, day), 1);
      assertThat(read(log, 9, false)).hasSize(1);
    }
  }

  @Test
  void acrossDeletionsAndRestarts_eachEntryIsReadOrCounted() {
    for (int seed = 0; seed < 500; seed++) {
      Random random = new Random(seed);
      log = AppendLog.empty();
      progress = LogProgress.NONE;
      appended = 0;
      trimmed = 0;
      ReplicaId writer = SHOP;
      long read = 0;
      for (int step = 0; step < 20; step++) {
        switch (random.nextInt(7)) {
          case 0 -> writer = new ReplicaId(1, 1, writer.birth() + 1);
          case 1, 2 -> log = log.clear(writer).state();
          case 3 -> read += read(log, random.nextInt(4), false).size();
          default -> append(writer, 1 + random.nextInt(4));
        }
      }
      read += read(log, Integer.MAX_VALUE, false).size();
      assertThat(trimmed).as("seed %d", seed).isEqualTo(appended - read);
    }
  }

  @Test
  void neitherADeletionBeforeTheStart_norAConsumersWrites_count() {
    append(SHOP, 3);
    log = log.clear(SHOP).state();
    append(SHOP, 6);
    progress = LogProgress.atStart(log);
    assertThat(read(log, 9, false)).hasSize(6);
    for (int entry = 0; entry < 6; entry++) {
      log = progress.consume(log, HUB, 1).state();
    }
    append(HUB, 1);

    assertThat(read(log, 9, false)).hasSize(1);
    assertThat(trimmed).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void deletionAfterARestart_isCounted_althoughAHubHasConsumedMeanwhile(int laterEntries) {
    append(SHOP, 3);
    assertThat(read(log, 9, false)).hasSize(3);
    AppendLog hub = progress.consume(log, HUB, 3).state();
    log = log.clear(SHOP).state();
    append(RESTARTED, 5);
    log = log.clear(RESTARTED).state();
    append(RESTARTED, laterEntries);

    assertThat(read(hub.join(log), 9, false)).hasSize(laterEntries);
    assertThat(trimmed).isEqualTo(5);
  }

  @Test
  void removalsWhoseMarksWereReplaced_doNotCount() {
    append(SHOP, 12);
    assertThat(read(log, 12, false)).hasSize(12);
    for (int entry = 0; entry < 6; entry++) {
      log = progress.consume(log, entry < 5 ? HUB : SHOP, 1).state();
    }
    assertThat(read(log, 9, false)).isEmpty();
    for (int entry = 7; entry <= 12; entry++) {
      log =
          log.remove(entry < 12 ? RESTARTED : HUB, Set.of(new LogId(entry, 0))).state();
    }

    assertThat(read(log, 9, false)).isEmpty();
    assertThat(trimmed).isZero();
  }

  @Test
  void trimmedLog_thatIsReadBeforeItsLastPartArrives_isCounted() {
    append(SHOP, 50);
    log = log.trim(SHOP, 30).state();
    int read = read(log.chunks(200).next(), 99, false).size();

    assertThat(read(log, 99, false)).hasSize(20 - read);
    assertThat(trimmed).isEqualTo(30);
  }

  @Test
  void partsThatArePurgedOnArrival_areAllCounted() {
    for (ReplicaId writer : List.of(RESTARTED, RESTARTED, SHOP)) {
      LogProgress.Step step =
          progress.countPurged(LogProgress.purgedAppends(append(writer, 2), AppendLog.empty()));
      progress = step.next();
      assertThat(step.trimmed()).isEqualTo(2);
    }
  }
}
