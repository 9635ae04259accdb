package io.miso.node.replication.outbox;

import static io.miso.node.replication.outbox.Outboxes.contents;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.HeldCopies;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.log.LogRecord;
import io.miso.node.replication.outbox.Outboxes.Sent;
import io.miso.node.replication.outbox.Outgoing.Shipment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A delta that extends a deadline may arrive after the value has expired on the peer. */
final class LateRenewalCoreTest {
  private static final CrdtKey KEY = new CrdtKey(ObjectKey.defaultOf("f"), "a", CrdtType.PNCOUNTER);
  private static final CrdtKey OTHER = new CrdtKey(KEY.object(), "b", CrdtType.PNCOUNTER);
  private static final PNCounter PLAIN =
      PNCounter.empty().add(new ReplicaId(1, 1, 1), 5).state();
  private static final Crdt<?> RENEWAL = renewal();
  private static final Crdt<?> WHOLE = Crdt.join(PLAIN, RENEWAL);

  private final HeldCopies copies = new HeldCopies();
  private final LogReview review = new LogReview(copies, Duration.ofMinutes(1));
  private final Outbox outbox = new Outbox(
      new Outbox.Bounds(2, 1 << 20, 1 << 20, 60_000), false, review, new RecordedLosses());

  LateRenewalCoreTest() {
    copies.put(KEY, PLAIN, true);
    copies.put(KEY, WHOLE, true);
  }

  @Test
  void logRecordWithADeadline_isOutdatedAfterFiveSeconds() {
    LogEntry entry = entry(RENEWAL, new Versions(1, 2));

    assertThat(review.outdated(entry, 4_999).isEmpty()).isTrue();
    assertThat(review.outdated(entry, 5_000).get(0)).isTrue();
  }

  @Test
  void lateRecord_isSentAsItIs_withoutADeadline_orIfItHasTheWholeState() {
    assertThat(review.outdated(entry(PLAIN, new Versions(1, 2)), 9_000).isEmpty())
        .isTrue();
    assertThat(review.outdated(entry(WHOLE, Versions.upTo(2)), 9_000).isEmpty()).isTrue();
  }

  @Test
  void lateCreationWithADeadline_isOutdated_ifTheReplicaHasChangedSince() {
    copies.put(KEY, WHOLE, true);
    assertThat(review.outdated(entry(WHOLE, Versions.upTo(2)), 9_000).get(0)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lateRenewal_isReplacedByTheWholeState_withinItsTransaction(boolean exceedsABatch) {
    long batchBytes = exceedsABatch ? entry(WHOLE, Versions.upTo(2)).weight() : 1 << 20;
    Outbox outbox = new Outbox(
        new Outbox.Bounds(2, batchBytes, 1 << 20, 60_000, 1 << 20),
        false,
        review,
        new RecordedLosses());
    copies.put(OTHER, PLAIN, true);
    outbox
        .log()
        .append(LogEntry.of(
            "f",
            List.of(
                new LogRecord(
                    KEY, LogRecord.Kind.DELTA, new Delta(RENEWAL, 0, new Versions(1, 2)), false),
                new LogRecord(
                    OTHER, LogRecord.Kind.DELTA, new Delta(PLAIN, 0, Versions.upTo(1)), true))));

    Shipment sent = (Shipment) outbox.next(copies::snapshot, 5_000).orElseThrow();

    assertThat(contents(sent))
        .containsExactly(new Sent(KEY, WHOLE, true), new Sent(OTHER, PLAIN, false));
    assertThat(sent.items()).isEmpty();
    assertThat(sent.entries()).singleElement().matches(Queued.Entry::hasStates);
  }

  @Test
  void lateRenewalsInOneBatch_areReplacedByOneState() {
    outbox.log().append(entry(RENEWAL, new Versions(1, 2)));
    outbox.log().append(entry(RENEWAL, new Versions(1, 2)));

    assertThat(contents(outbox.next(copies::snapshot, 5_000).orElseThrow()))
        .containsExactly(new Sent(KEY, WHOLE, true));
    assertThat(outbox.next(copies::snapshot, 5_000)).isEmpty();
  }

  @Test
  void lateRenewalOfALargeState_isSentBySummary_andItsWaitContinues() {
    PNCounter large = PLAIN;
    for (int i = 2; i < 500; i++) {
      large = large.add(new ReplicaId(i, 1, 1), 1).state();
    }
    copies.put(KEY, Crdt.join(large, RENEWAL), true);
    List<Boolean> done = new ArrayList<>();
    outbox.log().append(entry(RENEWAL, new Versions(1, 2)));
    outbox.whenAcknowledged(KEY::equals, done::add);

    assertThat(outbox.next(copies::snapshot, 5_000)).containsInstanceOf(Outgoing.Question.class);
    assertThat(done).isEmpty();
    outbox.answeredSame(KEY, 1);

    assertThat(done).containsExactly(true);
  }

  @Test
  void lateDeltaOfADroppedReplica_isReplacedByTheStateOfItsSuccessor_alsoIfTheyWereJoined() {
    Outbox compacting = Outboxes.of(outbox.bounds(), true, copies, new RecordedLosses());
    long dropped = Versions.first(7);
    compacting
        .log()
        .append(entry(PLAIN.add(new ReplicaId(7, 1, 1), 1).delta(), Versions.upTo(dropped)));
    compacting.log().append(entry(WHOLE, Versions.upTo(2)));

    assertThat(contents(compacting.next(copies::snapshot, 5_000).orElseThrow()))
        .containsExactly(new Sent(KEY, WHOLE, true));
  }

  private static Crdt<?> renewal() {
    TimedChange<?> change = TimedChange.of(PLAIN, PLAIN, TimedChange.Context.at(0));
    change.expireAt(new ReplicaId(1, 1, 1), 60_000);
    return change.delta();
  }

  private static LogEntry entry(Crdt<?> delta, Versions versions) {
    return LogEntry.of(
        "f",
        List.of(new LogRecord(KEY, LogRecord.Kind.DELTA, new Delta(delta, 0, versions), false)));
  }
}
