package io.miso.crdt;

import static io.miso.crdt.AppendLogTest.appended;
import static io.miso.crdt.AppendLogTest.id;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LogGroupTest {
  private static final ReplicaId A = new ReplicaId(1, 1, 1);
  private static final ReplicaId B = new ReplicaId(2, 2, 1);
  private static final List<ReplicaId> REPLICAS = List.of(A, B, new ReplicaId(2, 2, 2));
  private static final AppendLog CREATED =
      AppendLog.empty().createGroup(A, "g", null, 0).state();

  static LogGroup group(AppendLog log) {
    return Objects.requireNonNull(log.group("g"));
  }

  static AppendLog pend(AppendLog log, ReplicaId replica, String consumer, long ms) {
    return group(log)
        .putPending(replica, 0, List.of(new LogGroup.Pending(id(ms), consumer, 0, 1)))
        .state();
  }

  private static AppendLog read(AppendLog log, ReplicaId replica, int count) {
    return group(log).markRead(replica, count, LogGroup.UNKNOWN).state();
  }

  private static List<Long> unread(AppendLog log) {
    List<AppendLog.Entry> entries = group(log).unread(Integer.MAX_VALUE);
    assertThat(group(log).unreadCount()).isEqualTo(entries.size());
    return entries.stream().map(entry -> entry.id().ms()).toList();
  }

  @Test
  void entriesThatArriveLate_areUnread() {
    AppendLog both = read(appended(CREATED, A, 5, 6, 9), A, 2).join(appended(CREATED, B, 1, 2, 7));

    assertThat(unread(both)).containsExactly(1L, 2L, 7L, 9L);
    assertThat(unread(read(both, A, 1))).containsExactly(2L, 7L, 9L);
    assertThat(group(read(both, A, 1)).lastRead()).isEqualTo(id(6));
  }

  @Test
  void copiedEntriesWithEqualIds_areReadOneByOne() {
    AppendLog copy = appended(CREATED, A, 5);
    copy = appended(copy.appendCopy(A, copy.entries().get(0)).state(), A, 6);

    assertThat(unread(read(copy, A, 1))).containsExactly(5L, 6L);
    assertThat(unread(read(read(copy, A, 1), A, 1))).containsExactly(6L);
  }

  private static AppendLog copy(AppendLog log) {
    AppendLog copy = AppendLog.empty();
    for (AppendLog.Entry entry : log.entries()) {
      copy = copy.appendCopy(A, entry).state();
    }
    copy = copy.createGroup(A, "g", group(log).lastRead(), LogGroup.UNKNOWN).state();
    return group(copy).markUnread(A, group(log).lateRuns(Integer.MAX_VALUE)).state();
  }

  @Test
  void lateEntries_formRuns_andStayUnreadInACopy() {
    AppendLog both = read(appended(CREATED, A, 5, 8, 9), A, 2).join(appended(CREATED, B, 1, 2, 7));
    LogRun first = new LogRun(id(1), 0, id(2), 0);

    assertThat(group(both).lateRuns(9)).containsExactly(first, new LogRun(id(7), 0, id(7), 0));
    assertThat(group(both).lateRuns(1)).containsExactly(first);
    assertThat(unread(copy(both))).containsExactly(1L, 2L, 7L, 9L);
    assertThat(unread(appended(read(copy(both), A, 2), A, 10))).containsExactly(7L, 9L, 10L);
    assertThat(group(read(copy(both), A, 3)).lateRuns(9)).isEmpty();
  }

  @Test
  void copy_deliversExactlyTheUnreadEntries_evenWithEqualAndDeletedIds() {
    String name = "copy_deliversExactlyTheUnreadEntries_evenWithEqualAndDeletedIds";
    Cases.forAll(getClass(), name, random -> {
      AppendLog all = CREATED;
      int payload = 0;
      for (ReplicaId replica : REPLICAS) {
        AppendLog own = CREATED;
        for (int ms = 1 + random.nextInt(3); ms < 12; ms += 1 + random.nextInt(3)) {
          own = own.append(replica, id(ms), Value.of(payload++)).state();
        }
        all = all.join(read(own, replica, random.nextInt(8)));
      }
      all = all.remove(A, Set.of(id(1 + random.nextInt(11)))).state();
      List<AppendLog.Entry> delivered = new ArrayList<>();

      for (AppendLog log = copy(copy(all)); !unread(log).isEmpty(); log = read(log, A, 2)) {
        delivered.addAll(group(log).unread(2));
      }

      assertThat(delivered)
          .containsExactlyInAnyOrderElementsOf(group(all).unread(Integer.MAX_VALUE));
    });
  }

  @Test
  void movedGroup_readsExactlyTheEntriesAboveItsId() {
    AppendLog log = CREATED;
    for (int ms = 1; ms <= 40; ms++) {
      log = pend(appended(log, ms % 3 == 0 ? A : B, ms), B, "c", ms);
    }
    for (int ms = 0; ms <= 41; ms++) {
      assertThat(unread(group(log).moveTo(A, id(ms), 0).state()))
          .isEqualTo(LongStream.rangeClosed(ms + 1L, 40).boxed().toList());
    }
  }

  @Test
  void move_winsOverAConcurrentRead() {
    AppendLog common = read(appended(CREATED, A, 1, 2, 3), A, 1);

    assertThat(unread(group(common).moveTo(A, LogId.MIN, 0).state().join(read(common, B, 2))))
        .containsExactly(1L, 2L, 3L);
  }

  @Test
  void concurrentCreations_becomeOneGroup() {
    AppendLog other = AppendLog.empty().createGroup(B, "g", null, 0).state();
    AppendLog both =
        read(appended(CREATED, A, 1, 3), A, 1).join(read(appended(other, B, 2, 4), B, 1));

    assertThat(both.groups()).hasSize(1);
    assertThat(unread(both)).containsExactly(3L, 4L);
  }

  @Test
  void removal_winsOverConcurrentUse_whoseCellsLaterAppendsCollect() {
    AppendLog common = appended(CREATED, A, 1);
    AppendLog removed = group(common).remove(A).state();
    AppendLog both = removed.join(pend(read(common, B, 1), B, "c", 1));
    long[] later = LongStream.range(2, 20).toArray();

    assertThat(both.groups()).isEmpty();
    assertThat(appended(both, A, later).liveDots())
        .hasSameSizeAs(appended(removed, A, later).liveDots());
    assertThat(group(both.createGroup(A, "g", null, 0).state()).pending()).isEmpty();
  }

  @Test
  void newGroup_doesNotInheritTheProgressOfARemovedOne() {
    AppendLog common = appended(CREATED, A, 1);
    AppendLog again =
        group(common).remove(A).state().createGroup(A, "g", LogId.MIN, 0).state();

    assertThat(unread(again.join(read(common, B, 1)))).containsExactly(1L);
  }

  @Test
  void removalOfTheOnlyGroup_keepsTheLog() {
    assertThat(group(CREATED).remove(A).state().isLive()).isTrue();
  }

  @Test
  void concurrentClaims_leaveOneOwner_andSurviveAnAcknowledgement() {
    AppendLog common = pend(appended(CREATED, A, 1), A, "first", 1);
    AppendLog claimed = pend(common, B, "third", 1);
    LogGroup both = group(pend(common, A, "second", 1).join(claimed));
    AppendLog acknowledged = group(common).acknowledge(A, Set.of(id(1))).state();

    assertThat(both.owners()).containsExactly("third");
    assertThat(both.pendingOf("third", LogId.MIN, LogId.MAX)).isEqualTo(both.pending());
    assertThat(group(acknowledged.join(claimed)).owners()).containsExactly("third");
    assertThat(group(acknowledged.join(common)).pending()).isEmpty();
  }

  @Test
  void withDeltasInAnyOrder_anEntryIsUnreadUntilSomeReplicaHasReadIt() {
    String name = "withDeltasInAnyOrder_anEntryIsUnreadUntilSomeReplicaHasReadIt";
    Cases.forAll(getClass(), name, random -> {
      List<AppendLog> states = new ArrayList<>(List.of(CREATED, CREATED, CREATED));
      List<AppendLog> deltas = new ArrayList<>(List.of(CREATED));
      Set<AppendLog.Entry> read = new HashSet<>();
      for (int step = 0; step < 60; step++) {
        int node = random.nextInt(REPLICAS.size());
        ReplicaId replica = REPLICAS.get(node);
        AppendLog log = states.get(node).join(deltas.get(random.nextInt(deltas.size())));
        int count = random.nextInt(3);
        read.addAll(group(log).unread(count));
        LogId next = Objects.requireNonNull(log.nextId(replica, random.nextInt(50), false));
        Mutation<AppendLog> mutation = count == 0
            ? log.append(replica, next, Value.of(step))
            : group(log).markRead(replica, count, 0);
        states.set(node, mutation.state());
        deltas.add(mutation.delta());
      }
      AppendLog all = deltas.stream().reduce(CREATED, AppendLog::join);

      assertThat(group(all).unread(Integer.MAX_VALUE))
          .containsExactlyInAnyOrderElementsOf(
              all.entries().stream().filter(entry -> !read.contains(entry)).toList());
    });
  }
}
