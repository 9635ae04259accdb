package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.counter;
import static io.miso.node.engine.object.TestEngine.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.PNCounter;
import io.miso.node.TestNodes;
import io.miso.node.engine.heap.HeapUse;
import io.miso.node.engine.table.Intake;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Evicted replicas cannot fill the heap by coming back. */
final class LoadLimitsCoreTest {
  private static final int COUNTERS = 3_000;
  private static final CrdtKey LAST = numbered(COUNTERS - 1);

  private final TestEngine node = TestEngine.withDisk("");

  LoadLimitsCoreTest() throws IOException {
    IntStream.range(0, COUNTERS).forEach(number -> node.increment(numbered(number)));
  }

  @Test
  void replicaThatWasOnlyRead_isEvictedAgain_withoutACommit() throws IOException {
    node.evict(LAST);
    node.engine.unrestore("f");
    assertThat(node.value(LAST)).isEqualTo(1);

    node.time.passes(90_000);

    assertThat(node.engine.lifeCycle(LAST)).isEqualTo(LifeCycle.EVICTED);
  }

  @Test
  void deletionsOnAFullHeap_stopAfterAnAllowance_untilThereIsRoom() throws IOException {
    node.evict(LAST);
    setFull(true);

    List<CompletableFuture<StepResult>> deletions = IntStream.range(0, COUNTERS)
        .mapToObj(number -> node.change(numbered(number), new Update.Delete()))
        .toList();
    node.time.passes(6_000);

    assertThat(done(deletions.get(0))).isNotInstanceOf(StepResult.Refused.class);
    assertThat(done(deletions.get(COUNTERS - 1)))
        .isInstanceOfSatisfying(
            StepResult.Refused.class,
            refused -> assertThat(refused.refused().reason()).isEqualTo(Reason.LIMIT));
    assertThat(takenOfPeer()).as("a peer's tombstone").isEmpty();

    CompletableFuture<Long> read = node.read(LAST);
    setFull(false);
    node.time.passes(100);
    assertThat(done(read)).isEqualTo(1);
  }

  @Test
  void readsOnAFullHeap_continueAsEvictionsFreeMemory() throws IOException {
    node.evict(LAST);
    setFull(true);
    node.time.heap.tighten(true);

    List<CompletableFuture<Long>> reads = IntStream.range(0, COUNTERS)
        .mapToObj(number -> node.read(numbered(number)))
        .toList();
    node.time.passes(3_000);

    assertThat(reads).allMatch(read -> done(read) == 1);
    assertThat(takenOfPeer()).hasSize(1);
  }

  @Test
  void expiryOnAFullHeap_waitsForRoom() throws IOException {
    IntStream.range(0, COUNTERS)
        .forEach(number -> node.apply(numbered(number), new Update.Expire(100_000, true)));
    node.evict(LAST);
    setFull(true);
    node.time.heap.loaded(1 << 30);

    node.time.passes(15_000);
    assertThat(node.objects.table().countHere("f")).isZero();

    setFull(false);
    node.time.passes(2_000);
    assertThat(node.engine.lifeCycle(LAST)).isNotEqualTo(LifeCycle.EVICTED);
  }

  @Test
  void handOver_loadsABoundedNumberAtATime() throws IOException {
    node.evict(LAST);
    node.replication.holders =
        new Holders(false, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));

    node.time.passes(120_000);

    assertThat(node.objects.table().countHere("f")).isBetween(1_000, 2_000);
  }

  private List<Intake.Incoming> takenOfPeer() {
    return new Intake(node.objects.table(), node.time.heap)
        .take(List.of(new Intake.Incoming(LAST, PNCounter.empty())), key -> false)
        .states();
  }

  /** A full heap has room left for a few hundred loads. */
  private void setFull(boolean full) {
    node.time.heap.see(new HeapUse(0, 0, 0, 0), full);
    node.time.heap.loaded((2 << 20) - 50_000);
  }

  private static CrdtKey numbered(int number) {
    return counter("counter-" + number);
  }
}
