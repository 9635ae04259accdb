package io.miso.node.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ExpiryDebtTest {
  private final ExpiryDebt debt = new ExpiryDebt();

  @Test
  void evictions_delayWrites_onlyWhileTheyOutrunExpiry() {
    evict(2 * ExpiryDebt.ALLOWANCE);
    debt.expired(1_000, true);
    assertThat(debt.isExceeded()).as("a backlog alone").isFalse();

    evict(ExpiryDebt.ALLOWANCE + 1_500);
    debt.expired(1_000, true);
    assertThat(debt.isExceeded()).isTrue();
    debt.expired(1_000, true);
    assertThat(debt.isExceeded()).isFalse();
  }

  @Test
  void debt_endsWithTheBacklog() {
    debt.expired(1_000, true);
    evict(2 * ExpiryDebt.ALLOWANCE);

    debt.expired(1, false);

    assertThat(debt.isExceeded()).isFalse();
  }

  private void evict(long count) {
    LongStream.range(0, count).forEach(i -> debt.evicted());
  }
}
