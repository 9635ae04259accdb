package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AppendLogTest {
  private static final ReplicaId A = new ReplicaId(1, 1, 1);
  private static final ReplicaId B = new ReplicaId(2, 2, 1);
  private static final Value X = Value.of("x");

  static LogId id(long ms) {
    return new LogId(ms, 0);
  }

  static AppendLog appended(AppendLog log, ReplicaId replica, long... times) {
    AppendLog state = log;
    for (long ms : times) {
      state = state.append(replica, id(ms), Value.of(ms)).state();
    }
    return state;
  }

  private static LogId next(AppendLog log, ReplicaId replica, long ms, boolean hasPeers) {
    return Objects.requireNonNull(log.nextId(replica, ms, hasPeers));
  }

  @Test
  void entries_areOrderedByUnsignedIds() {
    AppendLog log = appended(AppendLog.empty(), A, 1, -1).join(appended(AppendLog.empty(), B, 2));

    assertThat(log.entries()).extracting(AppendLog.Entry::id).containsExactly(id(1), id(2), id(-1));
    assertThat(log.entries(id(2), id(2))).hasSize(1);
    assertThat(log.entries(id(-1), id(1))).isEmpty();
    assertThat(log.entriesAfter(id(1))).hasSize(2);
    assertThatIllegalArgumentException().isThrownBy(() -> log.append(A, id(-1), X));
  }

  @Test
  void concurrentAppendsWithEqualIds_bothStay_andAreRemovedTogether() {
    AppendLog one = AppendLog.empty().append(A, id(1), X).state();
    AppendLog other = AppendLog.empty().append(B, id(1), Value.of("y")).state();

    assertThat(one.join(other).entries()).hasSize(2).isEqualTo(other.join(one).entries());
    assertThat(one.join(other).remove(A, Set.of(id(1))).state().entries()).isEmpty();
  }

  @Test
  void soleWriter_countsSequenceNumbersFromZero_evenUnderANewReplicaId() {
    AppendLog log = appended(AppendLog.empty(), A, 5);

    assertThat(next(log, A, 6, false)).isEqualTo(id(6));
    assertThat(next(log, new ReplicaId(1, 1, 2), 4, false)).isEqualTo(new LogId(5, 1));
    assertThat(next(log.append(A, new LogId(5, -1), X).state(), A, 5, false)).isEqualTo(id(6));
    assertThat(log.append(A, LogId.MAX, X).state().nextId(A, 5, false)).isNull();
  }

  @Test
  void nodesWithPeers_generateDifferentAscendingIds() {
    AppendLog one = AppendLog.empty();
    AppendLog other = AppendLog.empty();
    for (int i = 0; i < 100; i++) {
      one = one.append(A, next(one, A, 5, true), X).state();
      other = other.append(B, next(other, B, 5, true), X).state();
      other = i % 10 == 0 ? other.join(one) : other;
    }

    assertThat(one.join(other).entries())
        .extracting(AppendLog.Entry::id)
        .hasSize(200)
        .doesNotHaveDuplicates()
        .allMatch(id -> id.ms() == 5 && id.sequence() < 1L << 53);
    assertThat(next(one, B, 6, false)).isEqualTo(next(one, B, 6, true));
    assertThat(next(one.append(A, new LogId(5, -2), X).state(), A, 5, true).ms())
        .isEqualTo(6);
  }

  @Test
  void logWithoutEntries_existsAndKeepsItsCounters() {
    AppendLog log =
        appended(AppendLog.empty(), A, 1, 2, 3).remove(A, Set.of(id(2))).state();
    AppendLog trimmed = log.trim(A, 2).state();

    assertThat(trimmed.isLive()).isTrue();
    assertThat(trimmed.lastId()).isEqualTo(id(3));
    assertThat(trimmed.maxDeletedId()).isEqualTo(id(2));
    assertThat(trimmed.entriesAdded()).isEqualTo(3);
  }

  @Test
  void concurrentChangesToTheCounters_keepTheHighestIds_andAllAppends() {
    AppendLog common = appended(AppendLog.empty(), A, 1, 2);
    AppendLog one = common.setCounters(A, 0, id(9), 100, id(1)).state();
    AppendLog other = appended(common, B, 3).remove(B, Set.of(id(3))).state();
    AppendLog both = one.join(other);

    assertThat(both.lastId()).isEqualTo(id(9));
    assertThat(both.maxDeletedId()).isEqualTo(id(3));
    assertThat(both.entriesAdded()).isEqualTo(101);
  }

  @Test
  void cappedLogWithAGroup_doesNotGrow() {
    AppendLog log = AppendLog.empty().createGroup(A, "g", null, 0).state();
    long early = 0;
    for (int ms = 1; ms <= 2_000; ms++) {
      ReplicaId writer = ms % 2 == 0 ? A : B;
      log = appended(log, writer, ms);
      log = LogGroupTest.group(log).markRead(writer, 1, ms).state();
      log = LogGroupTest.pend(log, writer, "c", ms);
      log = LogGroupTest.group(log).acknowledge(writer, Set.of(id(ms))).state();
      log = log.trim(writer, Math.max(0, log.size() - 10)).state();
      early = ms == 20 ? log.weight() : early;
    }

    assertThat(log.weight()).isEqualTo(early);
  }
}
