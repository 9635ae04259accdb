package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The numbers, indexes and resets of the types whose values are registers and counters at once. */
class CountingTest {

  private static final ReplicaId A = new ReplicaId(1, 1, 1);
  private static final ReplicaId B = new ReplicaId(2, 1, 1);
  private static final Value ONE = Value.of(1);

  @Test
  void assignmentOfText_winsOverConcurrentIncrements_unlessItIsANumber() {
    CountingRegister counted = CountingRegister.empty().increment(A, ONE).state();
    assertThat(assigned("text").join(counted).value()).isEqualTo(Value.of("text"));
    assertThat(assigned("1e999999999").join(counted).value()).isEqualTo(Value.of("1e999999999"));
    assertThat(assigned("41").join(counted).value()).isEqualTo(Value.of(42));
    assertThat(assigned("0.10").join(counted).value()).isEqualTo(Value.of("1.1"));
  }

  private static CountingRegister assigned(String text) {
    return CountingRegister.empty().assign(B, 1, Value.of(text)).state();
  }

  @Test
  void sumBeyond64Bits_isExact() {
    Value max = Value.of(Long.MAX_VALUE);
    CountingRegister both = CountingRegister.empty()
        .increment(A, max)
        .state()
        .join(CountingRegister.empty().increment(B, max).state());
    assertThat(both.value()).isEqualTo(Value.of("18446744073709551614"));
    assertThat(both.increment(A, Value.of(-Long.MAX_VALUE)).state().value()).isEqualTo(max);
  }

  @Test
  void incrementThatIsNoNumber_isRefused_alsoWhenDecoding() {
    assertThatThrownBy(() -> CountingRegister.empty().increment(A, Value.of("x")))
        .isInstanceOf(IllegalArgumentException.class);
    Dot dot = new Dot(A, 1);
    Cell cell = new Cell(Cell.Kind.CONTRIBUTION, ONE, 1, Value.of("x"), null);
    assertThatThrownBy(() -> ScoredSet.empty().rebuilt(Map.of(dot, cell), CausalContext.of(dot)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void sortedSetOnOneReplica_actsLikeAMapOfDoubles() {
    Cases.forAll(getClass(), "sortedSetOnOneReplica_actsLikeAMapOfDoubles", random -> {
      ScoredSet set = ScoredSet.empty();
      Map<Value, Double> model = new HashMap<>();
      for (int step = 0; step < 80; step++) {
        Value member = Value.of("m" + random.nextInt(30));
        double number = (random.nextInt(41) - 20) * (random.nextInt(9) == 0 ? 1e18 : 0.1);
        int choice = random.nextInt(4);
        if (choice == 0) {
          set = set.remove(A, member).state();
          model.remove(member);
        } else if (choice == 1) {
          set = set.put(A, 0, member, number).state();
          model.put(member, number);
        } else {
          set = set.increment(A, 0, member, number).state();
          model.merge(member, number, Double::sum);
        }
        List<ScoredSet.Scored> expected = new ArrayList<>();
        model.forEach((each, score) -> expected.add(new ScoredSet.Scored(each, score)));
        expected.sort(Comparator.comparingDouble(ScoredSet.Scored::score)
            .thenComparing(ScoredSet.Scored::member));
        assertThat(set.members()).isEqualTo(expected);
        assertThat(set.rank(member))
            .isEqualTo(expected.stream().map(ScoredSet.Scored::member).toList().indexOf(member));
      }
    });
  }

  @Test
  void membersWithEqualScores_areOrderedByTheirBytes() {
    List<Value> ordered = List.of(
        Value.of("a"),
        Value.of(new byte[] {'a', -1}),
        Value.of("b"),
        Value.of("\uFF21"),
        Value.of("\uD83D\uDE00"),
        Value.of(new byte[] {-1}));
    ScoredSet set = ScoredSet.empty();
    for (Value member : ordered) {
      set = set.put(A, 0, member, 0).state();
    }
    assertThat(set.members()).map(ScoredSet.Scored::member).isEqualTo(ordered);
  }

  @Test
  void scanAndSampling_seeEachVisibleKeyOnce() {
    CountingMap map = CountingMap.empty();
    for (int key = 0; key < 300; key++) {
      map = map.increment(A, Value.of(key), ONE).state();
      map = key % 3 == 0 ? map.remove(B, Value.of(key)).state() : map;
    }
    List<CountingMap.Entry> scanned = new ArrayList<>();
    long cursor = 0;
    do {
      ScanPage<CountingMap.Entry> page = map.scan(cursor, 7);
      scanned.addAll(page.elements());
      cursor = page.next();
    } while (cursor != 0);
    assertThat(scanned).hasSize(200).containsExactlyInAnyOrderElementsOf(map.entries());
    for (int index = 0; index < scanned.size(); index++) {
      assertThat(map.entryAt(index)).isEqualTo(scanned.get(index));
    }
  }

  @Test
  void keysThatOneReplicaCountsAndAnotherRemoves_leaveFewResets() {
    CountingMap map = CountingMap.empty();
    for (int round = 0; round < 50; round++) {
      for (int key = 0; key < 40; key++) {
        map = map.increment(A, Value.of(round + "/" + key), ONE).state();
      }
      map = map.clear(B).state();
    }
    assertThat(map.isLive()).isFalse();
    assertThat(map.liveDots()).hasSize(40);
  }

  @Test
  void removingOwnIncrements_leavesNothing() {
    CountingMap map = CountingMap.empty().increment(A, ONE, ONE).state();
    assertThat(map.remove(A, ONE).state().liveDots()).isEmpty();
  }

  @Test
  void writerOfAReset_doesNotKeepTheValueFromExpiring() {
    TimedReplica counted = TimedReplica.of(0, CrdtType.COUNTING_REGISTER, false)
        .change(1, (value, id) -> ((CountingRegister) value).increment(id, ONE), 100);
    CountingRegister cleared = ((CountingRegister) counted.state()).clear(B).delta();
    Crdt<?> merged = counted
        .change(2, (value, id) -> ((CountingRegister) value).increment(id, ONE))
        .join(cleared)
        .at(3);
    assertThat(((CountingRegister) merged).value()).isEqualTo(ONE);
    assertThat(merged.endMs()).isEqualTo(100);
  }
}
