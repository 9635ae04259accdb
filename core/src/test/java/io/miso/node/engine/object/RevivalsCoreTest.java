package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.counter;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.LocalChange;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A peer sends writes that this node has removed. */
final class RevivalsCoreTest {
  private static final CrdtKey KEY = counter("sales");

  private final TestEngine node = new TestEngine("");

  @Test
  void replica_repeatsARemoval_onlyForOldWritesFromAPeerThatHasConfirmedIt() {
    Crdt<?> stale = write();
    node.apply(KEY, new Update.Delete());
    node.increment(KEY);
    assertThat(removalsFor(stale, Long.MAX_VALUE)).as("a recent write").isEmpty();
    passRetention();

    assertThat(removalsFor(stale, ChangeNumbers.NONE)).as("unconfirmed").isEmpty();
    assertThat(removalsFor(state(), Long.MAX_VALUE)).as("an equal state").isEmpty();
    assertThat(removalsFor(stale, Long.MAX_VALUE)).singleElement().matches(each -> !each.isLive());
  }

  @Test
  void droppedTombstone_isSentAgain() {
    Crdt<?> stale = write();
    node.apply(KEY, new Update.Delete());
    Crdt<?> tombstone = state();
    passRetention();

    assertThat(removalsFor(tombstone, Long.MAX_VALUE)).isEmpty();
    assertThat(removalsFor(stale, Long.MAX_VALUE)).containsExactly(tombstone);
  }

  @Test
  void droppedTombstoneOfAnExpiredValue_isNotRestoredByItself() {
    write();
    node.apply(KEY, new Update.Expire(1_000, true));
    node.time.passes(5_000);
    Crdt<?> tombstone = state();
    passRetention();
    assertThat(node.engine.droppedTombstones().tombstone(KEY)).get().matches(Crdt::isLive);

    assertThat(removalsFor(tombstone, Long.MAX_VALUE)).isEmpty();
    assertThat(node.objects.table().get(KEY)).isNull();
  }

  private Crdt<?> write() {
    node.increment(KEY);
    requireNonNull(node.objects.table().get(KEY)).share();
    return state();
  }

  private Crdt<?> state() {
    return requireNonNull(node.objects.table().get(KEY)).published().state();
  }

  private void passRetention() {
    for (int second = 0; second < 120; second++) {
      node.time.passes(1_000);
    }
  }

  private List<Crdt<?>> removalsFor(Crdt<?> received, long confirmed) {
    List<LocalChange> removals = new ArrayList<>();
    node.engine.join(
        List.of(new Incoming(KEY, received)),
        new JoinReport(
            key -> {},
            null,
            change -> {},
            new JoinReport.Revivals(function -> confirmed, removals::add)),
        () -> {});
    return removals.stream().<Crdt<?>>map(change -> change.delta().state()).toList();
  }
}
