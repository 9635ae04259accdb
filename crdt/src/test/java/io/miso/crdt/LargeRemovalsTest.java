package io.miso.crdt;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.page.PageLimits;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Removals of more elements than one step decodes. */
class LargeRemovalsTest {
  private static final ReplicaId A = new ReplicaId(1, 1, 1);
  private static final ReplicaId A_RESTARTED = new ReplicaId(1, 1, 2);
  private static final ReplicaId B = new ReplicaId(2, 1, 1);
  private static final int MANY = 3_000;

  /** The heap for the resets of about twenty members. */
  private static final long FEW_RESETS_BYTES = 4_000;

  @Test
  void trimOfAList_keepsAnElementWhoseReplacementIsStillOnItsWay() {
    ElementList behind = ElementList.empty();
    for (int i = 0; i < MANY; i++) {
      behind = behind.pushLast(A, i, Value.of(i)).state();
      if (i == MANY / 2) {
        behind = behind.pushFirst(A, i, Value.of("first")).state();
      }
    }
    ElementList replaced = behind.set(B, MANY, 0, Value.of("replaced")).state();

    Mutation<ElementList> trim = replaced.remove(B, 1, replaced.size());

    assertThat(trim.state().elements()).containsExactly(Value.of("replaced"));
    assertThat(behind.join(trim.delta()).elements()).containsExactly(Value.of("first"));
  }

  @Test
  void trimOfALog_hasFewRuns_andLeavesAPeerThatIsBehindItsCursorAndCount() {
    AppendLog behind = append(AppendLog.empty(), MANY / 2)
        .createGroup(A, "readers", new LogId(7, 0), 7)
        .state();
    behind = append(behind, 10);
    AppendLog later =
        requireNonNull(behind.group("readers")).moveTo(A, new LogId(9, 0), 9).state();
    later = append(later, MANY / 2);

    Mutation<AppendLog> trim = later.trim(B, MANY);
    AppendLog joined = behind.join(trim.delta());

    assertThat(later.join(trim.delta())).isEqualTo(trim.state());
    assertThat(trim.delta().context().rangeCount()).isLessThan(MANY / PageLimits.STEP_DOTS + 50);
    assertThat(joined.size()).isZero();
    assertThat(joined.entriesAdded()).isEqualTo(MANY + 10);
    assertThat(requireNonNull(joined.group("readers")).lastRead())
        .isEqualTo(requireNonNull(later.group("readers")).lastRead());
  }

  private static AppendLog append(AppendLog start, int count) {
    AppendLog log = start;
    for (int i = 0; i < count; i++) {
      log = log.append(A, new LogId(log.lastId().ms() + 1, 0), Value.of(i)).state();
    }
    return log;
  }

  @Test
  void purgeOfFields_keepsAFieldWhoseReplacementIsStillOnItsWay() {
    CountingMap behind = CountingMap.empty();
    for (int i = 0; i < MANY; i++) {
      behind = behind.put(A, i, Value.of(i), Value.of("old")).state();
      behind = i == 100 ? behind : behind.expire(A, 0, Value.of(i), 1_000).state();
    }
    CountingMap replaced = behind.put(B, MANY, Value.of(100), Value.of("new")).state();

    CountingMap purge = replaced.cleared(2_000).purgedSince(replaced);

    assertThat(behind.join(purge).storedKeys()).containsExactly(Value.of(100));
  }

  @Test
  void purgeOfManyFields_takesSteps() {
    CountingMap hash = CountingMap.empty();
    for (int i = 0; i < Cells.MAX_PURGED_KEYS + 5; i++) {
      hash = hash.put(A, i, Value.of(i), Value.of(i)).state();
      hash = hash.expire(A, 0, Value.of(i), 1_000).state();
    }
    long nowMs = 2_000 + Deadlines.RETENTION_MS;

    CountingMap first = hash.purged(nowMs, true);

    assertThat(hash.hasPurgeBacklog(nowMs)).isTrue();
    assertThat(first.storedKeys()).hasSize(5);
    assertThat(first.hasPurgeBacklog(nowMs)).isFalse();
    assertThat(first.purged(nowMs, true).storedKeys()).isEmpty();
  }

  @Test
  void changesOfAPurgedWriter_areOneRun() {
    AppendLog log = append(AppendLog.empty(), MANY);
    log = log.append(B, new LogId(MANY + 1, 0), Value.of("last")).state();

    Crdt<?> changes = PagedState.changes(log, log.without(Set.of(A)));

    assertThat(changes.context().ranges()).containsExactly(new DotRange(A, 1, 2 * MANY));
    assertThat(changes.entryCount()).isZero();
  }

  @Test
  void rangeOfASortedSet_isRemovedLikeEachOfItsMembers() {
    Random random = new Random(1);
    for (int kinds = 1; kinds <= 3; kinds++) {
      ScoredSet set = randomScores(random, kinds);
      int from = random.nextInt(100);
      int until = set.size() - random.nextInt(100);
      ScoredSet expected = set;
      for (ScoredSet.Scored each : set.members().subList(from, until)) {
        expected = expected.remove(A, each.member()).state();
      }

      Mutation<ScoredSet> removal = set.removeRange(A, from, until);

      assertThat(until - from).isGreaterThan(PageLimits.STEP_DOTS);
      assertThat(removal.state()).isEqualTo(expected).isEqualTo(set.join(removal.delta()));
      assertHasIndexesOf(expected, removal.state());
    }
  }

  @Test
  void joinThatRemovesSomeDotsOfManyKeys_keepsTheIndexes() {
    ScoredSet set = randomScores(new Random(2), 3);

    ScoredSet rest = set.join(set.deletionOf(Set.of(B)));

    assertHasIndexesOf(rest.rebuilt(rest.liveDots(), rest.context()), rest);
  }

  /** @param kinds 1 for assignments, 2 to add increments, and 3 to add another node's */
  private static ScoredSet randomScores(Random random, int kinds) {
    ScoredSet set = ScoredSet.empty();
    for (int step = 0; step < 2 * MANY; step++) {
      int number = random.nextInt(MANY);
      Value member = Value.of("m".repeat(number % 7 == 0 ? 70 : 1) + number);
      int kind = random.nextInt(kinds);
      set = (kind == 0
              ? set.put(A, step, member, random.nextInt(500))
              : set.increment(kind == 1 ? A : B, step, member, 1))
          .state();
    }
    return set;
  }

  private static void assertHasIndexesOf(ScoredSet expected, ScoredSet actual) {
    assertThat(actual.weight()).isEqualTo(expected.weight());
    assertThat(actual.digest()).isEqualTo(expected.digest());
    assertThat(actual.members()).isEqualTo(expected.members());
    assertThat(actual.storedKeys()).isEqualTo(expected.storedKeys());
    assertThat(Set.copyOf(actual.scan(0, MANY).elements()))
        .isEqualTo(Set.copyOf(expected.members()));
    assertThat(actual.store().resets().all())
        .isEqualTo(expected.store().resets().all());
  }

  @Test
  void deletionWhoseResetsDoNotFit_isRefused_andWorksAfterARemovalInParts() {
    ScoredSet board = increments(ScoredSet.empty(), B, 0, 100);
    ScoredSet concurrent = increments(board, B, 0, 100);

    assertThatThrownBy(() -> clear(board, A))
        .isInstanceOf(TooLargeException.class)
        .hasMessageContaining("Remove its elements in parts");
    ScoredSet few = board.removeRange(A, 0, 95).state();
    Mutation<ScoredSet> deletion = clear(few, A);

    assertThat(deletion.state().isLive()).isFalse();
    assertThat(deletion.delta().entryCount()).as("only the new resets").isEqualTo(5);
    assertThat(few.join(deletion.delta())).isEqualTo(deletion.state());
    assertThat(deletion.state().join(concurrent).members())
        .hasSize(100)
        .allMatch(each -> each.score() == 1);
  }

  @Test
  void deletion_needsNoRoomForTheRunsOfItsOwnNode() {
    ScoredSet board = increments(increments(ScoredSet.empty(), A, 0, 100), B, 95, 100);
    ScoredSet concurrent = increments(board, B, 95, 100);

    ScoredSet deleted = clear(board, A_RESTARTED).state();

    assertThat(deleted.entryCount()).isEqualTo(5);
    assertThat(deleted.join(concurrent).members().stream()
            .map(ScoredSet.Scored::score)
            .toList())
        .isEqualTo(List.of(1.0, 1.0, 1.0, 1.0, 1.0));
  }

  private static Mutation<ScoredSet> clear(ScoredSet set, ReplicaId replica) {
    return set.edit(replica).replaceAll(null, FEW_RESETS_BYTES);
  }

  private static ScoredSet increments(ScoredSet start, ReplicaId replica, int from, int until) {
    ScoredSet set = start;
    for (int i = from; i < until; i++) {
      set = set.increment(replica, i, Value.of("member-" + i), 1).state();
    }
    return set;
  }
}
