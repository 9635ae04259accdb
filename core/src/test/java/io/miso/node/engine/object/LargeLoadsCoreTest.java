package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.OBJECT;
import static io.miso.node.engine.object.TestEngine.PEER;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.GSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.engine.heap.HeapUse;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.ForwardingStoredReplicas;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.SavedCrdt;
import io.miso.node.engine.watch.Watch;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.operation.WatchedNames;
import io.miso.node.storage.MemoryDisk;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Large values are evicted, and come back only as fast as the heap can take them. */
final class LargeLoadsCoreTest {
  private static final int VALUE_BYTES = 500_000;
  private static final long HEAP_BYTES = 24L * VALUE_BYTES;
  private static final List<CrdtKey> KEYS = IntStream.range(0, 24)
      .mapToObj(number -> new CrdtKey(OBJECT, "set-" + number, CrdtType.GSET))
      .toList();

  private static final GSet LARGE = GSet.empty()
      .add(new ReplicaId(8, 8, 1), Value.of("x".repeat(VALUE_BYTES)))
      .state();

  private int reads;

  private final TestEngine node = new TestEngine(
      "",
      TestEngine.storage(new MemoryDisk().mount(), false),
      stored -> new ForwardingStoredReplicas(stored) {
        @Override
        public List<SavedCrdt> read(ObjectKey object, String name) {
          reads++;
          return super.read(object, name);
        }
      });

  LargeLoadsCoreTest() throws IOException {
    KEYS.forEach(key -> node.join(key, LARGE));
  }

  @Test
  void valueOfSeveralMegabytes_isEvicted_andListedWithoutBeingRead() throws IOException {
    CrdtKey large = KEYS.get(0);
    IntStream.range(0, 5)
        .forEach(i -> node.apply(large, new Update.SetAdd(Value.of(i + "x".repeat(VALUE_BYTES)))));
    evictAll();

    assertThat(node.objects
            .table()
            .names()
            .page(OBJECT, "", "", 100, node.time.nowMs)
            .crdts())
        .containsExactlyInAnyOrderElementsOf(KEYS);
    assertThat(reads).isZero();

    node.apply(large, new Update.SetAdd(Value.of("last")));
    assertThat(((GSet) node.replica(large).published().state()).elements()).hasSize(7);
  }

  @Test
  void valuesThatExpireTogether_areLoadedInGroups() throws IOException {
    KEYS.forEach(key -> node.apply(key, new Update.Expire(100_000, true)));
    evictAll();

    node.time.passes(12_000);
    assertThat(reads).isBetween(1, 10);

    evictUntil(() -> KEYS.stream().noneMatch(node.objects.table()::hasContent));
  }

  @Test
  void batchOfAPeer_isJoinedInParts_ifItsReplicasDoNotFitTogether() throws IOException {
    evictAll();
    GSet delta = GSet.empty().add(PEER, Value.of("theirs")).delta();
    AtomicBoolean isJoined = new AtomicBoolean();

    node.engine.join(
        KEYS.stream().map(key -> new Incoming(key, delta)).toList(), () -> isJoined.set(true));
    assertThat(isJoined).isFalse();

    evictUntil(isJoined::get);
    for (CrdtKey key : KEYS) {
      CrdtHandle replica = node.objects.table().ofName(OBJECT, key.name()).get(0);
      assertThat(((GSet) replica.published().state()).elements()).hasSize(2);
    }
  }

  @Test
  void watchOfMoreThanTheHeapHolds_isRefused() throws IOException {
    evictAll();

    try (Watch watch = node.engine.watch(OBJECT, new WatchedNames.Everything(), () -> {})) {
      node.time.passes(20_000);

      assertThat(watch.failure()).rootCause().isInstanceOf(LimitException.class);
      assertThat(reads).isLessThan(KEYS.size() * 2 / 3);
    }
  }

  @Test
  void expiryWithoutFreeMemory_releasesWhatItHasLoaded_andContinuesAfterEvictions()
      throws IOException {
    KEYS.forEach(key -> node.apply(key, new Update.Expire(100_000, true)));
    evictAll();
    node.time.heap.see(new HeapUse(0, 0, 100 * VALUE_BYTES, 0), true);

    evictUntil(() -> KEYS.stream().noneMatch(node.objects.table()::hasContent));
  }

  @Test
  void joinsThatWaitInVain_shareOneFurtherAllowance() throws IOException {
    evictAll();
    node.time.heap.allowLoads(0);
    GSet delta = GSet.empty().add(PEER, Value.of("theirs")).delta();

    KEYS.forEach(key -> node.join(key, delta));
    node.time.passes(20_000);

    assertThat(reads).isBetween(5, 10);
  }

  private void evictAll() throws IOException {
    node.evict(KEYS.get(0));
    assertThat(node.objects.table().heapBytes()).isZero();
    node.time.heap.see(new HeapUse(0, 0, HEAP_BYTES, 0), false);
    measure();
    reads = 0;
  }

  private void measure() {
    node.time.heap.allowLoads(HEAP_BYTES / 4 - node.objects.table().heapBytes());
  }

  private void evictUntil(BooleanSupplier isDone) throws IOException {
    node.time.heap.tighten(true);
    for (int step = 0; step < 600 && !isDone.getAsBoolean(); step++) {
      node.time.passes(100);
      node.commit();
      measure();
      assertThat(node.objects.table().heapBytes()).isLessThan(HEAP_BYTES / 2);
    }
    assertThat(isDone.getAsBoolean()).isTrue();
  }
}
