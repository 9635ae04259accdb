package io.miso.node.storage;

import static io.miso.node.storage.NodeOnStorage.OBJECT;
import static io.miso.node.storage.NodeOnStorage.counter;
import static io.miso.node.storage.NodeOnStorage.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.Value;
import io.miso.node.Effort;
import io.miso.node.TestNodes;
import io.miso.node.engine.replica.Operation;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.Step;
import io.miso.node.operation.Steps;
import io.miso.node.operation.Update;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Scans;
import io.miso.node.storage.journal.Journal;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class JournalCoreTest {
  private static final CrdtKey COUNTER = counter("counter");
  private static final CrdtKey SET = set("set");
  private static final CrdtKey STOCK = new CrdtKey(OBJECT, "stock", CrdtType.BOUNDED_COUNTER);
  private static final Journal.Limits TINY = new Journal.Limits(2_000, 10);

  private final MemoryDisk disk = new MemoryDisk();

  @Test
  void changeToACounter_takesAFewBytesBeyondItsName() throws IOException {
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    long before = disk.written();

    IntStream.range(100, 600).forEach(i -> node.add(counter("device-" + i), 1));
    node.storage.commit();

    assertThat((disk.written() - before) / 500).isLessThanOrEqualTo("device-100".length() + 14L);
  }

  @Test
  void countersThatKeepChanging_areNeverCheckpointed_andTheJournalStaysBounded()
      throws IOException {
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    for (int commit = 0; commit < 500; commit++) {
      IntStream.range(0, 50).forEach(i -> node.add(counter("device-" + i), 1));
      node.storage.commit();
    }

    assertThat(disk.written()).isGreaterThan(6 * Journal.Limits.SMALL.bytes());
    assertThat(disk.bytes()).isLessThan(3 * Journal.Limits.SMALL.bytes());
    assertThat(node.stored().totals()).isEmpty();
    assertThat(new NodeOnStorage(disk.mount()).value(counter("device-7"))).isEqualTo(500);
  }

  @Test
  void renewalsOfALongValue_areDeltas_andNeedNoCheckpoint() throws IOException {
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    List<CrdtKey> sessions = IntStream.range(0, 10)
        .mapToObj(i -> new CrdtKey(OBJECT, "s" + i, CrdtType.LWW_REGISTER))
        .toList();
    sessions.forEach(key -> node.update(key, new Update.RegisterAssign(Value.of("x".repeat(400)))));
    for (int commit = 0; commit < 200; commit++) {
      for (CrdtKey key : sessions) {
        node.update(key, new Update.Expire(Deadlines.NEVER / 2 + commit, false));
      }
      node.storage.commit();
    }

    assertThat(disk.written()).isBetween(Journal.Limits.SMALL.bytes(), 200 * 10 * 120L);
    assertThat(node.stored().totals()).isEmpty();
    assertThat(new NodeOnStorage(disk.copied().mount()).state(sessions.get(7)))
        .isEqualTo(node.state(sessions.get(7)));
  }

  @Test
  void replay_findsCheckpoints_whetherTheyAreAdjacentOrFarApart() throws IOException {
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    IntStream.range(100, 200).forEach(i -> node.add(counter("c" + i), 1));
    node.idle();
    List<String> changed = List.of("c100", "c100 new", "c101", "c150", "c150 new", "c199");
    changed.forEach(name -> node.add(counter(name), 10));
    node.storage.commit();

    NodeOnStorage restarted = new NodeOnStorage(disk.mount());

    assertThat(changed)
        .map(name -> restarted.value(counter(name)))
        .containsExactly(11L, 10L, 11L, 11L, 10L, 11L);
    assertThat(restarted.stored().count(OBJECT)).isEqualTo(102);
    assertThat(disk.notAsIndexed()).isEmpty();
  }

  @Test
  void nodeAtRest_writesNothing() throws IOException {
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    node.add(COUNTER, 1);
    node.add(STOCK, 1);
    node.idle();
    long before = disk.written();

    node.objects.read(COUNTER, outcome -> {});
    assertThat(node.isInMemory(COUNTER)).isTrue();
    node.idle();

    assertThat(node.isInMemory(COUNTER)).isFalse();
    assertThat(disk.written()).isEqualTo(before);
  }

  @Test
  void largeSet_isNotRewritten_whenItIsEvictedOrRecoveredAfterEachChange() throws IOException {
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    node.addElements(SET, "element ", 5_000);
    node.idle();
    long before = disk.written();

    for (int round = 0; round < 6; round++) {
      assertThat(node.isInMemory(SET)).isFalse();
      node.addElements(SET, "round " + round, 1);
      node.storage.commit();
      if (round % 2 == 0) {
        node.idle();
      } else {
        node = new NodeOnStorage(disk.mount());
      }
    }

    assertThat(disk.written() - before).isLessThan(node.state(SET).weight() / 4);
    assertThat(((ORSet) node.state(SET)).size()).isEqualTo(5_006);
    assertThat(disk.notAsIndexed()).isEmpty();
  }

  @Test
  void start_loadsOnlyWhatHasToBeInMemory() throws IOException {
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    CrdtKey awaited = counter("awaited");
    SessionId session = new SessionId(1, 1);
    node.add(COUNTER, 5);
    node.add(STOCK, 5);
    Steps steps = new Steps(session, 1, 0, List.of(new Step.Change(new Update.CounterAdd(5))));
    node.objects.way().submit(awaited, new Operation.Perform(steps, new CompletableFuture<>()));
    node.storage.commit();
    node.storage.drain(() -> true);

    NodeOnStorage second = new NodeOnStorage(disk.mount());
    assertThat(Stream.of(COUNTER, STOCK, awaited).filter(second::isInMemory))
        .containsExactly(STOCK, awaited);
    assertThat(second.value(COUNTER)).isEqualTo(5);

    second.objects.way().confirmed(awaited, session, 1);
    second.idle();
    NodeOnStorage third = new NodeOnStorage(disk.mount());
    assertThat(third.isInMemory(awaited)).isFalse();
    assertThat(third.value(awaited)).isEqualTo(5);
  }

  @Test
  void stopWithTime_leavesNoJournal() throws IOException {
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    node.add(COUNTER, 5);
    node.storage.commit();
    node.storage.drain(() -> false);
    assertThat(journalEntries()).isEqualTo(1);

    node.storage.drain(() -> true);

    assertThat(journalEntries()).isZero();
    assertThat(disk.states()).containsEntry(COUNTER, node.state(COUNTER));
  }

  @Test
  void shortenedJournal_keepsNoEarlierEntry_andLosesNoLaterWrite() throws IOException {
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    IntStream.range(0, 500).forEach(i -> node.add(counter("device-" + i), 1));
    node.storage.commit();

    node.storage.shortenJournal();
    assertThat(node.storage.isShorteningJournal()).isTrue();
    int writes = 0;
    for (; writes < 10 && node.storage.isShorteningJournal(); writes++) {
      var unused = node.storage.maintain();
      node.add(COUNTER, 1);
      node.storage.commit(() -> 0);
    }

    assertThat(node.storage.isShorteningJournal()).isFalse();
    assertThat(journalEntries()).isEqualTo(writes);
    NodeOnStorage next = new NodeOnStorage(disk.mount());
    assertThat(next.value(counter("device-7"))).isEqualTo(1);
    assertThat(next.value(COUNTER)).isEqualTo(writes);
  }

  private int journalEntries() throws IOException {
    KeyValueStore store = DiskStore.open(disk.copied().mount());
    return Scans.page(store, Keys.entries(0, Long.MAX_VALUE), 100).entries().size();
  }

  @Test
  void nameThatIsUsedAgain_hasNothingOfItsPredecessor() throws IOException {
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    node.add(COUNTER, 5);
    node.idle();
    node.update(COUNTER, new Update.Delete());
    node.idle();
    assertThat(disk.states()).isEmpty();

    node.add(COUNTER, 2);
    node.storage.commit();

    assertThat(((PNCounter) new NodeOnStorage(disk.mount()).state(COUNTER)).additions())
        .singleElement()
        .satisfies(entry -> assertThat(entry.total()).isEqualTo(2));
  }

  @Test
  void lifeThatIsOver_leavesNothingOnDisk() throws IOException {
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    node.add(COUNTER, 5);
    node.idle();
    node.add(counter("only in the journal"), 1);
    node.storage.commit();
    InterruptedRejoin.leaveOn(disk.mount(), TestNodes.id(2));

    Storage second = new NodeOnStorage(disk.mount()).storage;
    assertThat(second.takeLeft())
        .singleElement()
        .satisfies(left -> assertThat(left.states()).hasSize(2));
    second.over(TestNodes.id(1));
    second.commit();

    KeyValueStore store = DiskStore.open(disk.mount());
    assertThat(Scans.page(store, Keys.ALL, 100).entries())
        .as("two copies of the metadata of a node that is no voter")
        .hasSize(2 * EnumSet.complementOf(EnumSet.of(Keys.Meta.VOTER)).size());
  }

  /** Some writes fail after they have taken effect. */
  @Test
  void afterEveryWrite_aStartFindsTheLastCommitOrTheOneInFlight() throws IOException {
    for (int seed = 0; seed < Effort.of(3, 100); seed++) {
      new RandomRun(seed).run();
    }
  }

  private static final class RandomRun {
    private static final List<CrdtKey> KEYS = Stream.concat(
            IntStream.range(0, 20).mapToObj(i -> counter("name " + i)),
            Stream.of(set("name 0"), set("small"), set("large")))
        .toList();

    private final int seed;
    private final Random random;
    private final MemoryDisk disk = new MemoryDisk();
    private final List<MemoryDisk> crashes = new ArrayList<>();
    private boolean failing;

    private RandomRun(int seed) {
      this.seed = seed;
      this.random = new Random(seed);
    }

    private void run() throws IOException {
      NodeOnStorage node = start();
      node.addElements(set("large"), "element ", 400);
      node.storage.commit();
      for (int step = 0; step < 150; step++) {
        Map<CrdtKey, Crdt<?>> before = disk.states();
        crashes.clear();
        change(node);
        commitUntilItSucceeds(node);
        Map<CrdtKey, Crdt<?>> after = states(node);
        assertThat(disk.states()).as("seed %d", seed).isEqualTo(after);
        for (MemoryDisk crashed : crashes) {
          assertThat(crashed.states()).as("seed %d", seed).isIn(before, after);
        }
        if (random.nextInt(20) == 0) {
          node.pass(random.nextInt(60_000));
        } else if (random.nextInt(20) == 0) {
          crashes.clear();
          node = start();
          crashes.forEach(crashed -> assertThat(crashed.states()).isEqualTo(after));
          assertThat(states(node)).as("seed %d", seed).isEqualTo(after);
        }
        assertThat(disk.notAsIndexed()).as("seed %d", seed).isEmpty();
      }
    }

    private void change(NodeOnStorage node) {
      for (int left = 1 + random.nextInt(4); left > 0; left--) {
        CrdtKey key = random.nextBoolean() ? set("large") : KEYS.get(random.nextInt(KEYS.size()));
        Value element = Value.of("element " + random.nextInt(500));
        Update update = key.type() == CrdtType.PNCOUNTER
            ? new Update.CounterAdd(1)
            : random.nextBoolean() ? new Update.SetAdd(element) : new Update.SetRemove(element);
        boolean deletes = random.nextInt(key.equals(set("large")) ? 300 : 6) == 0;
        node.update(key, deletes ? new Update.Delete() : update);
      }
    }

    private void commitUntilItSucceeds(NodeOnStorage node) throws IOException {
      failing = true;
      try {
        node.storage.commit();
      } catch (IOException injected) {
        assertThat(injected).hasMessage("injected");
      }
      failing = false;
      node.storage.commit();
    }

    private static Map<CrdtKey, Crdt<?>> states(NodeOnStorage node) {
      Map<CrdtKey, Crdt<?>> states = new HashMap<>();
      KEYS.forEach(key -> states.put(key, node.state(key)));
      states.values().removeIf(Crdt::isEmpty);
      return states;
    }

    private NodeOnStorage start() throws IOException {
      Disk unreliable = new ForwardingDisk(disk.mount()) {
        @Override
        public void commit(Map<Long, byte[]> written, Collection<Long> removed) throws IOException {
          boolean fails = failing && random.nextInt(5) == 0;
          if (!fails || random.nextBoolean()) {
            super.commit(written, removed);
            crashes.add(disk.copied());
          }
          if (fails) {
            throw new IOException("injected");
          }
        }
      };
      return new NodeOnStorage(new Storage(unreliable, false, TestNodes.id(1), 0, TINY));
    }
  }
}
