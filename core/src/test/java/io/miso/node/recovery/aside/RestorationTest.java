package io.miso.node.recovery.aside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Cell;
import io.miso.crdt.CountingMap;
import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.DWFlag;
import io.miso.crdt.Field;
import io.miso.crdt.FieldChange;
import io.miso.crdt.GCounter;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.RWSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.crdt.Value;
import io.miso.node.engine.tombstone.Deletions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class RestorationTest {
  private static final long NOW = 1_800_000_000_000L;
  private static final ReplicaId FIRST_WRITER = new ReplicaId(7, 1, 1);
  private static final ReplicaId HERE = new ReplicaId(100, 1, 1);
  private static final ReplicaId THERE = new ReplicaId(200, 1, 1);

  private static Crdt<?> restore(Crdt<?> value, Crdt<?> current) {
    return restore(value, current, HERE);
  }

  private static Crdt<?> restore(Crdt<?> value, Crdt<?> current, ReplicaId node) {
    return restore(value, current, Deletions.NONE, node);
  }

  private static Crdt<?> restore(
      Crdt<?> value, Crdt<?> current, Deletions unjoined, ReplicaId node) {
    if (value instanceof BoundedCounter counter && current instanceof BoundedCounter present) {
      RightsRestoration rights = RightsRestoration.of(counter, present, unjoined.epochs(), NOW);
      BoundedCounter granted = present.join(rights.delta());
      return granted.join(rights.giftTo(node, granted));
    }
    return Crdt.join(
        current, Restoration.of(value, current, unjoined.replicas(), NOW).delta());
  }

  private static boolean isVisible(Crdt<?> value, Crdt<?> current) {
    return Restoration.of(value, current, Set.of(), NOW).isVisibleIn(restore(value, current), NOW);
  }

  private static Crdt<?> deleted(Crdt<?> state) {
    TimedChange<?> change =
        TimedChange.of(state.asOf(NOW), state.at(NOW), TimedChange.Context.at(NOW));
    change.delete(change.visible().delete());
    return change.state();
  }

  private static Crdt<?> expiring(Crdt<?> state, ReplicaId setter, long nowMs, long deadlineMs) {
    TimedChange<?> change =
        TimedChange.of(state.asOf(nowMs), state.at(nowMs), TimedChange.Context.at(nowMs));
    change.expireAt(setter, deadlineMs);
    return change.state();
  }

  private static void assertReadsAs(Crdt<?> actual, Crdt<?> expected) {
    assertThat(SampleValues.describe(actual, NOW)).isEqualTo(SampleValues.describe(expected, NOW));
  }

  @ParameterizedTest
  @EnumSource
  void valueCountsOnce_withOrWithoutItsTombstone_howeverOftenItIsRestored(CrdtType type) {
    Crdt<?> value = SampleValues.of(type, NOW);
    Crdt<?> here = restore(value, deleted(value));
    Crdt<?> there = restore(value, type.empty(), THERE);

    assertReadsAs(here, value);
    assertReadsAs(there, value);
    assertReadsAs(Crdt.join(here, there), value);
    assertThat(restore(value, here, THERE)).isEqualTo(here);
  }

  @ParameterizedTest
  @EnumSource
  void valueReturnsAgain_afterItsRestorationWasDeleted(CrdtType type) {
    Crdt<?> value = SampleValues.of(type, NOW);
    Crdt<?> once = restore(value, deleted(value));
    Crdt<?> twice = restore(value, deleted(once));

    assertReadsAs(restore(once, deleted(once)), value);
    assertReadsAs(twice, value);
    assertReadsAs(restore(value, twice), value);
  }

  @ParameterizedTest
  @EnumSource
  void overlapWithLiveData_countsOnce(CrdtType type) {
    Crdt<?> value = SampleValues.of(type, NOW);
    Crdt<?> later = SampleValues.write(value, FIRST_WRITER, 5, NOW);

    assertReadsAs(restore(value, value), value);
    assertReadsAs(restore(later, value), later);
    // A register regains its older value, and a group receives the restored entries that it has
    // read since again.
    if (type != CrdtType.MV_REGISTER && type != CrdtType.LOG) {
      assertReadsAs(restore(value, restore(value, later)), later);
    }
  }

  @ParameterizedTest
  @EnumSource
  void valueMergesWithNewerWrites_asIfTheyWereConcurrent(CrdtType type) {
    Crdt<?> value = SampleValues.of(type, NOW);

    assertReadsAs(
        restore(value, SampleValues.write(deleted(value), THERE, 5, NOW)),
        Crdt.join(value, SampleValues.write(type.empty(), THERE, 5, NOW)));
  }

  @ParameterizedTest
  @EnumSource(names = "BOUNDED_COUNTER", mode = EnumSource.Mode.EXCLUDE)
  void ttlReturns_butDoesNotApplyToNewerWrites(CrdtType type) {
    Crdt<?> value = expiring(SampleValues.of(type, NOW), FIRST_WRITER, NOW, NOW + 10);
    Crdt<?> newer = SampleValues.write(type.empty(), THERE, 5, NOW);

    assertReadsAs(restore(value, deleted(value)), value);
    assertReadsAs(restore(value, newer).at(NOW + 10), newer);
  }

  @Test
  void ttlOfAField_doesNotApplyToNewerWrites() {
    FieldChange change =
        ORMap.empty().change(new Field(SampleValues.FIELD, CrdtType.GCOUNTER), THERE, NOW, false);
    ORMap newer = change.by(GCounter.empty().add(change.replica(), 5).delta()).state();

    ORMap merged = (ORMap) restore(SampleValues.of(CrdtType.OR_MAP, NOW), newer);

    assertThat(merged.at(NOW).get(SampleValues.FIELD, GCounter.empty()).value()).isEqualTo(12);
    assertThat(merged
            .at(NOW + SampleValues.TTL_MS)
            .get(SampleValues.FIELD, GCounter.empty())
            .value())
        .isEqualTo(5);
  }

  @Test
  void expiredLaterUseOfTheName_doesNotHideTheValue() {
    Crdt<?> value = SampleValues.of(CrdtType.GCOUNTER, NOW - 30);
    Crdt<?> later = SampleValues.write(GCounter.empty(), THERE, 5, NOW - 20);

    assertReadsAs(restore(value, expiring(later, THERE, NOW - 20, NOW - 10)), value);
  }

  @Test
  void tombstoneInsideAValue_doesNotRemoveAnEarlierRestoration() {
    Crdt<?> first = SampleValues.of(CrdtType.GCOUNTER, NOW);
    Crdt<?> second = SampleValues.write(deleted(first), THERE, 5, NOW);

    assertThat(((GCounter) restore(second, restore(first, deleted(second)))).value())
        .isEqualTo(12);
  }

  @Test
  void newerWriteThatWins_isDetected() {
    Value key = Value.of(3);
    Value text = Value.of("newer");
    long clock = (NOW + 1) << Cell.LOGICAL_BITS;
    List<Crdt<?>> winners = List.of(
        LWWRegister.empty().assign(THERE, clock, text).state(),
        CountingRegister.empty().assign(THERE, clock, text).state(),
        CountingMap.empty().put(THERE, clock, key, text).state(),
        RWSet.empty().remove(THERE, key).state(),
        DWFlag.empty().disable(THERE).state());

    for (Crdt<?> winner : winners) {
      Crdt<?> value = SampleValues.of(winner.type(), NOW);
      assertThat(isVisible(value, winner)).as("beside %s", winner).isFalse();
      assertThat(isVisible(value, deleted(restore(value, winner)))).isTrue();
    }
  }

  @Test
  void otherWritesUnderTheSameIds_areNotErased() {
    Crdt<?> present = SampleValues.write(ORSet.empty(), FIRST_WRITER, 9, NOW);

    assertThatThrownBy(() -> restore(SampleValues.of(CrdtType.OR_SET, NOW), present))
        .hasMessageContaining("same replica ids");
  }

  @Test
  void concurrentRestorations_createTheRightsOnce_andKeepLaterAdditions() {
    Crdt<?> value = SampleValues.of(CrdtType.BOUNDED_COUNTER, NOW);
    BoundedCounter here = (BoundedCounter) restore(value, BoundedCounter.empty(), HERE);
    BoundedCounter there = (BoundedCounter) restore(value, BoundedCounter.empty(), THERE);

    BoundedCounter both =
        here.increment(HERE, 10).state().join(there.increment(THERE, 20).state());

    assertThat(both.value()).isEqualTo(37);
    assertThat(both.rights(HERE) + both.rights(THERE)).isEqualTo(37);
    assertThatThrownBy(() -> restore(SampleValues.write(value, FIRST_WRITER, 1, NOW), both))
        .hasMessageContaining("another version");
  }

  @ParameterizedTest
  @EnumSource
  void value_survivesATombstoneOfAnotherNode_andCountsOnce(CrdtType type) {
    Crdt<?> value = SampleValues.of(type, NOW);
    Crdt<?> tombstone = restore(value, type.empty()).delete().state();

    Crdt<?> restored = restore(value, type.empty(), Deletions.in(tombstone, tombstone), HERE);

    assertThat(List.of(
            Crdt.join(restored, tombstone),
            restore(value, restored, THERE),
            Crdt.join(restored, restore(value, type.empty(), THERE))))
        .extracting(state -> SampleValues.describe(state, NOW))
        .containsOnly(SampleValues.describe(value, NOW));
  }

  @ParameterizedTest
  @EnumSource
  void unconfirmedValue_movesPastATombstoneThatIsReportedLater(CrdtType type) {
    Crdt<?> value = SampleValues.of(type, NOW);
    Crdt<?> unconfirmed = restore(value, type.empty());
    Crdt<?> tombstone = unconfirmed.delete().state();

    Crdt<?> repeated = restore(value, unconfirmed, Deletions.in(tombstone, tombstone), HERE);

    assertThat(Stream.of(repeated, Crdt.join(repeated, tombstone)))
        .extracting(state -> SampleValues.describe(state, NOW))
        .containsOnly(SampleValues.describe(value, NOW));
  }

  @Test
  void overwrittenValue_doesNotReturn_ifAnotherNodeReportsTheSameRemoval() {
    Crdt<?> value = SampleValues.of(CrdtType.MV_REGISTER, NOW);
    Crdt<?> overwritten = SampleValues.write(restore(value, value.type().empty()), THERE, 1, NOW);
    Deletions reported = Deletions.in(overwritten, overwritten);
    assertThat(reported.replicas()).isNotEmpty();

    assertThat(SampleValues.describe(restore(value, overwritten, reported, HERE), NOW))
        .isEqualTo(SampleValues.describe(overwritten, NOW));
  }

  @ParameterizedTest
  @EnumSource
  void deletionsOfOtherWrites_areNotPartOfTheChange(CrdtType type) {
    Crdt<?> value = SampleValues.of(type, NOW);
    Crdt<?> tombstone =
        SampleValues.write(type.empty(), THERE, 1, NOW + 5_000).delete().state();

    assertThat(restore(value, type.empty(), Deletions.in(tombstone, tombstone), HERE))
        .isEqualTo(restore(value, type.empty()));
  }

  @Test
  void interruptedRestorationOfRights_isCompleted() {
    BoundedCounter value = ((BoundedCounter) SampleValues.of(CrdtType.BOUNDED_COUNTER, NOW))
        .setSpreading(true, () -> NOW)
        .state();

    BoundedCounter restored = (BoundedCounter) restore(
        value,
        RightsRestoration.of(value, BoundedCounter.empty(), Set.of(), NOW).delta());

    assertThat(restored.rights(HERE)).isEqualTo(7);
    assertThat(restored.isSpreading()).isTrue();
  }
}
