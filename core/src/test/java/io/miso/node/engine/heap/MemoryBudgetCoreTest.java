package io.miso.node.engine.heap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class MemoryBudgetCoreTest {

  private final HeapRoom room = new HeapRoom();
  private final MemoryBudget budget = new MemoryBudget(room, 80);
  private long replicaBytes;

  @BeforeEach
  void start() {
    room.measureReplicasBy(() -> Map.of("f", replicaBytes));
    assertThat(isTight(0, 20, 0, 0)).isFalse();
  }

  @Test
  void garbage_causesNoEviction() {
    assertThat(isTight(50, 150, 0, 0)).isFalse();
    assertThat(room.liveBytes()).isEqualTo(70);
  }

  @Test
  void eviction_startsAboveTheBudget_andEndsBelowItWithoutACollection() {
    assertThat(isTight(61, 150, 0, 0)).isTrue();
    assertThat(isTight(55, 150, 0, 0)).isTrue();
    assertThat(isTight(50, 150, 0, 0)).isFalse();
  }

  @Test
  void collection_correctsTheEstimateInBothDirections() {
    assertThat(isTight(30, 90, 90, 1)).isTrue();
    assertThat(isTight(100, 50, 50, 2)).isFalse();
    assertThat(isTight(125, 150, 50, 2)).isFalse();
    assertThat(isTight(135, 150, 50, 2)).isTrue();
  }

  @Test
  void collectionThatMeasuresNoLiveData_keepsTheEstimate() {
    assertThat(isTight(40, 70, 0, 1)).isFalse();
    assertThat(isTight(61, 150, 0, 2)).isTrue();
    assertThat(room.liveBytes()).isEqualTo(81);
  }

  @Test
  void fullHeap_isTight() {
    room.see(new HeapUse(20, 20, 200, 0), true);
    assertThat(isTight(0, 20, 20, 0)).isTrue();
  }

  private boolean isTight(long replicas, long used, long live, long collections) {
    replicaBytes = replicas;
    budget.update(new HeapUse(used, live, 200, collections), 160);
    return room.isTight();
  }
}
