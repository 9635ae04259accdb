package io.miso.node.settings;

import static io.miso.node.settings.ClientMemory.Outcome.ACCOUNT_LIMIT;
import static io.miso.node.settings.ClientMemory.Outcome.NODE_LIMIT;
import static io.miso.node.settings.ClientMemory.Outcome.OWNER_LIMIT;
import static io.miso.node.settings.ClientMemory.Outcome.TAKEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.settings.ClientMemory.Account;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A heap of 12,800 bytes: the reserve is 1,600, and each account is guaranteed 100. */
final class ClientMemoryTest {
  private static final long HEAP = 12_800;
  private static final long HEAP_LIMIT = HEAP / 100 * 80;

  private final ClientMemory memory = new ClientMemory(HEAP);

  @ParameterizedTest
  @ValueSource(longs = {0, HEAP / 4, HEAP / 2, HEAP_LIMIT})
  void greedyAccounts_togetherWithTheData_fitTheHeap(long dataBytes) {
    long held = 0;
    for (int i = 0; i < 11; i++) {
      memory.measured(HEAP_LIMIT - dataBytes - held, null);
      long taken = fill(memory.open(HEAP / 4));
      assertThat(taken).isGreaterThanOrEqualTo(100);
      held += taken;
    }

    assertThat(dataBytes + held).isLessThanOrEqualTo(HEAP);
  }

  @Test
  void account_leavesAQuarter_andGetsWhatAnotherReleases() {
    memory.measuredFull();
    Account first = memory.open(HEAP);
    Account second = memory.open(HEAP);

    assertThat(fill(first)).isEqualTo(1200);
    assertThat(fill(second)).isEqualTo(300);
    assertThat(memory.available(HEAP)).isEqualTo(100);
    first.give("", 1200);
    assertThat(fill(second)).isEqualTo(900);
  }

  @Test
  void growingData_shrinksTheBudget_butTheClientsOwnMemoryDoesNot() {
    Account account = memory.open(HEAP);
    account.add(3000);

    memory.measured(8000 - 3000, null);
    assertThat(account.hasRoomFor(1200)).isTrue();
    assertThat(account.hasRoomFor(1201)).isFalse();

    memory.measured(4000 - 3000, null);
    assertThat(account.isExceeded()).isTrue();
  }

  @Test
  void garbage_isCollectedOnlyBeforeARefusal() {
    AtomicInteger collections = new AtomicInteger();
    memory.measured(0, () -> {
      collections.incrementAndGet();
      memory.measured(8000, null);
    });
    Account account = memory.open(HEAP);

    assertThat(account.take("", 1200)).isEqualTo(TAKEN);
    assertThat(memory.limitFor(HEAP)).isLessThan(HEAP);
    assertThat(collections).hasValue(0);
    assertThat(account.take("", 1200)).isEqualTo(TAKEN);
    assertThat(collections).hasValue(1);
  }

  @Test
  void refusal_namesItsLimit_andReservesNothing() {
    memory.measuredFull();
    Account account = memory.open(2000, 750);

    assertThat(account.take("a", 750)).isEqualTo(TAKEN);
    assertThat(account.take("a", 1)).isEqualTo(OWNER_LIMIT);
    assertThat(account.take("", 1251)).isEqualTo(ACCOUNT_LIMIT);
    assertThat(account.take("b", 451)).isEqualTo(NODE_LIMIT);
    account.give("a", 750);
    assertThat(account.take("a", 450)).isEqualTo(TAKEN);
    assertThat(account.take("b", 750)).isEqualTo(TAKEN);
  }

  private static long fill(Account account) {
    long taken = 0;
    while (account.take("", 1) == TAKEN) {
      taken++;
    }
    return taken;
  }
}
