package io.miso.node.replication.outbox;

import static io.miso.node.replication.outbox.Outboxes.acknowledge;
import static io.miso.node.replication.outbox.Outboxes.append;
import static io.miso.node.replication.outbox.Outboxes.contents;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.GCounter;
import io.miso.crdt.GSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.HeldCopies;
import io.miso.node.replication.outbox.Outboxes.Sent;
import io.miso.node.replication.outbox.Outgoing.Question;
import io.miso.node.replication.outbox.Outgoing.Shipment;
import io.miso.node.replication.outbox.Undelivered.Delivered;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** How long local updates are on their way through an outbox. */
final class UndeliveredCoreTest {
  private static final ReplicaId REPLICA = new ReplicaId(1, 2, 1);
  private static final CrdtKey A = key("f", "a");
  private static final CrdtKey B = key("g", "b");
  private static final CrdtKey SET = new CrdtKey(ObjectKey.defaultOf("f"), "set", CrdtType.GSET);
  private static final long ROOMY = 1 << 20;
  private static final long RESEND_MS = 1_000;

  private final Outbox outbox = outbox(ROOMY);
  private final Undelivered undelivered = outbox.undelivered();

  @Test
  void changeIsAsOldAsTheFirstOfTheUpdatesThatWereJoined() {
    append(outbox, A, Deltas.of(counted(1), 100));
    append(outbox, A, Deltas.of(counted(2), 300));

    acknowledge(outbox, shipment(outbox).sequence());

    assertThat(undelivered.takeDelivered()).containsExactly(new Delivered("f", 100));
    assertThat(undelivered.takeDelivered()).as("each is told once").isEmpty();
  }

  @Test
  void oldestIsTheOldestAnywhereOnTheWay_andNoneOnceAllIsAcknowledged() {
    append(outbox, A, Deltas.of(counted(1), 100));
    long first = shipment(outbox).sequence();
    append(outbox, B, Deltas.of(counted(1), 200));
    append(outbox, A, Deltas.of(counted(2), 300));
    assertThat(undelivered.oldestMs()).hasValue(100);
    assertThat(undelivered.oldestMsByFunction()).isEqualTo(Map.of("f", 100L, "g", 200L));

    acknowledge(outbox, first);
    assertThat(undelivered.oldestMs()).hasValue(200);
    acknowledge(outbox, shipment(outbox).sequence());

    assertThat(undelivered.oldestMs()).isEmpty();
    assertThat(undelivered.oldestMsByFunction()).isEmpty();
  }

  @Test
  void brokenStream_makesNothingYounger_andCountsItOnce() {
    append(outbox, A, Deltas.of(counted(1), 100));
    long lost = shipment(outbox).sequence();
    outbox.streamLost();
    append(outbox, A, Deltas.of(counted(2), 300));

    acknowledge(outbox, lost);
    assertThat(undelivered.takeDelivered()).isEmpty();
    acknowledge(outbox, shipment(outbox).sequence());

    assertThat(undelivered.takeDelivered()).containsExactly(new Delivered("f", 100));
  }

  @Test
  void whatIsOverdue_isAsOldAsBefore_andIsSentAgain() {
    append(outbox, A, Deltas.of(counted(1), 100));
    Shipment first = shipment(outbox);
    assertThat(again(first)).containsExactly(false);

    outbox.resendOverdue(RESEND_MS + 1);
    Shipment second = shipment(outbox);

    assertThat(again(second)).containsExactly(true);
    assertThat(undelivered.oldestMs()).hasValue(100);
  }

  @Test
  void whatWasNeverSentBefore_isNotSentAgain() {
    append(outbox, A, Deltas.of(counted(1), 100));
    outbox.streamLost();
    assertThat(again(shipment(outbox))).containsExactly(false);
    outbox.addFull(B);

    assertThat(again(shipment(outbox, counted(1)))).containsExactly(false);
  }

  @Test
  void fullStateThatTookThePlaceOfADelta_bringsTheUpdatesInIt() {
    append(outbox, SET, Deltas.of(elements(1), 100));
    append(outbox, SET, Deltas.of(elements(2), 200));
    overflow();
    assertThat(undelivered.oldestMs()).hasValue(100);

    Shipment full = shipment(outbox, elements(3));
    acknowledge(outbox, full.sequence());

    assertThat(contents(full)).containsExactly(new Sent(SET, elements(3), true));
    assertThat(undelivered.takeDelivered()).containsExactly(new Delivered("f", 100));
  }

  /** Turns the unsent deltas into due states. */
  private void overflow() {
    outbox.whenAcknowledged(key -> true, acknowledged -> {});
    outbox.log().replaceByScan(Deltas.entry(A, Deltas.of(counted(1), 0)));
    outbox.log().gaps().close(function -> true);
  }

  @Test
  void peerThatHasALargeStateAlready_hasTheUpdatesInIt() {
    append(outbox, SET, Deltas.of(elements(1), 100));
    overflow();
    outbox.next(key -> new Outbox.Snapshot(elements(1000), 4), 0);
    append(outbox, SET, Deltas.of(elements(1001), 200));

    outbox.answeredSame(SET, 1);

    assertThat(undelivered.takeDelivered()).containsExactly(new Delivered("f", 100));
    assertThat(undelivered.oldestMs()).as("of what came after the question").hasValue(200);
  }

  @Test
  void deltaInParts_isThereWithItsLastPart() {
    Outbox small = outbox(1000);
    append(small, SET, Deltas.of(elements(1000), 100));
    int parts = 0;
    for (List<Sent> items = next(small); !items.isEmpty(); items = next(small)) {
      assertThat(small.undelivered().takeDelivered()).isEmpty();
      assertThat(small.undelivered().oldestMs()).hasValue(100);
      acknowledge(small, ++parts);
    }

    assertThat(parts).isGreaterThan(3);
    assertThat(small.undelivered().takeDelivered()).containsExactly(new Delivered("f", 100));
    assertThat(small.undelivered().oldestMs()).isEmpty();
  }

  @Test
  void transferThatIsCutShort_isAsOldAsBefore_whenTheRestOfItIsThere() {
    GSet held = elements(1000);
    append(outbox, SET, Deltas.of(elements(1), 100));
    overflow();
    outbox.next(key -> new Outbox.Snapshot(held, 4), 0);
    outbox.answered(SET, 1, GSet.empty().summary(16), key -> new Outbox.Snapshot(held, 4));
    assertThat(again(shipment(outbox, held))).containsOnly(false);
    outbox.streamLost();
    assertThat(undelivered.oldestMs()).hasValue(100);

    assertThat(outbox.next(key -> new Outbox.Snapshot(held, 4), 0))
        .containsInstanceOf(Question.class);
    outbox.answered(SET, 2, elements(995).summary(16), key -> new Outbox.Snapshot(held, 4));
    Shipment rest = shipment(outbox, held);

    assertThat(again(rest)).containsOnly(true);
    acknowledge(outbox, rest.sequence());
    assertThat(undelivered.takeDelivered()).containsExactly(new Delivered("f", 100));
  }

  @Test
  void questionThatIsAskedAgain_makesNothingYounger_andWhatFollowsIsSentOnce() {
    GSet held = elements(1000);
    append(outbox, SET, Deltas.of(elements(1), 100));
    overflow();
    outbox.next(key -> new Outbox.Snapshot(held, 4), 0);
    outbox.resendOverdue(RESEND_MS + 1);
    outbox.next(key -> new Outbox.Snapshot(held, 4), RESEND_MS + 1);
    outbox.answered(SET, 2, GSet.empty().summary(16), key -> new Outbox.Snapshot(held, 4));

    Shipment shipment = shipment(outbox, held);

    assertThat(again(shipment)).containsOnly(false);
    assertThat(undelivered.oldestMs()).hasValue(100);
  }

  @Test
  void whatThePeerWantsNoMore_isNeitherDeliveredNorAwaited() {
    append(outbox, A, Deltas.of(counted(1), 100));
    long sent = shipment(outbox).sequence();
    append(outbox, A, Deltas.of(counted(2), 200));

    outbox.dropFunctions(A.object().function()::equals);
    acknowledge(outbox, sent);

    assertThat(undelivered.takeDelivered()).isEmpty();
    assertThat(undelivered.oldestMs()).isEmpty();
  }

  @Test
  void whatIsNoLongerHeld_isNeitherDeliveredNorAwaited() {
    append(outbox, A, Deltas.of(counted(1), 100));
    overflow();

    assertThat(next(outbox)).isEmpty();

    assertThat(undelivered.takeDelivered()).isEmpty();
    assertThat(undelivered.oldestMs()).isEmpty();
  }

  @Test
  void batchThatCannotBeSent_isNotDelivered() {
    append(outbox, A, Deltas.of(counted(1), 100));
    long sequence = shipment(outbox).sequence();

    outbox.abandon(sequence);
    acknowledge(outbox, sequence);

    assertThat(undelivered.takeDelivered()).isEmpty();
  }

  @Test
  void repair_isNoLocalUpdate() {
    outbox.addFull(A);
    Shipment shipment = shipment(outbox, counted(1));
    assertThat(undelivered.oldestMs()).isEmpty();

    acknowledge(outbox, shipment.sequence());

    assertThat(undelivered.takeDelivered()).isEmpty();
  }

  private static List<Boolean> again(Shipment shipment) {
    return Stream.concat(
            shipment.items().stream().map(Outgoing.Item::due), shipment.entries().stream())
        .map(Queued::isResent)
        .toList();
  }

  private static List<Sent> next(Outbox outbox) {
    return outbox
        .next(UndeliveredCoreTest::nothingHeld, 0)
        .map(next -> contents(next))
        .orElse(List.of());
  }

  private static Shipment shipment(Outbox outbox) {
    return (Shipment) outbox.next(UndeliveredCoreTest::nothingHeld, 0).orElseThrow();
  }

  private static Shipment shipment(Outbox outbox, Crdt<?> held) {
    return (Shipment) outbox.next(key -> new Outbox.Snapshot(held, 4), 0).orElseThrow();
  }

  private static Outbox outbox(long batchBytes) {
    return Outboxes.of(
        new Outbox.Bounds(2, batchBytes, ROOMY, RESEND_MS),
        true,
        new HeldCopies(),
        new RecordedLosses());
  }

  private static Outbox.@Nullable Snapshot nothingHeld(CrdtKey key) {
    return null;
  }

  private static CrdtKey key(String function, String name) {
    return new CrdtKey(ObjectKey.defaultOf(function), name, CrdtType.GCOUNTER);
  }

  private static Crdt<?> counted(long amount) {
    return GCounter.empty().add(REPLICA, amount).state();
  }

  private static GSet elements(int count) {
    GSet set = GSet.empty();
    for (int i = 0; i < count; i++) {
      set = set.add(REPLICA, Value.of(i)).state();
    }
    return set;
  }
}
