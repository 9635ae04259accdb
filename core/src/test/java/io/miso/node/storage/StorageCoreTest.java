package io.miso.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.KnownNodes;
import io.miso.grpc.replication.v1.NodeAddress;
import io.miso.node.Effort;
import io.miso.node.TestNodes;
import io.miso.node.engine.SimulatedObjects;
import io.miso.node.engine.object.EngineScope;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.function.FunctionUses;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class StorageCoreTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey COUNTER = new CrdtKey(OBJECT, "counter", CrdtType.PNCOUNTER);
  private static final CrdtKey SET = new CrdtKey(OBJECT, "set", CrdtType.OR_SET);
  private static final NodeId FRESH = TestNodes.id(7);

  private final MemoryDisk disk = new MemoryDisk();
  private final List<String> told = new ArrayList<>();

  /** A node on the disk, without peers. */
  private static final class Node {
    final Storage storage;
    final SimulatedObjects objects;

    Node(MemoryDisk disk) throws IOException {
      this(disk, 0);
    }

    Node(MemoryDisk disk, long nowMs) throws IOException {
      this(new Storage(disk.mount(), false, FRESH, nowMs));
    }

    Node(Storage storage) {
      this(storage, storage.node());
    }

    Node(Storage storage, StoredNode kept) {
      this.storage = storage;
      objects = new SimulatedObjects(
          TestNodes.settings(""),
          kept.births(),
          () -> 0,
          new FunctionUses(() -> 0, 9),
          new RecordedReplication(true),
          kept.durability(),
          (delayMs, action) -> {
            if (delayMs == 0) {
              action.run();
            }
          },
          EngineScope.Observer.NOBODY);
      objects.load(kept.copies().take());
    }

    void update(CrdtKey key, Update update) {
      objects.update(key, update, answered -> {});
    }

    Crdt<?> state(CrdtKey key) {
      CrdtHandle handle = objects.table().get(key);
      return handle == null ? key.type().empty() : handle.published().state();
    }
  }

  @Test
  void firstStart_takesTheFreshId_andLaterOnesGoOnUnderIt() throws Exception {
    Node first = new Node(disk);
    first.update(COUNTER, new Update.CounterAdd(1));
    first.storage.commit();
    Node second = new Node(disk);
    second.update(COUNTER, new Update.CounterAdd(2));
    second.update(SET, new Update.SetAdd(Value.of("x")));

    assertThat(first.storage.node().id()).isEqualTo(FRESH);
    assertThat(second.storage.node().id()).isEqualTo(FRESH);
    assertThat(List.of(first.storage.node().incarnation(), second.storage.node().incarnation()))
        .containsExactly(1L, 2L);
    PNCounter counter = (PNCounter) second.state(COUNTER);
    assertThat(counter.value()).isEqualTo(3);
    assertThat(counter.additions()).as("the disk may be an old copy").hasSize(2);
    assertThat(((ORSet) second.state(SET)).context().replicas())
        .as("and another one under a name of its own")
        .containsExactly(
            new ReplicaId(0, 7, second.storage.node().births().given().last()));
  }

  @Test
  void incarnation_isHigherThanThatOfAnyStart_thatTheDiskForgot() throws Exception {
    assertThat(new Node(disk, 5_000).storage.node().incarnation()).isEqualTo(5);
    assertThat(new Node(disk, 5_000).storage.node().incarnation()).isEqualTo(6);
    assertThat(new Node(disk, 900_000).storage.node().incarnation()).isEqualTo(900);
    assertThat(new Node(disk, 1_000).storage.node().incarnation()).isEqualTo(901);
  }

  @Test
  void whatANodeKnewOfOthers_outlivesAStartThatEndsHalfWay() throws Exception {
    FunctionTable known = FunctionTable.newBuilder()
        .addRows(FunctionRow.newBuilder().setNodeId(TestNodes.id(9).toBytes()))
        .build();
    Storage first = new Node(disk).storage;
    KnownNodes peers = KnownNodes.newBuilder()
        .addNodes(NodeAddress.newBuilder().setHost("10.0.0.9").setPort(5001))
        .build();
    first.knows(() -> known, () -> Map.of(TestNodes.id(9), 5));
    first.met(() -> peers);
    first.commit();

    assertThat(new Node(disk).storage.node().known()).isEqualTo(known);
    StoredNode third = new Node(disk).storage.node();

    assertThat(third.known()).isEqualTo(known);
    assertThat(third.absentHours()).containsExactly(Map.entry(TestNodes.id(9), 5));
    assertThat(third.peers()).isEqualTo(peers);
  }

  /** Else a replica id would be given out again after a restart. */
  @Test
  void namesThatWereGivenOut_beforeACommitThatAnErrorEnded_areWrittenWithTheNext()
      throws Exception {
    Disk sound = disk.mount();
    AtomicBoolean failing = new AtomicBoolean();
    Storage storage = new Storage(
        new ForwardingDisk(sound) {
          @Override
          public void commit(Map<Long, byte[]> written, Collection<Long> removed)
              throws IOException {
            if (failing.get()) {
              throw new OutOfMemoryError("no heap left");
            }
            sound.commit(written, removed);
          }
        },
        false,
        FRESH,
        0);
    ReplicaId given = storage.node().births().next();
    failing.set(true);
    assertThatThrownBy(storage::commit).isInstanceOf(OutOfMemoryError.class);
    failing.set(false);
    storage.commit();

    assertThat(new Node(disk).storage.node().births().next()).isNotEqualTo(given);
  }

  /** A removal reads the checkpoint that it deletes. */
  @Test
  void whatChanged_beforeACommitThatCouldNotRead_isWrittenWithTheNext() throws Exception {
    Node first = new Node(disk);
    first.update(COUNTER, new Update.CounterAdd(1));
    first.storage.commit();
    Disk sound = disk.mount();
    AtomicBoolean failing = new AtomicBoolean();
    Storage storage = new Storage(
        new ForwardingDisk(sound) {
          @Override
          public byte @Nullable [] record(long number) throws IOException {
            if (failing.get()) {
              throw new IOException("cannot be read");
            }
            return sound.record(number);
          }
        },
        false,
        FRESH,
        0);
    Node second = new Node(storage);
    second.update(SET, new Update.SetAdd(Value.of("x")));
    storage.node().durability().stored().discard(COUNTER);
    failing.set(true);
    assertThatThrownBy(storage::commit).isInstanceOf(IOException.class);
    failing.set(false);
    storage.commit();

    assertThat(disk.states()).isEqualTo(Map.of(SET, second.state(SET)));
  }

  @Test
  void uncommittedWrite_isLost_andItsReplicaIdIsNotIssuedAgain() throws Exception {
    Node first = new Node(disk);
    first.storage.commit();
    first.update(COUNTER, new Update.CounterAdd(1));
    Node second = new Node(disk);
    second.update(SET, new Update.SetAdd(Value.of("x")));

    assertThat(second.state(COUNTER).isEmpty()).isTrue();
    assertThat(((ORSet) second.state(SET)).context().replicas())
        .hasSize(1)
        .doesNotContainAnyElementsOf(first.state(COUNTER).replicas());
  }

  @Test
  void actions_runInOrder_onceWhatChangedBeforeIsOnDisk_andNotWhileThatFails() throws Exception {
    Node node = new Node(disk);
    disk.full(true);
    node.update(COUNTER, new Update.CounterAdd(1));
    node.storage.whenSaved(() -> told.add("saved " + disk.states().keySet()));
    node.storage.whenSafe(isSaved -> told.add("safe " + isSaved));
    assertThatThrownBy(node.storage::commit).hasMessageContaining("no space");
    assertThat(told).containsExactly("safe false");
    assertThat(node.storage.refusal()).isPresent();

    node.storage.whenSaved(() -> told.add("later"));
    disk.full(false);
    node.storage.commit();

    assertThat(told).containsExactly("safe false", "saved [" + COUNTER + "]", "later");
    assertThat(node.storage.refusal()).isEmpty();
  }

  @Test
  void elementOfALargeSet_costsLittle_andTheDiskDoesNotGrowWithoutEnd() throws Exception {
    Node node = new Node(disk);
    for (int i = 0; i < 20_000; i++) {
      node.update(SET, new Update.SetAdd(Value.of("element " + i)));
    }
    node.storage.commit();
    long whole = disk.bytes();
    long before = disk.written();
    for (int i = 0; i < 100; i++) {
      node.update(SET, new Update.SetAdd(Value.of("one more " + i)));
      node.storage.commit();
    }
    assertThat(disk.written() - before).isLessThan(100 * 8_000L);

    for (int i = 0; i < 30_000; i++) {
      node.update(SET, new Update.SetAdd(Value.of("element " + i % 5)));
      if (i % 10 == 0) {
        node.storage.commit();
      }
    }
    node.storage.commit();
    assertThat(disk.bytes()).isLessThan(4 * whole);
    assertThat(disk.states()).containsEntry(SET, node.state(SET));
  }

  /** The copy's thread changes it while another one commits, and some commits fail. */
  @Test
  void whateverTheThreadsDo_theDiskHasWhatOthersMayBeTold() throws Exception {
    Node node = new Node(disk);
    AtomicBoolean over = new AtomicBoolean();
    List<CrdtKey> keys = List.of(COUNTER, SET);
    CompletableFuture<Void> functions = CompletableFuture.runAsync(() -> {
      Random random = new Random(1);
      for (int i = 0; i < Effort.of(20_000, 100_000); i++) {
        node.update(COUNTER, new Update.CounterAdd(1));
        Value element = Value.of("element " + random.nextInt(3_000));
        node.update(
            SET,
            random.nextInt(3) > 0 ? new Update.SetAdd(element) : new Update.SetRemove(element));
      }
      over.set(true);
    });
    Random random = new Random(2);
    int compared = 0;
    while (!over.get() || compared < 100) {
      disk.full(random.nextInt(10) == 0);
      try {
        node.storage.commit();
      } catch (IOException full) {
        continue;
      }
      Map<CrdtKey, Crdt<?>> saved = disk.states();
      Map<CrdtKey, Crdt<?>> durable = new HashMap<>();
      for (CrdtKey key : keys) {
        CrdtHandle handle = node.objects.table().get(key);
        if (handle != null && !handle.durable().state().isEmpty()) {
          durable.put(key, handle.durable().state());
        }
      }
      assertThat(saved).isEqualTo(durable);
      compared++;
    }
    functions.get();
    disk.full(false);
    node.storage.commit();
    assertThat(disk.states()).containsEntry(COUNTER, node.state(COUNTER));
    assertThat(disk.states()).containsEntry(SET, node.state(SET));
  }
}
