package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** What operations on large states cost, told by what they allocate: that is the same in every run. */
class CostTest {

  private static final ReplicaId A = new ReplicaId(1, 1, 1);
  private static final ReplicaId B = new ReplicaId(2, 1, 1);
  private static final int MANY = 5_000;

  @Test
  void askingAMapOfManyCountersWhatItIs_looksAtNoneOfThem() {
    ORMap counted = counters();
    ORMap next = counted
        .update(Value.of(7), GCounter.empty(), counter -> counter.add(A, 1))
        .state();
    assertThat(allocated(counted::isLive)).isLessThan(1_000);
    assertThat(allocated(() -> counted.equals(next))).isLessThan(1_000);
  }

  @Test
  void findingWhatChangedInAMapOfManyCounters_looksAtFewOfTheOthers() {
    ORMap before = counters();
    ORMap after = before
        .update(Value.of(7), GCounter.empty(), counter -> counter.add(A, 1))
        .state();
    assertThat(allocated(() -> {
          Set<Field> changed = new HashSet<>();
          after.forEachChanged(before, changed::add);
          return changed;
        }))
        .isLessThan(1_000);
  }

  @Test
  void operationsOnLargeSortedSetsHashesAndLists_touchFewElements() {
    ScoredSet growingSet = ScoredSet.empty();
    CountingMap growingMap = CountingMap.empty();
    ElementList growingList = ElementList.empty();
    for (int i = 0; i < 4 * MANY; i++) {
      growingSet = growingSet.put(A, 0, Value.of(i), i).state();
      growingMap = growingMap.increment(A, Value.of(i), Value.of(1)).state();
      growingList = growingList.pushLast(A, 0, Value.of(i)).state();
    }
    ScoredSet set = growingSet;
    CountingMap map = growingMap;
    ElementList list = growingList;
    Value key = Value.of(MANY);
    assertThat(set.rank(key)).isEqualTo(MANY);
    ScoredSet raised = set.increment(B, 0, key, 1e6).delta();
    assertThat(allocated(() -> set.join(raised).rank(key))).isLessThan(10_000);
    // This splits the full first pages of the score index.
    assertThat(allocated(() -> set.put(A, 0, key, -1).state().members().get(0))).isLessThan(20_000);
    assertThat(allocated(() -> map.remove(B, key).state().size())).isLessThan(10_000);
    // This splits a full page at each level.
    assertThat(allocated(
            () -> list.insert(B, 0, MANY, true, key).state().elements().get(MANY)))
        .isLessThan(20_000);
    assertThat(allocated(() -> list.remove(B, 0, 1).state().size())).isLessThan(10_000);
  }

  @Test
  void operationsOnALargeLogAndItsGroup_touchFewEntries() {
    AppendLog growing = AppendLog.empty().createGroup(A, "g", null, 0).state();
    for (int ms = 1; ms <= MANY; ms++) {
      growing = AppendLogTest.appended(growing, ms % 2 == 0 ? A : B, ms);
      growing = LogGroupTest.pend(growing, A, "consumer " + ms % 2, ms);
    }
    LogId middle = new LogId(MANY / 2, 0);
    AppendLog log = LogGroupTest.group(growing).moveTo(A, middle, 0).state();
    LogGroup group = LogGroupTest.group(log);
    assertThat(allocated(() -> log.append(A, LogId.MAX, Value.of(1)))).isLessThan(20_000);
    assertThat(allocated(() -> log.trim(A, 1))).isLessThan(20_000);
    assertThat(allocated(() -> log.entriesAfter(middle).get(0))).isLessThan(20_000);
    assertThat(allocated(group::owners)).isLessThan(20_000);
    assertThat(allocated(() -> group.markRead(A, 1, 0))).isLessThan(100_000);
  }

  private static ORMap counters() {
    ORMap map = ORMap.empty();
    for (int key = 0; key < MANY; key++) {
      map = map.update(Value.of(key), GCounter.empty(), counter -> counter.add(A, 1))
          .state();
    }
    return map;
  }

  @Test
  void differenceOfManyReplicas_costsAsMuchForEachAsThatOfFew() {
    Map<Dot, Value> live = new HashMap<>();
    for (int i = 0; i < MANY; i++) {
      live.put(dot(i), Value.of(i));
    }
    ORSet mine = ORSet.of(live, CausalContext.of(live.keySet()));
    Summary peer = mine.remove(Value.of(5)).state().summary(1);
    assertThat(allocated(() -> mine.difference(peer)) / MANY).isLessThan(2_000);
  }

  @Test
  void joiningAndCuttingAMapOfManyRuns_costsEachFieldItsOwnAlone() {
    Map<Field, EWFlag> flags = new HashMap<>();
    List<Dot> dots = new ArrayList<>();
    ORMap larger = ORMap.empty();
    for (int i = 0; i < MANY; i++) {
      Dot dot = new Dot(A, 2 * i + 1);
      dots.add(dot);
      flags.put(
          new Field(Value.of(i), CrdtType.EW_FLAG), EWFlag.of(List.of(dot), CausalContext.of(dot)));
      larger = larger
          .update(Value.of(-i - 1), ORSet.empty(), set -> set.add(B, Value.of(1)))
          .state();
      larger = larger
          .update(Value.of(-i - 1), ORSet.empty(), set -> set.add(B, Value.of(2)))
          .state();
    }
    ORMap map = ORMap.of(flags, CausalContext.of(dots));
    ORMap other = larger;
    assertThat(allocated(() -> other.join(map)) / MANY).isLessThan(20_000);
    assertThat(allocated(() -> map.chunks(1_000_000).next()) / MANY).isLessThan(20_000);
  }

  @Test
  void oneOfManyExpiringFields_costsOnlyItself() {
    ORMap map = ORMap.empty().asOf(0);
    for (int key = 0; key < MANY; key++) {
      map = counted(map, key, 1_000 + key, 0);
    }
    ORMap many = map;
    assertThat(allocated(() -> counted(many, 7, 2_000, 0).at(0))).isLessThan(60_000);
    long halfOverMs = 1_000 + MANY / 2;
    ORMap half = many.asOf(halfOverMs);
    assertThat(half.size()).isEqualTo(MANY / 2 - 1);
    assertThat(allocated(() -> half.at(halfOverMs + 1).isLive())).isLessThan(60_000);
    assertThat(
            allocated(() -> counted(half, 7, 90_000, halfOverMs).cleared(1_000).nextMs(0)))
        .isLessThan(60_000);
  }

  private static ORMap counted(ORMap map, int key, long endMs, long nowMs) {
    Field field = new Field(Value.of(key), CrdtType.PNCOUNTER);
    FieldChange change = map.change(field, A, nowMs, true);
    PNCounter counter = (PNCounter) change.value();
    return change.withDeadline(counter.add(change.replica(), 1).delta(), endMs).state();
  }

  private static Dot dot(int replica) {
    return new Dot(new ReplicaId(replica, 1, 1), 1);
  }

  private static long allocated(Supplier<?> work) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    Object first = work.get(); // loads classes
    long before = threads.getCurrentThreadAllocatedBytes();
    Object result = work.get();
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertThat(result).isEqualTo(first);
    return allocated;
  }
}
