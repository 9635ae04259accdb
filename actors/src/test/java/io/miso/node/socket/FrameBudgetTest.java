package io.miso.node.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.settings.ClientMemory;
import org.junit.jupiter.api.Test;

final class FrameBudgetTest {
  private static final int MIB = 1 << 20;

  private final ClientMemory memory = new ClientMemory();

  @Test
  void largeFrames_leaveRoomForSmallOnes_whichAreLimitedToo() {
    FrameBudget budget = new FrameBudget(memory, MIB);

    assertThat(budget.change(0, MIB)).isTrue();
    for (int i = 0; i < 16; i++) {
      assertThat(budget.change(0, MIB / 16)).isTrue();
    }
    assertThat(budget.change(0, 1)).isFalse();
    assertThat(budget.change(MIB, MIB + 1)).isFalse();
  }

  @Test
  void fullHeap_refusesFramesWithinTheirOwnLimit() {
    FrameBudget budget = new FrameBudget(memory, Long.MAX_VALUE);
    int frameBytes = (int) (Runtime.getRuntime().maxMemory() / 64);
    for (int i = 0; i < 8; i++) {
      assertThat(budget.change(0, frameBytes)).isTrue();
    }

    memory.measuredFull();

    assertThat(budget.change(0, frameBytes)).isFalse();
  }
}
