package io.miso.node.trigger;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Crdt;
import io.miso.crdt.ORSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.crdt.Value;
import io.miso.node.engine.replica.Published;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyStateTest {
  private static final ReplicaId OLD = new ReplicaId(1, 1, 1);
  private static final ReplicaId NEW = new ReplicaId(2, 2, 1);

  @Test
  void anEarlierTombstone_doesNotChangeTheFingerprint() {
    ORSet tombstone = add(ORSet.empty(), OLD, "milk", 1_000).delete().state();
    ORSet rewritten = add(ORSet.empty(), NEW, "tea", 70_000);

    assertThat(rewritten.join(tombstone).digest()).isNotEqualTo(rewritten.digest());
    assertThat(fingerprint(rewritten.join(tombstone))).isEqualTo(fingerprint(rewritten));
  }

  @Test
  void eachWrite_changesTheFingerprint() {
    ORSet first = add(ORSet.empty(), NEW, "tea", 2_000);
    ORSet sameTime = add(first, NEW, "milk", 2_000);
    ORSet sameValue = add(first, NEW, "tea", 3_000);
    ORSet late = add(first, OLD, "tea", 1_000);

    assertThat(List.of(first, sameTime, sameValue, late))
        .map(KeyStateTest::fingerprint)
        .doesNotHaveDuplicates();
  }

  @Test
  void boundedCounter_ignoresADeletedGeneration() {
    BoundedCounter tombstone =
        BoundedCounter.empty().increment(OLD, 5, 2_000).state().delete().state();
    BoundedCounter rewritten = BoundedCounter.empty().increment(NEW, 5, 70_000).state();
    BoundedCounter deleted = rewritten.delete().state();

    assertThat(fingerprint(rewritten.join(tombstone))).isEqualTo(fingerprint(rewritten));
    assertThat(KeyState.digestOf(rewritten)).isEqualTo(rewritten.digest());
    assertThat(KeyState.digestOf(deleted.join(tombstone))).isEqualTo(deleted.digest());
  }

  @Test
  void largeValue_ignoresATombstone_evenOneThatMakesItLarge() {
    ORSet tombstone = add(ORSet.empty(), OLD, "milk", 1_000).delete().state();
    for (int length = (1 << 20) - 100; length <= 1 << 20; length += 20) {
      ORSet large = add(ORSet.empty(), NEW, "x".repeat(length), 70_000);

      assertThat(fingerprint(large))
          .isEqualTo(fingerprint(large.join(tombstone)))
          .isNotEqualTo(fingerprint(add(large, NEW, "tea", 70_000)));
    }
  }

  @Test
  void anExpiryAfterALateRenewal_hasAnotherEventId() {
    ORSet first = expiring(add(ORSet.empty(), NEW, "tea", 1_000), 1_000, 2_000);
    ORSet renewed = expiring(first, 1_999, 5_000);

    assertThat(eventId(first, 2_000))
        .isEqualTo(eventId(first, 6_000))
        .isNotEqualTo(eventId(renewed, 6_000));
  }

  private static ORSet expiring(ORSet state, long timeMs, long deadlineMs) {
    TimedChange<ORSet> change = TimedChange.of(state, TimedChange.Context.at(timeMs));
    change.expireAt(NEW, deadlineMs);
    return change.state();
  }

  private static String eventId(ORSet state, long timeMs) {
    KeyState key = KeyState.of(List.of(Published.of(state, true, 1, 0, null, 0)), timeMs);
    return new EventIds("shop", new Key("till", "cart")).ofState(requireNonNull(key), Receipt.NONE);
  }

  private static ORSet add(ORSet state, ReplicaId writer, String element, long timeMs) {
    TimedChange<ORSet> change = TimedChange.of(state, TimedChange.Context.at(timeMs));
    change.write(state.add(writer, Value.of(element)), writer);
    return change.state();
  }

  private static long fingerprint(Crdt<?> state) {
    return KeyState.ofValue(state, 100_000).fingerprint();
  }
}
