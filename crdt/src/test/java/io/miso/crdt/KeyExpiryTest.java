package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The expiry times of single keys in a {@link CountingMap}. */
class KeyExpiryTest {

  private static final ReplicaId A = new ReplicaId(1, 1, 1);
  private static final ReplicaId B = new ReplicaId(2, 1, 1);
  private static final Value KEY = Value.of("key");
  private static final Value ONE = Value.of(1);
  private static final CountingMap ASSIGNED =
      CountingMap.empty().put(A, 1, KEY, Value.of(10)).state();

  private static CountingMap expiring(CountingMap map, ReplicaId replica, long timeMs) {
    return map.expire(replica, 2, KEY, timeMs).state();
  }

  private static long clock(long timeMs) {
    return timeMs << Cell.LOGICAL_BITS;
  }

  @Test
  void key_disappearsAtItsTime_andReturnsIfTheClockGoesBack() {
    CountingMap map = expiring(ASSIGNED, A, 100);
    assertThat(map.at(99).get(KEY)).isEqualTo(Value.of(10));
    assertThat(map.nextMs(99)).isEqualTo(100);
    assertThat(map.at(100).isLive()).isFalse();
    assertThat(map.at(100).hasExpired(KEY)).isTrue();
    assertThat(map.at(100)).isEqualTo(map);
    assertThat(map.at(100).at(99).expiryMs(KEY)).isEqualTo(100);
  }

  @Test
  void ofConcurrentTimes_theLatestWins_evenAfterTheOtherHasPassed() {
    CountingMap expired = expiring(ASSIGNED, A, 100).at(150);
    assertThat(expired.join(expiring(ASSIGNED, B, 200)).at(150).expiryMs(KEY)).isEqualTo(200);
    assertThat(expired.join(expiring(ASSIGNED, B, Deadlines.NEVER)).at(999).size())
        .isOne();
  }

  @Test
  void concurrentAssignment_doesNotGetTheTime() {
    CountingMap both =
        expiring(ASSIGNED, A, 100).join(ASSIGNED.put(B, 1, KEY, ONE).state());
    assertThat(both.at(50).expiryMs(KEY)).isEqualTo(Deadlines.NEVER);
    assertThat(both.at(150).get(KEY)).isEqualTo(ONE);
  }

  @Test
  void concurrentRemoval_wins_andTheNextValueHasNoTime() {
    CountingMap both =
        expiring(ASSIGNED, A, 100).join(ASSIGNED.remove(B, KEY).state()).at(50);
    assertThat(both.isLive()).isFalse();
    assertThat(both.increment(B, 50, KEY, ONE).state().at(150).get(KEY)).isEqualTo(ONE);
  }

  @Test
  void incrementOfANodeThatLacksTheTime_expires_onlyIfItWasMadeBefore() {
    CountingMap map = expiring(ASSIGNED, A, 100);
    CountingMap early = map.join(ASSIGNED.increment(B, 99, KEY, ONE).state());
    assertThat(early.at(99).get(KEY)).isEqualTo(Value.of(11));
    assertThat(early.at(100).get(KEY)).isNull();
    CountingMap late = map.join(ASSIGNED.increment(B, 100, KEY, ONE).state()).at(100);
    assertThat(late.get(KEY)).isEqualTo(ONE);
    assertThat(late.expiryMs(KEY)).isEqualTo(Deadlines.NEVER);
    assertThat(late.increment(A, 101, KEY, ONE).state().at(101).get(KEY)).isEqualTo(Value.of(2));
  }

  @Test
  void observedIncrement_expires_althoughItsClockIsAhead() {
    assertThat(expiring(ASSIGNED.increment(B, 500, KEY, ONE).state(), A, 100)
            .at(100)
            .size())
        .isZero();
  }

  @Test
  void expiredIncrements_stayHidden_ifANodeThatDroppedThemWritesTheKey() {
    CountingMap old =
        expiring(CountingMap.empty().increment(A, 1, KEY, Value.of(5)).state(), A, 100);
    CountingMap assigned =
        old.join(CountingMap.empty().put(B, clock(200), KEY, ONE).state());
    assertThat(read(assigned.at(200))).isEqualTo(Map.of(KEY, new Expected(1, Deadlines.NEVER)));
    assertThat(assigned.cleared(200).liveDots()).hasSize(1);
    assertThat(assigned.at(201).increment(A, 201, KEY, ONE).state().get(KEY))
        .isEqualTo(Value.of(2));

    CountingMap again = CountingMap.empty().increment(B, 200, KEY, ONE).state();
    CountingMap counted = old.join(again.expire(B, 200, KEY, 300).state()).at(200);
    assertThat(read(counted)).isEqualTo(Map.of(KEY, new Expected(1, 300)));
    assertThat(read(
            counted.increment(A, 201, KEY, ONE).state().expire(A, 201, KEY, 400).state()))
        .isEqualTo(Map.of(KEY, new Expected(2, 400)));
    assertThat(counted.cleared(300).liveDots()).isEmpty();
  }

  @Test
  void lateRenewal_keepsTheIncrementsThatItsNodeHad() {
    CountingMap counted = CountingMap.empty().increment(A, 1, KEY, Value.of(5)).state();
    CountingMap both =
        expiring(counted, A, 100).join(counted.expire(B, 200, KEY, 300).state());
    assertThat(read(both.at(200))).isEqualTo(Map.of(KEY, new Expected(5, 300)));
  }

  @Test
  void assignmentThatLost_isPurgedWithItsTime() {
    CountingMap winner = CountingMap.empty().put(B, 2, KEY, ONE).state();
    CountingMap purged = expiring(ASSIGNED, A, 100).join(winner).cleared(100);
    assertThat(purged.join(winner.remove(B, KEY).delta()).at(200).size()).isZero();
  }

  @Test
  void purge_waitsForTheRetentionAndForThePeers() {
    CountingMap map = expiring(ASSIGNED, A, 100);
    long dueMs = 100 + Deadlines.RETENTION_MS;
    assertThat(map.purgeDueMs(true)).isEqualTo(dueMs);
    assertThat(map.purged(dueMs - 1, true)).isEqualTo(map);
    assertThat(map.purged(dueMs, false)).isEqualTo(map);
    assertThat(map.purged(dueMs, true).liveDots()).isEmpty();
    assertThat(map.purged(dueMs, true).expires()).isFalse();
  }

  @Test
  void keysThatComeAndGo_stayBounded_withoutAPurge() {
    CountingMap map = CountingMap.empty();
    int stepMs = 100;
    for (long nowMs = 1; nowMs < 15_000L * stepMs; nowMs += stepMs) {
      Value key = Value.of(nowMs);
      map = map.at(nowMs)
          .put(A, clock(nowMs), key, ONE)
          .state()
          .expire(A, nowMs, key, nowMs + 1)
          .state();
    }
    assertThat(map.liveDots().size() / 2L)
        .isLessThan(CellEdit.MAX_EXPIRED_KEYS + CellEdit.MIN_RETENTION_MS / stepMs + 5);
  }

  @Test
  void stateWithoutTheTimes_doesNotRemoveThem() {
    CountingMap map = expiring(ASSIGNED, A, 100);
    assertThat(map.withoutKeyExpiries()).isEqualTo(ASSIGNED);
    assertThat(map.join(map.withoutKeyExpiries())).isEqualTo(map);
  }

  @Test
  void otherType_refusesAnExpiryCell() {
    CountingMap map = expiring(ASSIGNED, A, 100);
    assertThatThrownBy(() -> ScoredSet.empty().rebuilt(map.liveDots(), map.context()))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private record Expected(long value, long expiryMs) {}

  /** Each step runs on another replica, and all of them are in sync. */
  @Test
  void connectedReplicas_actLikeOneMapWithTtls() {
    Cases.forAll(getClass(), "connectedReplicas_actLikeOneMapWithTtls", random -> {
      CountingMap map = CountingMap.empty();
      Map<Value, Expected> model = new HashMap<>();
      for (long nowMs = 1; nowMs < 80; nowMs++) {
        Value key = Value.of(random.nextInt(3));
        int choice = random.nextInt(6);
        long timeMs = random.nextInt(5) == 0 ? Deadlines.NEVER : nowMs + 1 + random.nextInt(9);
        Mutation<CountingMap> step =
            mutate(map.at(nowMs), random.nextBoolean() ? A : B, nowMs, key, choice, timeMs);
        assertThat(map.join(step.delta())).isEqualTo(step.state());
        map = step.state().at(nowMs + 1);
        Expected old = model.getOrDefault(key, new Expected(0, Deadlines.NEVER));
        switch (choice) {
          case 0 -> model.put(key, new Expected(nowMs, Deadlines.NEVER));
          case 1 -> model.put(key, new Expected(nowMs, old.expiryMs()));
          case 2 -> model.remove(key);
          case 3 -> model.put(key, new Expected(old.value() + 1, old.expiryMs()));
          default -> model.replace(key, new Expected(old.value(), timeMs));
        }
        long thenMs = nowMs + 1;
        model.values().removeIf(each -> each.expiryMs() <= thenMs);
        assertThat(read(map)).isEqualTo(model);
      }
    });
  }

  @Test
  void replicasThatJoinDeltasInAnyOrder_showTheSame_alsoAfterDecodingAndPurging() {
    Cases.forAll(
        getClass(),
        "replicasThatJoinDeltasInAnyOrder_showTheSame_alsoAfterDecodingAndPurging",
        random -> {
          List<CountingMap> deltas = randomDeltas(random);
          CountingMap inOrder = deltas.stream().reduce(CountingMap.empty(), CountingMap::join);
          Collections.shuffle(deltas, random);
          CountingMap shuffled = CountingMap.empty();
          for (CountingMap delta : deltas) {
            shuffled = shuffled.join(delta).at(random.nextInt(70));
          }
          for (long timeMs = 60; timeMs < 75; timeMs += 3) {
            Map<Value, Expected> shown = read(inOrder.at(timeMs));
            assertThat(read(shuffled.at(timeMs))).isEqualTo(shown);
            CountingMap decoded = inOrder.rebuilt(inOrder.liveDots(), inOrder.context());
            assertThat(read(decoded.at(timeMs))).isEqualTo(shown);
            assertThat(read(shuffled.cleared(timeMs - 1).at(timeMs))).isEqualTo(shown);
          }
        });
  }

  private static List<CountingMap> randomDeltas(Random random) {
    CountingMap[] states = {CountingMap.empty(), CountingMap.empty(), CountingMap.empty()};
    List<CountingMap> deltas = new ArrayList<>();
    for (long nowMs = 1; nowMs < 60; nowMs++) {
      int node = random.nextInt(states.length);
      if (!deltas.isEmpty() && random.nextBoolean()) {
        states[node] = states[node].join(
            random.nextBoolean()
                ? states[random.nextInt(states.length)]
                : deltas.get(random.nextInt(deltas.size())));
      }
      Mutation<CountingMap> step = mutate(
          states[node].at(nowMs),
          new ReplicaId(node + 1, 1, 1),
          nowMs,
          Value.of(random.nextInt(2)),
          random.nextInt(6),
          nowMs + 1 + random.nextInt(15));
      states[node] = step.state();
      deltas.add(step.delta());
    }
    return deltas;
  }

  private static Mutation<CountingMap> mutate(
      CountingMap map, ReplicaId replica, long nowMs, Value key, int choice, long timeMs) {
    return switch (choice) {
      case 0 -> map.put(replica, clock(nowMs), key, Value.of(nowMs));
      case 1 -> map.putKeepingExpiry(replica, clock(nowMs), nowMs, key, Value.of(nowMs));
      case 2 -> map.remove(replica, key);
      case 3 -> map.increment(replica, nowMs, key, ONE);
      default -> map.expire(replica, nowMs, key, timeMs);
    };
  }

  private static Map<Value, Expected> read(CountingMap map) {
    Map<Value, Expected> shown = new HashMap<>();
    for (CountingMap.Entry entry : map.entries()) {
      assertThat(map.get(entry.key())).isEqualTo(entry.value());
      shown.put(
          entry.key(),
          new Expected(((Value.Whole) entry.value()).value(), map.expiryMs(entry.key())));
    }
    assertThat(shown).hasSize(map.size());
    assertThat(map.isLive()).isEqualTo(!shown.isEmpty());
    return shown;
  }
}
