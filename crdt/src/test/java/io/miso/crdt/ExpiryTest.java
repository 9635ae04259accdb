package io.miso.crdt;

import static io.miso.crdt.Deadlines.NEVER;
import static io.miso.crdt.Deadlines.RETENTION_MS;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.TimedReplica.Edit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Examples of expiry, for a CRDT and for a map field, including what the specification leaves to retention and purging. */
class ExpiryTest {
  private static final long LATER = 100 + 2 * RETENTION_MS;
  private static final Field MILK = new Field(Value.of("milk"), CrdtType.PNCOUNTER);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writeAfterAnUnknownDeadline_survivesAlone_evenAfterAPurge(boolean inMap) {
    TimedReplica writer = counter(0, inMap).change(1, add(5));
    TimedReplica setter = counter(1, inMap).join(writer).expireAt(2, 100);
    writer = writer.change(100, add(2));

    TimedReplica merged = setter.purged(LATER, false).join(writer);

    assertThat(value(merged, LATER)).isEqualTo(2);
    assertThat(value(merged.purged(LATER, true), LATER)).isEqualTo(2);
    assertThat(merged.at(LATER).endMs()).isEqualTo(NEVER);
    assertThat(value(merged.expireAt(LATER, LATER + 10), LATER)).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void expiredWritesOfALateWriter_awaitARenewal_untilThePeersAreInSync(boolean inMap) {
    TimedReplica writer = counter(0, inMap).change(1, add(5), 2 * LATER);
    TimedReplica setter = counter(1, inMap).join(writer).expireAt(2, 100);
    TimedReplica renewed = counter(2, inMap).join(setter).expireAt(50, 2 * LATER);
    TimedReplica merged = setter.join(writer.change(101, add(2)));

    assertThat(value(merged, LATER)).isEqualTo(2);
    assertThat(merged.state().purgeDueMs(false)).isGreaterThan(LATER);
    assertThat(value(merged.purged(LATER, false).join(renewed), LATER)).isEqualTo(7);
    assertThat(value(merged.purged(LATER, true).join(renewed), LATER)).isEqualTo(2);
  }

  @Test
  void purgeOfALateWriter_hasADelta() {
    TimedReplica writer = counter(0, false).change(1, add(5));
    TimedReplica setter = counter(1, false).join(writer).expireAt(2, 100);
    writer = writer.change(101, add(2));
    Crdt<?> merged = setter.join(writer).state();

    Crdt<?> delta = PurgedParts.of(merged, merged.purged(LATER, true), LATER);

    assertThat(value(writer.join(delta), LATER)).isEqualTo(2);
    assertThat(PurgedParts.of(merged, merged.purged(LATER, false), LATER).isEmpty())
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void join_hasAnExpiryConflict_ifItRevivesOrHidesWrites(boolean inMap) {
    TimedReplica expired = counter(0, inMap).change(1, add(5), 100);
    TimedReplica longer = counter(1, inMap).change(2, add(2), LATER);
    TimedReplica endless = counter(1, inMap).change(2, add(2));

    assertThat(conflicts(expired, longer, 5_000)).isTrue();
    assertThat(conflicts(longer, expired, 5_000)).isTrue();
    assertThat(conflicts(expired, endless, 5_000)).isTrue();
    assertThat(conflicts(endless, expired, 5_000)).isTrue();
    assertThat(conflicts(endless.change(101, add(1)), expired, 5_000))
        .as("a late write")
        .isTrue();
    assertThat(conflicts(expired, longer, 500)).as("just expired").isFalse();
    TimedReplica renewed = counter(1, inMap).join(expired).expireAt(50, LATER);
    assertThat(conflicts(expired, renewed, 5_000)).as("a whole state").isFalse();
    TimedReplica reused = counter(1, inMap).join(expired).change(4_000, add(1), LATER);
    assertThat(conflicts(expired, reused, 5_000)).as("a later use").isFalse();
  }

  @Test
  void renewalThatFollowsAPurge_hasAnExpiryConflict_onANodeThatStillHasTheWrites() {
    TimedReplica offline = counter(0, false).change(1, add(5));
    TimedReplica purged = counter(1, false).join(offline).expireAt(2, 100).purged(LATER, false);
    TimedReplica renewed = purged.join(counter(2, false).change(3, add(2), 2 * LATER));

    assertThat(value(renewed, LATER)).isEqualTo(2);
    assertThat(value(offline.join(renewed), LATER)).isEqualTo(7);
    assertThat(conflicts(offline, renewed, LATER)).isTrue();
  }

  @Test
  void fieldOfAnExpiredMap_masksNoExpiryConflict() {
    TimedChange<ORMap> change = TimedChange.of(
        (ORMap) counter(0, true).change(1, add(1), LATER).state(), TimedChange.Context.at(2));
    change.expireAt(counter(0, true).id(), 10);
    TimedReplica reused = counter(1, true).change(30, add(5), 100).join(change.state());

    assertThat(value(reused, 5_000)).isZero();
    assertThat(conflicts(reused, counter(2, true).change(20, add(2), LATER), 5_000))
        .isTrue();
  }

  @Test
  void conflictInAField_hasOnlyThatField_whichStillExpiresWithItsMap() {
    ORMap expired = (ORMap) counter(0, true).change(1, add(5), 100).state();
    TimedReplica writer = counter(1, true).change(2, add(2), LATER);
    ORMap longer = (ORMap) writer.state();
    ORMap own = longer
        .update(Value.of("tea"), PNCounter.empty(), tea -> tea.add(writer.id(), 1))
        .state();
    ORMap joined = own.join(expired);

    ExpiryConflict conflict = requireNonNull(ExpiryConflict.find(own, expired, joined, 5_000));

    ORMap part = (ORMap) conflict.state();
    assertThat(conflict.isWhole()).isFalse();
    assertThat(part.heldFields()).isEqualTo(longer.heldFields());
    assertThat(joined.join(part)).isEqualTo(joined);
    assertThat(value(counter(2, true).join(part), 5_000)).isEqualTo(7);
    assertThat(part.without(joined.replicas()).isEmpty()).isTrue();
    assertThat(part.replicas()).isEqualTo(joined.replicas());
  }

  private static boolean conflicts(TimedReplica own, TimedReplica other, long nowMs) {
    return ExpiryConflict.find(own.state(), other.state(), own.join(other).state(), nowMs) != null;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writeBeforeAnUnknownDeadline_expires_evenAfterAPurge(boolean inMap) {
    TimedReplica setter = counter(0, inMap).change(1, add(5));
    TimedReplica writer = counter(1, inMap).join(setter).change(99, add(2));
    setter = setter.expireAt(2, 100);

    assertThat(setter.join(writer).at(99).endMs()).isEqualTo(100);
    assertThat(value(setter.purged(LATER, false).join(writer), LATER)).isZero();
    assertThat(value(writer.join(setter).change(101, add(1)), 101)).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void renewalOnADisconnectedNode_restoresPurgedWrites(boolean inMap, boolean ttlFromTheStart) {
    TimedReplica here = ttlFromTheStart
        ? counter(0, inMap).change(1, add(5), 100)
        : counter(0, inMap).change(1, add(5)).expireAt(2, 100);
    TimedReplica there = counter(1, inMap).join(here).expireAt(50, LATER + 100);

    here = here.purged(LATER, false).change(LATER, add(2));
    assertThat(value(here, LATER)).isEqualTo(2);

    assertThat(value(here.join(there), LATER)).isEqualTo(7);
    assertThat(value(there.join(here), LATER + 100))
        .as("a name has one deadline")
        .isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deadline_doesNotRestoreADeletedValue(boolean inMap) {
    TimedReplica setter = counter(0, inMap).change(1, add(5));
    TimedReplica deleter = counter(1, inMap).join(setter).delete(2);
    assertThat(setter.expireAt(2, 100).join(deleter).at(3).isLive()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deletion_removesTheDeadline_butAConcurrentWriteKeepsIt(boolean inMap) {
    TimedReplica deleter = counter(0, inMap).change(1, add(5), 100);
    TimedReplica writer = counter(1, inMap).join(deleter).change(2, add(2));
    deleter = deleter.delete(3);

    assertThat(deleter.state().at(3).isEmptyWithDeadline()).isFalse();
    assertThat(value(deleter.change(4, add(1)), LATER)).isEqualTo(1);
    assertThat(value(deleter.join(writer), 99)).isEqualTo(2);
    assertThat(value(deleter.join(writer).change(5, add(1)), 100)).isZero();
  }

  /** Nodes drop the tombstone of a deletion at different times. */
  @Test
  void deletedDeadline_doesNotApplyToANodeThatStartsAfresh() {
    TimedReplica tombstone = counter(0, false).change(1, add(5), 100).delete(2);
    TimedReplica plain = counter(1, false).change(3, add(2));
    assertThat(value(tombstone.join(plain).change(4, add(1)), LATER)).isEqualTo(3);
    assertThat(value(tombstone.join(counter(1, false).change(3, add(2), 50)), 50))
        .isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void emptySet_keepsItsDeadline(boolean inMap) {
    Value milk = Value.of("milk");
    TimedReplica set = TimedReplica.of(0, CrdtType.OR_SET, inMap)
        .change(1, (value, id) -> ((ORSet) value).add(id, milk), 100)
        .change(2, (value, id) -> ((ORSet) value).remove(milk));
    assertThat(set.state().at(2).isEmptyWithDeadline()).isTrue();
    assertThat(set.state().at(100).isEmptyWithDeadline()).isFalse();

    Edit refill = (value, id) -> ((ORSet) value).add(id, milk);
    assertThat(set.change(3, refill).at(3).endMs()).isEqualTo(100);
    assertThat(set.expireAt(3, NEVER).change(4, refill).at(4).endMs()).isEqualTo(NEVER);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deadlineInThePast_expiresAtOnce_andLeavesNoWrites(boolean inMap) {
    TimedReplica counter = counter(0, inMap).change(50, add(5)).expireAt(50, 1);
    assertThat(value(counter, 50)).isZero();
    assertThat(counter.purged(LATER, true).stored().isLive()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clockThatJumps_removesNothingFromOtherNodes(boolean inMap) {
    TimedReplica sound = counter(0, inMap).change(1, add(5)).expireAt(2, 100);
    long year = 365L * 24 * RETENTION_MS;
    TimedReplica jumped = counter(1, inMap).join(sound).purged(year, false);
    for (int window = 0; window < 10; window++) {
      jumped = jumped.change(year + window, add(1), year + window + 1).purged(year + window, false);
    }
    assertThat(value(sound.join(jumped).purged(50, false), 50)).isGreaterThanOrEqualTo(5);
  }

  /** Each window is written on all three nodes, with or without their having heard of each other's first write. */
  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void reusedName_hasConstantSize(boolean inMap, boolean ttlAfterTheWrite) {
    List<TimedReplica> nodes =
        new ArrayList<>(List.of(counter(0, inMap), counter(1, inMap), counter(2, inMap)));
    long afterTen = 0;
    for (int window = 1; window <= 200; window++) {
      long nowMs = 40L * window;
      for (int node = 0; node < 3; node++) {
        TimedReplica before = nodes.get(node).purged(nowMs, false);
        nodes.set(
            node,
            ttlAfterTheWrite
                ? before.change(nowMs, add(1)).expireAt(nowMs, nowMs + 30 + node)
                : before.change(nowMs, add(1), nowMs + 30 + node));
        if (window % 2 == 0 || node == 2) {
          TimedReplica all = nodes.get(0).join(nodes.get(1)).join(nodes.get(2));
          nodes.replaceAll(each -> each.join(all).purged(nowMs, false));
        }
      }
      assertThat(value(nodes.get(0), nowMs)).isEqualTo(3);
      afterTen = window == 10 ? nodes.get(0).state().weight() : afterTen;
    }
    assertThat(nodes.get(0).state().weight()).isLessThanOrEqualTo(afterTen * 5 / 4);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nameThatIsDeletedAndSetAgain_hasConstantSize(boolean inMap) {
    TimedReplica lock = counter(0, inMap);
    long afterTen = 0;
    for (int round = 1; round <= 100; round++) {
      lock = lock.change(round, add(1)).expireAt(round, LATER).delete(round);
      afterTen = round == 10 ? lock.state().weight() : afterTen;
    }
    assertThat(lock.state().weight()).isEqualTo(afterTen);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writeWithoutItsDeadline_doesNotReturnAfterManyWindows(boolean inMap) {
    TimedReplica here = counter(0, inMap).change(1, add(5));
    TimedReplica offline = counter(1, inMap).join(here);
    here = here.expireAt(2, 10);
    for (long nowMs = 10; nowMs < 100; nowMs += 10) {
      here = here.change(nowMs, add(1), nowMs + 10).purged(nowMs, false);
    }
    assertThat(value(here.purged(LATER, false).join(offline), LATER)).isZero();
  }

  @Test
  void expiredField_leavesNothing() {
    TimedReplica map = TimedReplica.of(0, CrdtType.OR_SET, true);
    Edit add = (value, id) -> ((ORSet) value).add(id, Value.of("x"));
    assertThat(((ORMap) map.change(1, add, 100).purged(LATER, false).state()).fieldCount())
        .isZero();

    TimedReplica ttlSetLater = map.change(1, add).expireAt(2, 100);
    assertThat(((ORMap) ttlSetLater.state().at(100)).liveFieldCount()).isZero();
    assertThat(((ORMap) ttlSetLater.purged(LATER, true).state()).fieldCount()).isZero();
  }

  @Test
  void expiredMap_takesItsFieldsAndTheirDeadlinesAlong() {
    TimedReplica map = TimedReplica.of(0, CrdtType.OR_MAP, false)
        .change(1, milk(1, 5, NEVER))
        .change(2, milk(2, 1, 500))
        .expireAt(3, 100);
    assertThat(map.at(99).endMs()).isEqualTo(100);
    assertThat(map.at(100).isLive()).isFalse();

    ORMap next = (ORMap) map.change(100, milk(100, 2, NEVER)).at(600);
    assertThat(((PNCounter) next.get(MILK)).value()).isEqualTo(2);
  }

  @Test
  void fieldDeadlineOfAnExpiredMap_doesNotApplyToItsNextUse() {
    TimedReplica expired =
        TimedReplica.of(0, CrdtType.OR_MAP, false).change(1, milk(1, 5, 50_000), 100);

    TimedReplica shorter = expired.change(150, milk(150, 1, 200));
    assertThat(((ORMap) shorter.at(150)).endMs(MILK)).isEqualTo(200);
    assertThat(shorter.state().nextMs(150)).isEqualTo(200);
    assertThat(shorter.at(200).isLive()).isFalse();

    TimedReplica plain = shorter.expireAt(150, 300).change(300, milk(300, 7, NEVER));
    for (TimedReplica map : List.of(plain, plain.purged(LATER, true))) {
      assertThat(((PNCounter) ((ORMap) map.at(LATER)).get(MILK)).value()).isEqualTo(7);
    }
  }

  @Test
  void reusedMapWithAnExpiringField_hasConstantSize() {
    TimedReplica map = TimedReplica.of(0, CrdtType.OR_MAP, false);
    long afterTen = 0;
    for (long window = 1; window <= 100; window++) {
      long nowMs = 120 * window;
      map = map.change(nowMs, milk(nowMs, 1, nowMs + 600), nowMs + 60).purged(nowMs, false);
      afterTen = window == 10 ? map.state().weight() : afterTen;
    }
    assertThat(map.state().weight()).isEqualTo(afterTen);
  }

  @Test
  void observedFieldsOfAMap_arePurgedWithTheFields() {
    TimedReplica writer = TimedReplica.of(0, CrdtType.OR_MAP, false).change(1, milk(1, 5, 50));
    TimedReplica setter =
        TimedReplica.of(1, CrdtType.OR_MAP, false).join(writer).expireAt(2, 2 * LATER);
    assertThat(setter.state().deadlines().observed().orElseThrow().expires()).isTrue();
    assertThat(setter
            .purged(LATER, true)
            .state()
            .deadlines()
            .observed()
            .orElseThrow()
            .expires())
        .isFalse();
  }

  @Test
  void renewalByAClockThatIsSlightlyBehind_recordsNoWrites() {
    TimedReplica ahead = counter(0, false).change(1_300, add(5), 61_300);
    TimedReplica behind = counter(1, false).join(ahead).change(1_000, add(1), 61_000);
    assertThat(behind.delta().deadlines().observed()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deletion_outlastsThePurge_soThatALateRenewalRestoresNothing(boolean inMap) {
    TimedReplica deleter = counter(0, inMap).change(1, add(5), 100);
    TimedReplica renewer = counter(1, inMap).join(deleter).expireAt(50, 2 * LATER);
    assertThat(value(deleter.delete(40).purged(LATER, false).join(renewer), LATER))
        .isZero();
  }

  @Test
  void replicationThatTakesLongerThanTheTtl_leavesABoundedNumberOfLifetimes() {
    TimedReplica[] nodes = {counter(0, false), counter(1, false)};
    List<Crdt<?>> deltas = new ArrayList<>();
    for (int write = 0; write < 200; write++) {
      long nowMs = 550L * (write + 1);
      TimedReplica node = nodes[write % 2].change(nowMs, add(1), nowMs + 1_000);
      deltas.add(node.delta());
      nodes[write % 2] = (write < 3 ? node : node.join(deltas.get(write - 3))).purged(nowMs, false);
    }
    assertThat(nodes[0].state().deadlines().lifetimes()).hasSizeLessThan(40);
  }

  @Test
  void writeToAnExpiringField_afterTheMapsUnknownDeadline_survives() {
    TimedReplica writer = TimedReplica.of(0, CrdtType.OR_MAP, false).change(1, milk(1, 5, 500));
    TimedReplica setter =
        TimedReplica.of(1, CrdtType.OR_MAP, false).join(writer).expireAt(2, 100);
    ORMap merged =
        (ORMap) setter.join(writer.change(100, milk(100, 2, 500)).delta()).at(100);
    assertThat(((PNCounter) merged.get(MILK)).value()).isEqualTo(2);
    assertThat(merged.endMs(MILK)).isEqualTo(500);
  }

  @Test
  void legacyLifetime_isOpenedByTheNextChange_onceAllPeersAreUpgraded() {
    TimedReplica old = counter(0, false).withLegacyPeers(true).change(1, add(5), 100);
    assertThat(old.change(2, add(1)).state().deadlines().lifetimes()).allMatch(Lifetime::isLegacy);

    TimedReplica upgraded = old.withLegacyPeers(false).change(3, add(1));
    assertThat(value(upgraded.join(counter(1, false).change(50, add(2))), 100)).isZero();
  }

  /** Adds to a map's field, with a deadline unless it is {@link Deadlines#NEVER}. */
  private static Edit milk(long nowMs, long amount, long deadlineMs) {
    return (map, id) -> {
      FieldChange change = ((ORMap) map).change(MILK, id, nowMs, deadlineMs != NEVER);
      Crdt<?> delta = add(amount).apply(change.value(), change.replica()).delta();
      return deadlineMs == NEVER ? change.by(delta) : change.withDeadline(delta, deadlineMs);
    };
  }

  private static TimedReplica counter(int node, boolean inMap) {
    return TimedReplica.of(node, CrdtType.PNCOUNTER, inMap);
  }

  private static Edit add(long amount) {
    return (value, id) -> ((PNCounter) value).add(id, amount);
  }

  private static long value(TimedReplica replica, long nowMs) {
    return ((PNCounter) replica.at(nowMs)).value();
  }

  @Test
  void emptiedSet_existsUntilItsDeadline() {
    TimedReplica set = TimedReplica.of(0, CrdtType.OR_SET, false);
    assertThat(set.at(1).exists()).isFalse();
    set = set.change(1, (value, id) -> ((ORSet) value).add(id, Value.of(1)), 100);
    assertThat(set.at(1).exists()).isTrue();
    set = set.change(2, (value, id) -> ((ORSet) value).remove(Value.of(1)));
    assertThat(set.at(99).exists()).isTrue();
    assertThat(set.at(100).exists()).isFalse();
    assertThat(set.expireAt(3, Deadlines.NEVER).at(3).exists()).isFalse();
  }
}
