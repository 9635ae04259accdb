package io.miso.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.crdt.WriterParts;
import io.miso.node.recovery.aside.SampleValues;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ReviewRuleTest {
  private static final long NOW_MS = 1_800_000_000_000L;
  private static final ReplicaId OLD = Lineages.own(2_001);
  private static final ReplicaId NEW = Lineages.own(5_001);
  private static final Lineage ISOLATED = Lineages.of(own -> {});
  private static final Lineage CONNECTED =
      Lineages.of(own -> own.getStartsBuilder(2).setWasConnected(true));

  @ParameterizedTest
  @EnumSource(CrdtType.class)
  void deliveredValueThatIsMissing_isDeletedWhole(CrdtType type) {
    Crdt<?> state = SampleValues.of(type, NOW_MS);

    assertThat(reviewed(state, 200, 200, CONNECTED).isLive()).isFalse();
  }

  @ParameterizedTest
  @EnumSource(CrdtType.class)
  void undeliveredValue_stays(CrdtType type) {
    Crdt<?> state = SampleValues.of(type, NOW_MS);

    assertThat(reviewed(state, 200, 199, ISOLATED)).isEqualTo(state);
    assertThat(reviewed(state, 201, 200, CONNECTED)).isEqualTo(state);
  }

  @Test
  void editSinceARestore_isSetAsideWithItsDeletedDocument() {
    Crdt<?> state = SampleValues.write(
        SampleValues.write(CrdtType.DOCUMENT.empty(), OLD, 3, NOW_MS), NEW, 4, NOW_MS);

    assertThat(reviewed(state, 201, 200, ISOLATED).isLive()).isFalse();
    assertThat(WriterParts.writtenBy(state, WriterParts.separable(state, Set.of(OLD))))
        .isEqualTo(state);
  }

  @ParameterizedTest
  @EnumSource(value = CrdtType.class, names = "DOCUMENT", mode = EnumSource.Mode.EXCLUDE)
  void writeSinceARestore_stays_andIsSeparatedUnlessTheValueHasRightsOrATtl(CrdtType type) {
    Crdt<?> state = SampleValues.write(
        SampleValues.write(type.empty(), OLD, 3, NOW_MS),
        NEW,
        type == CrdtType.MIN_REGISTER ? 2 : 4,
        NOW_MS);

    Crdt<?> after = reviewed(state, 201, 200, ISOLATED);

    if (type == CrdtType.BOUNDED_COUNTER || state.expires()) {
      assertThat(after).isEqualTo(state);
    } else {
      assertThat(after.writers()).containsExactly(NEW);
    }
  }

  @Test
  void ttlOfADeletedValue_doesNotExpireItsSuccessor() {
    TimedChange<PNCounter> old = TimedChange.of(PNCounter.empty(), TimedChange.Context.at(NOW_MS));
    old.write(old.visible().add(OLD, 1), OLD, NOW_MS + 100);
    ReplicaId other = new ReplicaId(9, 9, 9);
    TimedChange<PNCounter> successor =
        TimedChange.of(PNCounter.empty(), TimedChange.Context.at(NOW_MS + 50));
    successor.write(successor.visible().add(other, 10), other);

    PNCounter joined =
        successor.state().join((PNCounter) reviewed(old.state(), 200, 200, CONNECTED));

    assertThat(joined.at(NOW_MS + 200).value()).isEqualTo(10);
  }

  /** Returns the state after a review with a neighbour that has nothing under its name. */
  private static Crdt<?> reviewed(Crdt<?> state, long number, long position, Lineage lineage) {
    Set<ReplicaId> deleted = ReviewRule.deletedWriters(
        new ReviewRule.Finding(
            state,
            number,
            position,
            List.of(),
            WriterParts.writersOf(state),
            Set.of(),
            Set.of(),
            state.type().empty()),
        lineage);
    return deleted.isEmpty() ? state : Crdt.join(state, WriterParts.deletionOf(state, deleted));
  }
}
