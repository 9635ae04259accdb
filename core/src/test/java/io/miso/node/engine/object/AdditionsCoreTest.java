package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.GCounter;
import io.miso.crdt.PNCounter;
import io.miso.node.TestNodes;
import io.miso.node.engine.SimulatedObjects;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.Intake;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import io.miso.node.storage.Disk;
import io.miso.node.storage.ForwardingDisk;
import io.miso.node.storage.MemoryDisk;
import io.miso.node.storage.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A run of additions has the results, states and deltas of single updates. */
final class AdditionsCoreTest {
  private static final CrdtKey COUNTER =
      new CrdtKey(ObjectKey.defaultOf("f"), "counter", CrdtType.PNCOUNTER);

  private final RecordedReplication replication = new RecordedReplication(true);
  private final TimedObjects time = new TimedObjects(replication);
  private final List<StepResult> answers = new ArrayList<>();

  private SimulatedObjects objects = time.start("", Durability.NONE);

  @Test
  void additionsThatWait_makeOneDelta_andEachHasItsOwnValue() {
    add(1);

    add(1_000);

    assertThat(answers).isEqualTo(counts(1_001));
    time.passes(200);
    assertThat(replication.published).containsExactly(published().state());
  }

  @Test
  void additionsInModeSync_areAnsweredAfterTheCommit_andAsUnconfirmedWhereItFails()
      throws IOException {
    boolean[] isFull = {false};
    Disk disk = new ForwardingDisk(new MemoryDisk().mount()) {
      @Override
      public void commit(Map<Long, byte[]> written, Collection<Long> removed) throws IOException {
        if (isFull[0]) {
          throw new IOException("no space");
        }
        super.commit(written, removed);
      }
    };
    Storage storage = new Storage(disk, true, TestNodes.id(1), 0);
    objects = time.start("", storage.node().durability());
    add(3);
    assertThat(answers).isEmpty();
    storage.commit();
    time.passes(0);
    assertThat(answers).isEqualTo(counts(3));

    add(2);
    isFull[0] = true;
    assertThatIOException().isThrownBy(storage::commit);
    time.passes(0);

    StepResult unsaved = new StepResult.Refused(Operation.UNSAVED, true);
    assertThat(answers.subList(3, answers.size())).containsExactly(unsaved, unsaved);
  }

  @Test
  void amongOtherOperations_additionsComeToWhatSingleUpdatesDo() {
    for (int seed = 0; seed < 300; seed++) {
      assertThat(history(seed, true)).as("seed %d", seed).isEqualTo(history(seed, false));
    }
  }

  /** The answer to each operation, then the value of all that left for peers. */
  private static List<Object> history(int seed, boolean asChanges) {
    Random random = new Random(seed);
    RecordedReplication peers = new RecordedReplication(true);
    TimedObjects clock = new TimedObjects(peers);
    SimulatedObjects node = clock.start("", Durability.NONE);
    Map<Integer, StepResult> told = new TreeMap<>();
    List<Runnable> together = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      int number = i;
      Update update = update(random);
      Consumer<StepResult> note = result -> assertThat(told.put(number, result)).isNull();
      Consumer<Outcome> done =
          outcome -> note.accept(StepResult.of(update, PNCounter.empty(), outcome));
      together.add(
          asChanges && update instanceof Update.CounterAdd add
              ? () -> node.add(COUNTER, add.amount(), note)
              : () -> node.update(COUNTER, update, done));
      if (random.nextInt(10) == 0 || i == 199) {
        atOnce(node, together);
        together.clear();
        clock.passes(List.of(0L, 1L, 200L, 5_000L).get(random.nextInt(4)));
      }
    }
    clock.passes(200);
    assertThat(told).hasSize(200);
    Crdt<?> elsewhere = PNCounter.empty();
    for (Crdt<?> delta : peers.published) {
      elsewhere = Crdt.join(elsewhere, delta);
    }
    List<Object> all = new ArrayList<>(told.values());
    all.add(StepResult.of(new Update.CounterAdd(1), elsewhere, new Outcome.Done(elsewhere)));
    return all;
  }

  private static Update update(Random random) {
    return switch (random.nextInt(30)) {
      case 0 -> new Update.Delete();
      case 1, 2 -> new Update.CounterSubtract(1 + random.nextInt(50));
      case 3 -> new Update.CounterAdd(Long.MAX_VALUE / 2);
      case 4 -> new Update.CounterAdd(0);
      default -> new Update.CounterAdd(1 + random.nextInt(9));
    };
  }

  private void add(int times) {
    atOnce(objects, Collections.nCopies(times, () -> objects.add(COUNTER, 1, answers::add)));
  }

  /** The counter has its turn when all are in its mailbox. */
  private static void atOnce(SimulatedObjects node, List<Runnable> calls) {
    node.runner()
        .<Runnable>beside(runner -> Runnable::run)
        .tell(() -> calls.forEach(Runnable::run));
  }

  private Published published() {
    return Objects.requireNonNull(objects.table().here(COUNTER)).published();
  }

  private static List<StepResult.Count> counts(long last) {
    return LongStream.rangeClosed(1, last).mapToObj(StepResult.Count::new).toList();
  }

  @Test
  void runsOfAdditions_giveTheSameStatesAndDeltasAsSingleUpdates() {
    for (int seed = 0; seed < 200; seed++) {
      assertThat(trace(seed, true)).as("seed %d", seed).isEqualTo(trace(seed, false));
    }
  }

  /** Returns some of the states, and all deltas, of a history with a peer's writes, deletions and deadlines. */
  private static List<Object> trace(int seed, boolean asRuns) {
    Random random = new Random(seed);
    CrdtKey key =
        new CrdtKey(TestEngine.OBJECT, "c", seed % 2 == 0 ? CrdtType.PNCOUNTER : CrdtType.GCOUNTER);
    RecordedReplication peers = new RecordedReplication(true);
    TimedObjects clock = new TimedObjects(peers);
    SimulatedObjects objects = clock.start("", Durability.NONE);
    List<Object> trace = new ArrayList<>();
    for (int step = 1; step <= 100; step++) {
      Update update = step == 1 ? new Update.CounterAdd(1) : update(random);
      if (asRuns && update instanceof Update.CounterAdd add) {
        objects.add(key, add.amount(), result -> {});
      } else {
        objects.update(key, update, outcome -> {});
      }
      if (random.nextInt(15) == 0) {
        Crdt<?> theirs = key.type() == CrdtType.PNCOUNTER
            ? PNCounter.empty().add(TestEngine.PEER, step).state()
            : GCounter.empty().add(TestEngine.PEER, step).state();
        objects.way().join(List.of(new Intake.Incoming(key, theirs)), () -> {});
      }
      if (random.nextInt(150) == 0) {
        objects.update(key, new Update.Expire(300, true), outcome -> {});
      }
      clock.passes(List.of(0L, 0L, 1L, 7L, 150L).get(random.nextInt(5)));
      CrdtHandle replica = objects.table().here(key);
      if (replica != null && random.nextInt(10) == 0) {
        Published latest = replica.published();
        trace.add(List.of(
            latest.version(), latest.state(), latest.state().writeTimes().toMap()));
      }
    }
    clock.passes(200);
    trace.addAll(peers.together);
    peers.published.forEach(delta -> trace.add(delta.writeTimes().toMap()));
    return trace;
  }
}
