package io.miso.bench.everyday;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LedgerTest {
  private static final Duration TURN = Duration.ofSeconds(2);
  private static final int[] FIRST_KEY = {0};
  private final AtomicLong nanos = new AtomicLong();

  @Test
  void lostOrRepeatedAddition_failsTheCheck() {
    Ledger ledger = ledger(Workload.ONE_COUNTER, 100);
    run(ledger, 3);
    run(ledger, 2);

    assertThat(ledger.keysToCheck()).containsExactly(0);
    assertAccepted(ledger, 80);
    assertRejected(ledger, 79);
    assertRejected(ledger, 81);
  }

  @Test
  void rateLimiterKey_mayBeAbsentOnlyAfterItsTtl() {
    Ledger ledger = ledger(Workload.RATE_LIMITER, 1);
    run(ledger, 1);

    advance(59);
    assertRejected(ledger, 0);
    advance(1);
    assertAccepted(ledger, 0);
    assertRejected(ledger, 15);
  }

  @Test
  void rateLimiter_startsANewWindowBeforeKeysCanExpire() {
    Ledger ledger = ledger(Workload.RATE_LIMITER, 1);
    Turn first = run(ledger, 1);

    advance(40);
    assertThat(run(ledger, 1).prefix()).isEqualTo(first.prefix());
    assertAccepted(ledger, 32);
    advance(10);
    assertThat(run(ledger, 1).prefix()).isNotEqualTo(first.prefix());
    assertAccepted(ledger, 16);
  }

  @Test
  void halfOfTheSessionOperations_areReads() {
    Ledger ledger = ledger(Workload.SESSIONS, 1_000_000);
    run(ledger, 100);

    assertThat(ledger.keysToCheck().length).isBetween(720, 880);
  }

  @Test
  void keys_followTheMinstdSequence_whichOtherClientsReproduce() {
    Turn.Operations operations =
        new Turn(Workload.COUNTERS, "c", 100_000, 1, List.of(1), TURN).operations(0);

    assertThat(IntStream.generate(operations::nextKey).limit(3))
        .containsExactly(48_271, 182_605_794 % 100_000, 1_291_394_886 % 100_000);
  }

  private Ledger ledger(Workload workload, int keys) {
    return new Ledger(workload, keys, 10, nanos::get);
  }

  private static Turn run(Ledger ledger, long operationsPerCaller) {
    Turn turn = ledger.plan(TURN);
    ledger.record(turn, Collections.nCopies(turn.seeds().size(), operationsPerCaller));
    return turn;
  }

  private void advance(int seconds) {
    nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
  }

  private static void assertAccepted(Ledger ledger, long value) {
    assertThatCode(() -> ledger.check("MISO", FIRST_KEY, new long[] {value}))
        .doesNotThrowAnyException();
  }

  private static void assertRejected(Ledger ledger, long value) {
    assertThatIllegalStateException()
        .isThrownBy(() -> ledger.check("MISO", FIRST_KEY, new long[] {value}))
        .withMessageContaining("on MISO is " + value);
  }
}
