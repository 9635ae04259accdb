package io.miso.node.replication.outbox;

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
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A delta that extends a deadline may arrive after the value has expired on the peer. */
final class LateRenewalCoreTest {
  private static final CrdtKey KEY = new CrdtKey(ObjectKey.defaultOf("f"), "a", CrdtType.PNCOUNTER);
  private static final PNCounter PLAIN =
      PNCounter.empty().add(new ReplicaId(1, 1, 1), 5).state();
  private static final Crdt<?> RENEWAL = renewal();
  private static final Crdt<?> WHOLE = Crdt.join(PLAIN, RENEWAL);

  private final HeldCopies copies = new HeldCopies();
  private final LogReview review = new LogReview(copies, Duration.ofMinutes(1));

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

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lateRenewal_isSentAsTheWholeState_fromEitherQueue(boolean byKey) {
    Outbox outbox =
        new Outbox(new Outbox.Bounds(2, 1 << 20, 1 << 20, 60_000), review, new RecordedLosses());
    if (byKey) {
      outbox.add(KEY, new Delta(RENEWAL, 0, new Versions(1, 2)));
    } else {
      outbox.log().append(entry(RENEWAL, new Versions(1, 2)));
    }

    Packing.Outgoing.Shipment sent =
        (Packing.Outgoing.Shipment) outbox.next(copies::snapshot, 5_000).orElseThrow();

    assertThat(sent.entries()).isEmpty();
    assertThat(sent.items())
        .containsExactly(
            new Packing.Outgoing.Item(KEY, WHOLE, Packing.Outgoing.Kind.FULL, Versions.upTo(2)));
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
