package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.OBJECT;
import static io.miso.node.engine.object.TestEngine.PEER;
import static io.miso.node.engine.object.TestEngine.counter;
import static io.miso.node.engine.object.TestEngine.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.TestNodes;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.engine.table.ForwardingStoredReplicas;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.SavedCrdt;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.UnavailableException;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.storage.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A counter whose checkpoint cannot be read. */
final class DamagedReplicaCoreTest {
  private static final CrdtKey KEY = counter("damaged");

  private final List<CrdtKey> damaged = new ArrayList<>();
  private final MemoryDisk disk = new MemoryDisk();
  private final TestEngine node =
      new TestEngine("", TestEngine.storage(disk.mount(), false), Damaging::new);
  private final PNCounter written;
  private final ReplicaId writer;

  private final class Damaging extends ForwardingStoredReplicas {
    private Damaging(StoredReplicas target) {
      super(target);
    }

    @Override
    public List<SavedCrdt> read(ObjectKey object, String name) {
      if (damaged.contains(counter(name))) {
        throw new DamagedReplicaException(object, name, null);
      }
      return super.read(object, name);
    }

    @Override
    public List<CrdtKey> damaged(@Nullable CrdtKey after, int limit) {
      return damaged.stream()
          .skip(after == null ? 0 : damaged.indexOf(after) + 1L)
          .limit(limit)
          .toList();
    }

    @Override
    public void discard(CrdtKey key) {
      damaged.remove(key);
      super.discard(key);
    }
  }

  DamagedReplicaCoreTest() throws IOException {
    done(node.add(KEY, 5));
    node.increment(counter("intact"));
    written = (PNCounter) node.replica(KEY).published().state();
    writer = written.replicas().iterator().next();
    node.evict(KEY);
    damaged.add(KEY);
  }

  @Test
  void withoutAPeer_operationsFail_andTheNameIsStillListed() {
    assertRefused(node.add(KEY, 1));
    assertRefused(node.add(KEY, 1));
    assertThat(node.transact(List.of(KEY.name()), all -> all.lookup(KEY.name())))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseExactlyInstanceOf(UnavailableException.class);

    assertThat(node.value(counter("intact"))).isEqualTo(1);
    assertThat(done(node.engine.list(OBJECT))).containsExactly(KEY, counter("intact"));
  }

  @Test
  void fetchThatFindsNothing_doesNotMakeItAbsent() {
    node.replication.isAlone = false;
    for (int attempt = 0; attempt < 2; attempt++) {
      CompletableFuture<StepResult> write = node.add(KEY, 1);
      node.replication.asked.remove(0).proceed().run();
      assertRefused(write);
    }
  }

  @Test
  void peersDelta_isNoValue() {
    node.join(KEY, 3);

    assertRefused(node.add(KEY, 1));
  }

  @Test
  void peersDelta_isReportedAsRejected_unlikeTheOtherStatesOfItsFrame() {
    List<String> events = new ArrayList<>();
    PNCounter delta = PNCounter.empty().add(PEER, 3).state();

    node.engine.join(
        List.of(new Incoming(KEY, delta), new Incoming(counter("intact"), delta)),
        new JoinReport(key -> events.add("rejected " + key.name()), null, change -> {}, null),
        () -> events.add("joined"));

    assertThat(events).containsExactly("rejected damaged", "joined");
    assertThat(node.value(counter("intact"))).isEqualTo(4);
  }

  @Test
  void damageThatNoPeerRepairs_doesNotBlockTheRest() {
    IntStream.range(0, 1_000).forEach(number -> damaged.add(0, counter("lost " + number)));
    node.replication.isAlone = false;
    node.replication.holders =
        new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));

    node.time.passes(11_000);

    assertThat(node.replication.asked).extracting(asked -> asked.name()).contains(KEY.name());
  }

  @Test
  void peersFullState_repairsIt_underANewReplicaId() throws IOException {
    node.replication.isAlone = false;
    CompletableFuture<StepResult> write = node.add(KEY, 1);

    joinFull(written.add(PEER, 3).state());
    node.replication.asked.remove(0).proceed().run();

    assertThat(done(write)).isEqualTo(TestEngine.count(9));
    assertThat(node.replica(KEY).published().replica()).isNotNull().isNotEqualTo(writer);
    assertThat(node.objects.table().count("f")).isEqualTo(2);
    node.evict(KEY);
    assertThat(node.objects.table().count("f")).isEqualTo(2);
    assertThat(node.objects.table().countHere("f")).isZero();
    assertThat(new TestEngine("", TestEngine.storage(disk.mount(), false)).value(KEY))
        .isEqualTo(9);
  }

  @Test
  void knownDamage_isFetchedWithoutARead() {
    node.replication.isAlone = false;
    node.replication.holders =
        new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));

    node.time.passes(6_000);

    assertThat(node.replication.asked)
        .extracting(asked -> asked.name())
        .containsExactly(KEY.name());
  }

  @Test
  void deletion_removesTheDamage() throws IOException {
    CompletableFuture<Boolean> deleted = node.engine.deleteDamaged(OBJECT, KEY.name());
    assertThat(node.value(KEY)).isZero();
    node.commit();

    assertThat(done(deleted)).isTrue();
    assertThat(node.value(KEY)).isZero();
    assertThat(node.objects.table().count("f")).isEqualTo(1);
  }

  @Test
  void syncCoversIt_butHasNoStateToSend() {
    Copies copies = Copies.in(node.objects.table());

    assertThat(copies.mayHaveChanged(KEY, ChangeNumbers.NONE)).isTrue();
    assertThat(copies.changes(OBJECT, ChangeNumbers.NONE, 0).next(9, 1_000)).contains(KEY);
    assertThat(copies.snapshot(KEY)).isNull();
  }

  private void joinFull(PNCounter state) {
    node.engine.join(List.of(new Incoming(KEY, state, true)), () -> {});
  }

  private static void assertRefused(CompletableFuture<StepResult> write) {
    assertThat(done(write)).isInstanceOfSatisfying(StepResult.Refused.class, refused -> {
      assertThat(refused.refused().reason()).isEqualTo(Reason.UNAVAILABLE);
      assertThat(refused.refused().message()).contains("'damaged'", "is damaged");
    });
  }
}
