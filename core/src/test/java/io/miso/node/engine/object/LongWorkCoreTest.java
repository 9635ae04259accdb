package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.OBJECT;
import static io.miso.node.engine.object.TestEngine.PEER;
import static io.miso.node.engine.object.TestEngine.counter;
import static io.miso.node.engine.object.TestEngine.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.storage.MemoryDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Work on many replicas or on large states lets other operations of the loop run in between. */
final class LongWorkCoreTest {
  private static final int MANY = 4 * ReplicaWalk.SLICE;
  private static final int ELEMENTS = 3_000;
  private static final CrdtKey SET = new CrdtKey(OBJECT, "set", CrdtType.OR_SET);
  private static final ORSet FIRST = largeSet(PEER);
  private static final ORSet SECOND = largeSet(new ReplicaId(8, 8, 1));
  private static final ORSet THIRD = largeSet(new ReplicaId(7, 7, 1));

  @Test
  void endOfALease_touchesNoReplica_andVoidsEveryFetch() {
    TestEngine node = new TestEngine("");
    CrdtKey key = counter("a");
    node.increment(key);
    done(node.engine.ensureRestored(OBJECT, ""));
    var before = node.replica(key).published();
    node.replication.isAlone = false;

    node.engine.unrestore("f");

    assertThat(node.replica(key).published()).isSameAs(before);
    assertThat(node.replica(key).readable(() -> 0)).isEmpty();
    assertThat(Copies.in(node.objects.table()).ofObject(OBJECT))
        .singleElement()
        .matches(copy -> !copy.latest().restored(), "is not offered to peers as complete");
    CompletableFuture<Long> read = node.read(key);
    node.replication.asked.get(0).proceed().run();
    assertThat(read).isCompletedWithValue(1L);
    assertThat(node.replica(key).readable(() -> 0)).isPresent();
  }

  @Test
  void fetchOfAWholeObject_marksItsReplicasInSlices() {
    TestEngine node = withUnfetchedCounters();
    CompletableFuture<Long> atResponse =
        node.engine.ensureRestored(OBJECT, "").thenApply(fetched -> fetchedCounters(node));

    node.replication.asked.get(0).proceed().run();

    assertThat(done(atResponse)).isBetween(1L, (long) ReplicaWalk.SLICE);
    assertThat(fetchedCounters(node)).isEqualTo(MANY);
  }

  @Test
  void endOfALease_stopsTheMarking() {
    TestEngine node = withUnfetchedCounters();
    CompletableFuture<Void> ended =
        node.engine.ensureRestored(OBJECT, "").thenRun(() -> node.engine.unrestore("f"));

    node.replication.asked.get(0).proceed().run();

    done(ended);
    assertThat(fetchedCounters(node)).isZero();
  }

  @Test
  void flush_sendsTheChangesOfManyObjectsInSlices() {
    TestEngine node = new TestEngine("");
    for (int i = 0; i < MANY; i++) {
      node.increment(new CrdtKey(new ObjectKey("f", "o" + i), "n" + i, CrdtType.PNCOUNTER));
    }
    List<CompletableFuture<Integer>> sent = new ArrayList<>();

    node.together(() -> {
      sent.add(node.engine.flush("f").thenApply(flushed -> node.replication.published.size()));
      sent.add(node.read(counter("other")).thenApply(value -> node.replication.published.size()));
    });

    assertThat(done(sent.get(0))).isEqualTo(MANY);
    assertThat(done(sent.get(1))).isLessThan(MANY);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 64})
  void writesDuringALargeJoin_doNotWait_andAreKept(int activateAfter) {
    TestEngine node = new TestEngine("engine.activate-after = " + activateAfter);
    node.join(SET, FIRST);
    node.apply(SET, new Update.SetAdd(Value.of("before")));
    List<CompletableFuture<Integer>> sizes = new ArrayList<>();

    node.together(() -> {
      node.join(SET, SECOND);
      sizes.add(node.change(SET, new Update.SetAdd(Value.of("during")))
          .thenApply(added -> set(node).size()));
      sizes.add(node.change(SET, new Update.SetRemove(Value.of("before")))
          .thenApply(removed -> set(node).size()));
    });

    assertThat(sizes).extracting(TestEngine::done).containsExactly(ELEMENTS + 2, ELEMENTS + 1);
    assertThat(set(node).elements())
        .hasSize(2 * ELEMENTS + 1)
        .contains(Value.of("during"))
        .doesNotContain(Value.of("before"));
  }

  @Test
  void frameWithALargeState_isJoinedInOneStep_beforeItIsAcknowledged() {
    TestEngine node = new TestEngine("");
    node.join(SET, FIRST);
    Crdt<?> five = PNCounter.empty().add(PEER, 5).state();
    List<CompletableFuture<Long>> during = new ArrayList<>();
    List<Integer> atAcknowledgement = new ArrayList<>();

    node.together(() -> {
      node.engine.join(
          List.of(new Incoming(counter("a"), five), new Incoming(SET, SECOND)),
          () -> atAcknowledgement.add(set(node).size()));
      during.add(node.read(counter("a")));
    });

    assertThat(done(during.get(0))).isZero();
    assertThat(atAcknowledgement).containsExactly(2 * ELEMENTS);
    assertThat(node.value(counter("a"))).isEqualTo(5);
  }

  @Test
  void deletionOfALargeState_isALargeJoin() {
    TestEngine node = new TestEngine("");
    node.join(SET, FIRST);
    List<CompletableFuture<Integer>> during = new ArrayList<>();

    node.together(() -> {
      node.join(SET, FIRST.delete().delta());
      during.add(node.change(SET, new Update.SetAdd(Value.of("during")))
          .thenApply(added -> set(node).size()));
    });

    assertThat(done(during.get(0))).isEqualTo(ELEMENTS + 1);
    assertThat(set(node).elements()).containsExactly(Value.of("during"));
  }

  @Test
  void concurrentLargeJoins_allReachTheDisk() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    TestEngine node = new TestEngine("", TestEngine.storage(disk.mount(), false));
    ORSet all = FIRST;
    for (int i = 1; i <= 2; i++) {
      all = all.join(largeSet(new ReplicaId(i, 99, 1)));
    }
    node.join(SET, all);
    node.commit();

    node.together(() -> {
      node.join(SET, SECOND);
      node.join(SET, THIRD);
    });
    node.commit();

    all = all.join(SECOND).join(THIRD);
    assertThat(set(node)).isEqualTo(all);
    disk.crash();
    TestEngine restarted = new TestEngine("", TestEngine.storage(disk.mount(), false));
    done(restarted.engine.ensureRestored(OBJECT, SET.name()));
    assertThat(set(restarted)).isEqualTo(all);
  }

  private static TestEngine withUnfetchedCounters() {
    TestEngine node = new TestEngine("");
    node.replication.isAlone = false;
    IntStream.range(0, MANY).forEach(i -> node.join(counter("n" + i), 1));
    return node;
  }

  private static long fetchedCounters(TestEngine node) {
    return IntStream.range(0, MANY)
        .filter(i -> node.replica(counter("n" + i)).isFetched())
        .count();
  }

  private static ORSet set(TestEngine node) {
    return (ORSet) node.replica(SET).published().state();
  }

  private static ORSet largeSet(ReplicaId writer) {
    ORSet set = ORSet.empty();
    for (int i = 0; i < ELEMENTS; i++) {
      set = set.add(writer, Value.of(writer + " element " + i)).state();
    }
    assertThat(set.weight()).isGreaterThan(LargeJoin.MAX_WEIGHT_ON_LOOP);
    return set;
  }
}
