package io.miso.node.engine.heap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When the heap counts as full; sizes are percent of the largest. */
final class HeapGaugeCoreTest {
  private final HeapGauge gauge = new HeapGauge(80, false, false);

  @Test
  void heapThatGrowsWithoutACollection_isCollectedBeforeItIsFull_andThatDecides() {
    assertThat(look(79, 0, 0, 0)).isFalse();
    assertThat(look(81, 0, 0, 1)).as("to be collected").isTrue();
    assertThat(look(30, 30, 1, 2)).isFalse();
    assertThat(gauge.isFull()).as("it was garbage").isFalse();

    assertThat(look(82, 30, 1, 3)).isTrue();
    assertThat(look(81, 81, 2, 4)).isFalse();
    assertThat(gauge.isFull()).isTrue();
  }

  @Test
  void partialCollectionAboveTheLimit_decidesNothing_butTheRequestedOneDoes() {
    HeapGauge g1 = new HeapGauge(80, false, true);
    g1.look(new HeapUse(45, 45, 100, 1), 0);

    assertThat(g1.look(new HeapUse(89, 89, 100, 2), 1)).as("to be collected").isTrue();
    assertThat(g1.isFull()).isFalse();
    assertThat(g1.conclusive().live()).isEqualTo(45);
    g1.look(new HeapUse(46, 46, 100, 3), 2);
    assertThat(g1.isFull()).as("it was garbage").isFalse();

    assertThat(g1.look(new HeapUse(89, 89, 100, 4), 3)).isTrue();
    g1.look(new HeapUse(85, 85, 100, 5), 4);
    assertThat(g1.isFull()).isTrue();
  }

  @Test
  void partialCollectionSlightlyAboveTheLimit_leavesTheFreeBytesUnchanged() {
    HeapGauge g1 = new HeapGauge(80, false, true);
    g1.look(new HeapUse(68, 68, 100, 1), 0);

    assertThat(g1.look(new HeapUse(82, 82, 100, 2), 1)).as("to be collected").isFalse();
    assertThat(g1.freeBytes()).isEqualTo(12);

    assertThat(g1.look(new HeapUse(85, 82, 100, 2), 2)).isTrue();
    g1.look(new HeapUse(83, 83, 100, 3), 3);
    assertThat(g1.freeBytes()).isEqualTo(-3);
  }

  @Test
  void partialCollections_doNotPostponeTheOneThatEndsAFullHeap() {
    HeapGauge g1 = new HeapGauge(80, false, true);
    g1.look(new HeapUse(85, 85, 100, 1), 0);
    g1.look(new HeapUse(85, 85, 100, 2), 0);
    assertThat(g1.isFull()).isTrue();

    assertThat(g1.look(new HeapUse(78, 78, 100, 3), 400)).isFalse();
    assertThat(g1.look(new HeapUse(79, 79, 100, 4), 500)).isTrue();
  }

  @Test
  void betweenFullAndNotFull_thereIsAGap() {
    look(81, 81, 1, 0);
    assertThat(gauge.isFull()).isTrue();
    look(78, 78, 2, 1);
    assertThat(gauge.isFull()).isTrue();
    look(74, 74, 3, 2);
    assertThat(gauge.isFull()).isFalse();
    look(78, 78, 4, 3);
    assertThat(gauge.isFull()).isFalse();
  }

  /** What was deleted is garbage until somebody collects it. */
  @Test
  void fullHeap_isCollectedNowAndThen() {
    look(85, 85, 1, 0);
    look(85, 85, 2, 60_000);
    assertThat(look(85, 85, 2, 89_900)).isFalse();
    assertThat(look(85, 85, 2, 90_000)).isTrue();
    look(40, 40, 3, 90_100);
    assertThat(gauge.isFull()).isFalse();
  }

  @Test
  void heapThatALargeReadFills_isCollectedSoon_andThenLessOften() {
    long collections = 1;
    look(40, 40, collections++, 0);
    look(85, 85, collections, 100_000);
    List<Long> delays = new ArrayList<>();

    for (long delayMs = 0; delayMs <= 8_000; delayMs += 100) {
      if (look(85, 85, collections, 100_000 + delayMs)) {
        delays.add(delayMs);
        look(85, 85, ++collections, 100_000 + delayMs);
      }
    }

    assertThat(delays).containsExactly(500L, 1_000L, 2_000L, 4_000L, 8_000L);
  }

  @Test
  void whereACollectionCannotBeAskedFor_allThatIsUsedCounts_untilThereIsOne() {
    assertThat(look(90, 0, 0, 0)).isTrue();
    look(90, 0, 0, 1);
    assertThat(gauge.isFull()).isTrue();

    look(20, 20, 1, 2);
    assertThat(gauge.isFull()).isFalse();
  }

  @Test
  void nearlyFullHeap_isNotCollectedForEachBitOfGarbage() {
    look(78, 78, 1, 0);

    assertThat(look(85, 78, 1, 1)).isFalse();
    assertThat(look(90, 78, 1, 2)).isTrue();
  }

  @Test
  void heapThatIsKeptSmall_isCollectedSooner_whileCrdtsLeaveIt() {
    HeapGauge small = new HeapGauge(80, true, false);
    small.look(new HeapUse(40, 40, 100, 1), 0, true);
    look(40, 40, 1, 0);

    assertThat(small.look(new HeapUse(55, 40, 100, 1), 1, true)).isFalse();
    assertThat(small.look(new HeapUse(60, 40, 100, 1), 2, false)).isFalse();
    assertThat(gauge.look(new HeapUse(60, 40, 100, 1), 3, true)).isFalse();
    assertThat(small.look(new HeapUse(60, 40, 100, 1), 3, true)).isTrue();
  }

  @Test
  void heapThatIsKeptSmall_isCollectedSooner_ifPagesWereEvictedSinceTheLastCollection() {
    HeapGauge small = new HeapGauge(80, true, false);
    small.setEvictedPages(5);
    small.look(new HeapUse(40, 40, 100, 1), 0);
    assertThat(small.look(new HeapUse(60, 40, 100, 1), 1)).isFalse();

    small.setEvictedPages(6);
    assertThat(small.look(new HeapUse(55, 40, 100, 1), 2)).isFalse();
    assertThat(small.look(new HeapUse(60, 40, 100, 1), 3)).isTrue();
  }

  @Test
  void largeHeapWithLittleData_isCollectedLongBeforeItIsFull() {
    HeapGauge small = new HeapGauge(80, true, false);
    small.look(inMiB(40, 40), 0);

    assertThat(small.look(inMiB(130, 40), 1)).isFalse();
    assertThat(gauge.look(inMiB(140, 40), 2)).as("another collector").isFalse();
    assertThat(small.look(inMiB(140, 40), 2)).isTrue();
  }

  @Test
  void largeHeap_isNotCollectedWhileDataFillsIt_norDuringItsDeletion() {
    HeapGauge small = new HeapGauge(80, true, false);
    small.look(inMiB(40, 40), 0);
    small.setMinDataBytes(400L << 20);
    assertThat(small.look(inMiB(900, 40), 1)).isFalse();

    small.setMinDataBytes(0);
    assertThat(small.look(inMiB(900, 40), 2)).isFalse();

    for (int i = 0; i < 1_200; i++) {
      small.setMinDataBytes(0);
    }
    assertThat(small.look(inMiB(900, 40), 3)).isTrue();
  }

  @Test
  void garbage_growsOnlyInProportionToTheData() {
    HeapGauge small = new HeapGauge(80, true, false);
    small.look(inMiB(500, 500), 0);

    assertThat(small.look(inMiB(1_500, 500), 1)).isFalse();
    assertThat(small.look(inMiB(1_501, 500), 2)).isTrue();
  }

  private static HeapUse inMiB(long used, long live) {
    return new HeapUse(used << 20, live << 20, 8L << 30, 1);
  }

  @Test
  void collectionForAClient_isRequestedOnlyAfterUsageHasGrown_evenIfTheJvmIgnoresIt() {
    look(50, 40, 1, 0);
    assertThat(gauge.askIfWorthwhile()).isFalse();

    look(60, 40, 1, 1);
    assertThat(gauge.askIfWorthwhile()).isTrue();

    look(60, 40, 1, 2);
    assertThat(gauge.askIfWorthwhile()).isFalse();
  }

  private boolean look(long used, long live, long collections, long nowMs) {
    return gauge.look(new HeapUse(used, live, 100, collections), nowMs);
  }
}
