package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.OBJECT;
import static io.miso.node.engine.object.TestEngine.counter;
import static io.miso.node.engine.object.TestEngine.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.CrdtType;
import io.miso.node.SeededCases;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.ForwardingStoredReplicas;
import io.miso.node.engine.table.SavedCrdt;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import io.miso.node.replication.audit.DigestTable;
import io.miso.node.replication.audit.Fingerprints;
import io.miso.node.site.Prefixes;
import io.miso.node.state.Inventory;
import io.miso.node.storage.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Counts, digests, scans and back-pressure when replicas are only on disk. */
final class EvictedStateCoreTest {
  private final List<String> reads = new ArrayList<>();
  private final List<Runnable> heldCheckpoints = new ArrayList<>();
  private MemoryDisk disk = new MemoryDisk();
  private boolean holdsCheckpoints;
  private TestEngine node = start();

  private final class Observed extends ForwardingStoredReplicas {
    private Observed(StoredReplicas target) {
      super(target);
    }

    @Override
    public List<SavedCrdt> read(ObjectKey object, String name) {
      reads.add(name);
      return super.read(object, name);
    }

    @Override
    public void checkpoint(List<? extends CrdtHandle> replicas, Runnable done) {
      if (holdsCheckpoints) {
        heldCheckpoints.add(() -> super.checkpoint(replicas, done));
      } else {
        super.checkpoint(replicas, done);
      }
    }
  }

  @Test
  void countsAndDigests_matchTheStates_whateverIsEvictedLoadedDroppedOrRestarted() {
    SeededCases.forAll(
        getClass(),
        "countsAndDigests_matchTheStates_whateverIsEvictedLoadedDroppedOrRestarted",
        random -> {
          disk = new MemoryDisk();
          node = start();
          Map<CrdtKey, Long> values = new HashMap<>();
          for (int step = 0; step < 30; step++) {
            act(random, values);
            assertMatches(values, random);
          }
        });
  }

  private void act(RandomGenerator random, Map<CrdtKey, Long> values) {
    CrdtKey key = new CrdtKey(
        new ObjectKey("f", "o" + random.nextInt(2)), "n" + random.nextInt(4), CrdtType.PNCOUNTER);
    switch (random.nextInt(8)) {
      case 0 -> evictAll();
      case 1 -> {
        commit();
        node = start();
      }
      case 2 -> {
        node.apply(key, new Update.Delete());
        values.remove(key);
      }
      case 3 -> assertThat(node.value(key)).isEqualTo(values.getOrDefault(key, 0L));
      case 4 -> node.time.passes(40_000);
      default -> {
        node.increment(key);
        values.merge(key, 1L, Long::sum);
      }
    }
  }

  private void assertMatches(Map<CrdtKey, Long> values, RandomGenerator random) {
    CrdtTable table = node.objects.table();
    Map<String, Integer> objects = new TreeMap<>();
    values.keySet().forEach(key -> objects.merge(key.object().objectId(), 1, Integer::sum));
    assertThat(new Inventory(() -> table).objects("f")).isEqualTo(objects);
    assertThat(table.countObjects("f")).isEqualTo(objects.size());
    List<CrdtHandle> all = List.copyOf(table.ofFunction("f"));
    assertThat(table.count("f")).isEqualTo(all.size());
    assertThat(all.stream().filter(CrdtHandle::hasContent).map(CrdtHandle::key))
        .containsExactlyInAnyOrderElementsOf(values.keySet());

    // A bound at a key's hash divides its range, which then has to be read from disk.
    long first =
        all.isEmpty() ? 0 : KeyHash.of(all.get(random.nextInt(all.size())).key());
    DigestTable digests = new DigestTable(table, List.of("f"), Prefixes.ALL);
    for (long from : List.of(0L, first, first + 1)) {
      long expected = 0;
      for (CrdtHandle each : all) {
        long hash = KeyHash.of(each.key());
        if (Long.compareUnsigned(hash, from) >= 0 && each.durable().isLive()) {
          expected += KeyHash.with(hash, StoredReplicas.digestOf(each.durable().state()));
        }
      }
      assertThat(Fingerprints.sum(digests, from)).isEqualTo(expected);
    }
  }

  @Test
  void droppedReplica_isAbsentBeforeItsCheckpointIsRemoved() {
    node.increment(counter("a"));
    node.increment(counter("b"));
    evictAll();
    node.apply(counter("a"), new Update.Delete());
    node.time.passes(1_000);
    commit();

    node.time.passes(120_000);

    assertThat(node.engine.lifeCycle(counter("a"))).isEqualTo(LifeCycle.ABSENT);
    assertThat(node.value(counter("a"))).isZero();
    assertThat(done(node.engine.list(OBJECT))).containsExactly(counter("b"));
  }

  @Test
  void newName_isNotLookedUpOnDisk() {
    node.increment(counter("old"));
    evictAll();

    node.increment(counter("new"));
    node.increment(new CrdtKey(new ObjectKey("f", "other"), "old", CrdtType.PNCOUNTER));

    assertThat(reads).isEmpty();
  }

  @Test
  void scans_spanPagesOnDisk_andListEachNameOnce() {
    List<CrdtKey> keys =
        IntStream.range(10_000, 12_100).mapToObj(i -> counter("n" + i)).toList();
    keys.forEach(node::increment);
    evictAll();
    IntStream.range(0, 21).forEach(i -> node.increment(keys.get(100 * i)));
    CrdtTable table = node.objects.table();

    assertThat(table.countHere("f")).isEqualTo(21);
    assertThat(done(node.engine.list(OBJECT))).isEqualTo(keys);
    assertThat(table.scans().evictedNames(OBJECT, "n120", 1_000)).hasSize(99);
    assertThatThrownBy(() -> table.scans().keys(OBJECT, any -> true, 2_000))
        .isInstanceOf(LimitException.class)
        .hasMessageContaining("in pages");
  }

  @Test
  void writesThatOutrunEviction_wait_andAreAppliedOnceItCatchesUp() {
    node.time.heap.tighten(true);
    node.time.heap.allow(600);
    holdsCheckpoints = true;
    node.increment(counter("first"));
    node.time.passes(400);
    commit();
    node.time.passes(200);
    assertThat(heldCheckpoints).isNotEmpty();

    List<CompletableFuture<StepResult>> writes =
        IntStream.range(0, 400).mapToObj(i -> node.add(counter("n" + i), 1)).toList();

    assertThat(node.engine.isEvictionBehind()).isTrue();
    assertThat(writes.stream().filter(CompletableFuture::isDone)).hasSizeBetween(290, 310);

    holdsCheckpoints = false;
    heldCheckpoints.forEach(Runnable::run);
    commit();
    node.time.passes(50);

    assertThat(writes).allMatch(write -> TestEngine.count(1).equals(write.getNow(null)));
  }

  private TestEngine start() {
    try {
      return new TestEngine("", TestEngine.storage(disk.mount(), false), Observed::new);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void evictAll() {
    node.time.heap.tighten(true);
    for (int i = 0; i < 4; i++) {
      node.time.passes(1_000);
      commit();
    }
    node.time.heap.tighten(false);
  }

  private void commit() {
    try {
      node.commit();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
