package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.OBJECT;
import static io.miso.node.engine.object.TestEngine.counter;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import io.miso.node.storage.MemoryDisk;
import io.miso.node.storage.Storage;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The debounce timers of shards, objects and CRDTs behave alike. */
final class DebounceCoreTest {
  private static final CrdtKey KEY = counter("a");
  private static final CrdtKey OTHER = counter("b");

  /** Runs a test with the lowest, a low and an unreached activation threshold. */
  @Retention(RetentionPolicy.RUNTIME)
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 100_000})
  private @interface WithEachActivation {}

  @WithEachActivation
  void continuousChanges_areSentOncePerInterval(int activateAfter) {
    TestEngine node = start(activateAfter);
    List<Long> sentAtMs = new ArrayList<>();
    for (long ms = 0; ms < 2_000; ms++) {
      if (node.replication.published.size() > sentAtMs.size()) {
        sentAtMs.add(ms);
      }
      node.increment(KEY);
      node.time.passes(1);
    }
    assertThat(sentAtMs).containsExactly(200L, 400L, 600L, 800L, 1000L, 1200L, 1400L, 1600L, 1800L);
  }

  @WithEachActivation
  void firstChangeStartsTheInterval_andLaterOnesDoNotDelayIt(int activateAfter) {
    TestEngine node = start(activateAfter);
    node.time.passes(70);
    node.increment(KEY);
    node.time.passes(199);
    node.increment(KEY);
    assertThat(node.replication.published).isEmpty();

    node.time.passes(1);
    assertThat(node.replication.published)
        .containsExactly(node.replica(KEY).published().state());
    node.time.passes(1_000);
    assertThat(node.replication.published).hasSize(1);
  }

  @WithEachActivation
  void delta_isAsOldAsItsFirstChange(int activateAfter) {
    TestEngine node = start(activateAfter);
    long startMs = node.time.nowMs;
    node.time.passes(70);
    node.increment(KEY);
    node.time.passes(30);
    node.join(KEY, 5);
    node.time.passes(169);
    node.increment(KEY);
    node.time.passes(31);
    node.increment(KEY);
    node.time.passes(50);
    flush(node);

    assertThat(deltas(node))
        .extracting(delta -> delta.sinceMs() - startMs)
        .containsExactly(70L, 300L);
  }

  @WithEachActivation
  void delta_namesItsVersions_unlessAPeersChangeCameBetween(int activateAfter) {
    TestEngine node = start(activateAfter);
    node.increment(KEY);
    long base = node.replica(KEY).published().version() - 1;
    node.increment(KEY);
    flush(node);
    node.join(KEY, 5);
    node.increment(KEY);
    flush(node);
    node.increment(KEY);
    node.join(KEY, 6);
    flush(node);
    node.increment(KEY);
    node.join(KEY, 7);
    node.increment(KEY);
    flush(node);

    assertThat(deltas(node))
        .extracting(Delta::versions)
        .containsExactly(
            new Versions(0, base + 2),
            new Versions(base + 3, base + 4),
            new Versions(base + 4, base + 5),
            Versions.UNKNOWN);
  }

  @WithEachActivation
  void intervalOfZero_endsAfterTheQueuedOperations(int activateAfter) {
    TestEngine node = start(activateAfter);
    node.increment(KEY);
    node.increment(KEY);
    node.objects.setInterval("f", Duration.ZERO);
    node.replication.published.clear();

    node.together(() -> {
      node.objects.add(KEY, 1, result -> {});
      node.objects.add(KEY, 2, result -> {});
    });
    assertThat(node.replication.published)
        .containsExactly(node.replica(KEY).published().state());

    node.increment(KEY);

    assertThat(node.replication.published).hasSize(2);
  }

  @WithEachActivation
  void newInterval_sendsPendingChanges_andAppliesToTheNext(int activateAfter) {
    TestEngine node = start(activateAfter);
    node.increment(KEY);
    node.objects.setInterval("f", Duration.ofSeconds(9));
    assertThat(node.replication.published).hasSize(1);
    node.objects.setInterval("f", Duration.ofSeconds(9));

    node.increment(KEY);
    node.time.passes(8_999);
    assertThat(node.replication.published).hasSize(1);
    node.time.passes(1);
    assertThat(node.replication.published).hasSize(2);
  }

  @WithEachActivation
  void changesOfTransactions_leaveInOneFrame_andLaterChangesDoNotOvertakeThem(int activateAfter) {
    TestEngine node = start(activateAfter);
    CrdtKey third = counter("c");
    node.increment(OTHER);
    node.time.passes(100);
    Update add = new Update.CounterAdd(5);
    node.objects.batch(Map.of(KEY, add, OTHER, add), (key, state) -> {}, () -> {});
    node.objects.batch(Map.of(KEY, add, third, add), (key, state) -> {}, () -> {});
    node.increment(KEY);

    flush(node);
    node.time.passes(1_000);

    assertThat(node.replication.together)
        .singleElement()
        .satisfies(frame -> assertThat(frame).containsOnlyKeys(KEY, OTHER, third));
    assertThat(deltas(node))
        .extracting(Delta::state)
        .containsExactly(node.replica(KEY).published().state());
  }

  @WithEachActivation
  void batchThatChangesNothing_sendsNothing_andLeavesNothing(int activateAfter) {
    TestEngine node = start(activateAfter);
    Update delete = new Update.Delete();
    node.objects.batch(Map.of(KEY, delete, OTHER, delete), (key, state) -> {}, () -> {});
    node.time.passes(1_000);

    assertThat(node.replication.together).isEmpty();
    assertThat(node.objects.table().here(KEY)).isNull();
    assertThat(node.actors()).isZero();
  }

  @Test
  void flush_waitsUntilAJoinedStateIsOnDisk_andWritesNothingTwice() throws IOException {
    Storage storage = TestEngine.storage(new MemoryDisk().mount(), false);
    TestEngine node = new TestEngine("", storage);
    node.join(KEY, 5);
    CompletableFuture<Void> flushed = node.engine.flush("f");
    assertThat(flushed).isNotDone();
    storage.commit(() -> 0);
    assertThat(flushed).isCompleted();

    CompletableFuture<Void> again = node.engine.flush("f");
    storage.commit(() -> 0);

    assertThat(again).isCompleted();
    assertThat(storage.commits().count()).isOne();
  }

  private static TestEngine start(int activateAfter) {
    return new TestEngine("engine.activate-after = " + activateAfter);
  }

  private static void flush(TestEngine node) {
    node.engine.flush(OBJECT, KEY, () -> {});
  }

  private static List<Delta> deltas(TestEngine node) {
    return node.replication.together.stream()
        .map(frame -> requireNonNull(frame.get(KEY)))
        .toList();
  }
}
