package io.miso.node.engine.heap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class HeapSharesTest {
  private static final HeapUse FULL = new HeapUse(2_600, 2_600, 3_200, 1);

  private final HeapShares shares = new HeapShares();

  @Test
  void smallFunctions_shareAnAllowance_whichEvictionsRenew() {
    assertThat(refused(10, 10).only()).containsExactly("large");
    assertThat(refused(100, 10).only()).containsExactlyInAnyOrder("large", "a");
    assertThat(refused(60, 60)).isEqualTo(Fullness.ALL);
    assertThat(refused(0, 60).only()).containsExactly("large");
  }

  @Test
  void nextShortage_hasANewAllowance() {
    assertThat(refused(10, 10).includes("a")).isFalse();
    assertThat(shares.withRoom()).isEqualTo(Fullness.NONE);
    assertThat(refused(60, 60).includes("a")).isFalse();
  }

  @Test
  void heapThatNoFunctionHasFilled_refusesAll() {
    assertThat(shares.whenFull(FULL, Map.of("a", 10L))).isEqualTo(Fullness.ALL);
  }

  @Test
  void exhaustedHeap_refusesAll() {
    assertThat(shares.whenFull(new HeapUse(3_100, 3_100, 3_200, 1), Map.of("large", 2_000L)))
        .isEqualTo(Fullness.ALL);
  }

  private Fullness refused(long a, long b) {
    return shares.whenFull(FULL, Map.of("large", 2_000L, "a", a, "b", b));
  }
}
