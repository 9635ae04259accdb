package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.PNCounter;
import io.miso.grpc.replication.v1.FailoverRoles;
import io.miso.grpc.replication.v1.StoredCopy;
import io.miso.node.engine.table.ForwardingStoredReplicas;
import io.miso.node.engine.table.Intake;
import io.miso.node.engine.table.OrderedCopy;
import io.miso.node.engine.table.SavedCrdt;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.storage.MemoryDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The replicas of a function with failover on a node that is not its primary. */
final class FrozenFunctionCoreTest {
  private static final CrdtKey KEY = TestEngine.counter("key");

  private final MemoryDisk disk = new MemoryDisk();
  private final List<String> loaded = new ArrayList<>();
  private final TestEngine node;

  FrozenFunctionCoreTest() throws IOException {
    node = new TestEngine(
        "",
        TestEngine.storage(disk.mount(), false),
        stored -> new ForwardingStoredReplicas(stored) {
          @Override
          public List<SavedCrdt> read(ObjectKey object, String name) {
            loaded.add(name);
            return super.read(object, name);
          }
        });
  }

  private OrderedCopy freeze() {
    return node.engine
        .table()
        .ordered()
        .obtain(StoredCopy.newBuilder()
            .setIsComplete(true)
            .setRoles(FailoverRoles.newBuilder().setFunction("f"))
            .build());
  }

  private void replayTombstone() {
    Crdt<?> tombstone =
        PNCounter.empty().add(TestEngine.PEER, 1).state().delete().state();
    node.engine.replay(
        List.of(new Intake.Incoming(KEY, tombstone, true)), new CompletableFuture<>());
  }

  private void idle() throws IOException {
    for (int step = 0; step < 60; step++) {
      node.time.passes(5_000);
      node.commit();
    }
  }

  @Test
  void tombstone_staysUntilThisNodeIsThePrimary() throws IOException {
    OrderedCopy copy = freeze();
    replayTombstone();

    idle();
    assertThat(disk.states()).containsOnlyKeys(KEY);

    copy.startRecording(new OrderedCopy.Recording(1, commit -> {}, () -> {}));
    idle();
    assertThat(disk.states()).isEmpty();
  }

  @Test
  void erasure_removesEverything_andLoadsNoEvictedContent() throws IOException {
    List<CrdtKey> evicted = Stream.of("a", "b", "c").map(TestEngine::counter).toList();
    CrdtKey inMemory = TestEngine.counter("d");
    evicted.forEach(node::increment);
    node.increment(inMemory);
    freeze();
    replayTombstone();
    node.evict(inMemory);
    assertThat(node.value(inMemory)).isEqualTo(1);
    loaded.clear();

    node.engine.erase(Stream.concat(evicted.stream(), Stream.of(inMemory, KEY)).toList(), () -> {});
    node.commit();

    assertThat(loaded).isSubsetOf(KEY.name());
    assertThat(node.engine.table().count("f")).isZero();
    assertThat(node.engine.table().countObjects("f")).isZero();
    assertThat(disk.states()).isEmpty();
    assertThat(disk.notAsIndexed()).isEmpty();
  }
}
