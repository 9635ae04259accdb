package io.miso.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.TestNodes;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.identity.NodeClock;
import io.miso.node.runtime.SimulatedRunner;
import io.miso.node.storage.journal.Journal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class CommittingCoreTest {
  private final List<Long> delays = new ArrayList<>();
  private long nowMs = 1_000;
  private Runnable due = () -> {};

  private final NodeClock clock = new NodeClock() {
    @Override
    public long millis() {
      return nowMs;
    }

    @Override
    public CompletableFuture<Void> after(long delayMs, Runnable action) {
      CompletableFuture<Void> timer = new CompletableFuture<>();
      delays.add(delayMs);
      due = () -> {
        action.run();
        timer.complete(null);
      };
      return timer;
    }
  };

  @Test
  void commitBegins_whenHalfOfTheIntervalIsOver_sinceTheChange() throws IOException {
    Storage storage = new Storage(new MemoryDisk().mount(), false, TestNodes.id(7), nowMs);
    List<Runnable> told = new ArrayList<>();
    var unused = SimulatedRunner.start(
        (delayMs, action) -> told.add(action),
        () -> 1,
        Committing.of(storage, Duration.ofMillis(50), clock));
    told.remove(0).run(); // the first commit, which does not wait

    changeCounter(storage, "counter");
    assertThat(told)
        .as("the timer does not wait for another commit that is under way")
        .isEmpty();
    assertThat(delays).containsExactly(25L);
    nowMs += 25;
    due.run();
    runAll(told);

    assertThat(storage.hasChanges()).isFalse();
  }

  @Test
  void load_isCheckpointedOnceTheNodeIsQuiet_butRewritingItIsNot() throws IOException {
    NodeOnStorage node = new NodeOnStorage(new Storage(
        new MemoryDisk().mount(),
        false,
        TestNodes.id(7),
        nowMs,
        new Journal.Limits(1 << 20, 100_000)));
    List<Runnable> told = new ArrayList<>();
    List<Runnable> timers = new ArrayList<>();
    var unused = SimulatedRunner.start(
        (delayMs, action) -> (delayMs > 1_000 ? timers : told).add(action),
        () -> 1,
        Committing.of(node.storage, Duration.ofMillis(50), clock));

    writeCounters(node, 10_000, told);
    writeCounters(node, 1_000, told);
    timers.remove(0).run();
    runAll(told);
    assertThat(node.storage.dirtyReplicas()).as("while writes continue").isEqualTo(10_000);

    writeCounters(node, 10, told);
    timers.remove(0).run();
    runAll(told);
    assertThat(node.storage.journal().first()).isEqualTo(node.storage.journal().next());

    writeCounters(node, 10_000, told);
    assertThat(timers).isEmpty();
    assertThat(node.storage.dirtyReplicas()).isEqualTo(10_000);
  }

  private void writeCounters(NodeOnStorage node, int count, List<Runnable> told) {
    nowMs += 1_500;
    for (int i = 0; i < count; i++) {
      node.add(NodeOnStorage.counter("c" + i), 1);
    }
    node.storage.whenSaved(() -> {});
    runAll(told);
  }

  @Test
  void fiveCommitsWithChangesFollowEachOther_andThenOnePerGap() throws IOException {
    NodeOnStorage node =
        new NodeOnStorage(new Storage(new MemoryDisk().mount(), false, TestNodes.id(7), nowMs));
    List<Runnable> told = new ArrayList<>();
    var unused = SimulatedRunner.start(
        (delayMs, action) -> told.add(action),
        () -> 1,
        Committing.of(node.storage, Duration.ofMillis(50), clock));
    runAll(told);
    List<Long> releasedMs = new ArrayList<>();
    long startMs = nowMs;

    for (int write = 0; write < 8; write++) {
      node.add(NodeOnStorage.counter("counter"), 1);
      node.storage.whenSaved(() -> releasedMs.add(nowMs - startMs));
      runAll(told);
      if (releasedMs.size() == write) {
        nowMs += delays.get(delays.size() - 1);
        due.run();
        runAll(told);
      }
    }
    node.storage.whenSaved(() -> releasedMs.add(nowMs - startMs));
    runAll(told);

    assertThat(releasedMs)
        .as("the last commit has no changes")
        .containsExactly(0L, 0L, 0L, 0L, 0L, 10L, 20L, 30L, 30L);
  }

  @Test
  void unhurriedWaiter_sharesTheNextCommit_andDoesNotPostponeIt() throws IOException {
    NodeOnStorage node =
        new NodeOnStorage(new Storage(new MemoryDisk().mount(), false, TestNodes.id(7), nowMs));
    List<Runnable> told = new ArrayList<>();
    List<String> released = new ArrayList<>();
    var unused = SimulatedRunner.start(
        (delayMs, action) -> told.add(action),
        () -> 1,
        Committing.of(node.storage, Duration.ofMillis(100), clock));
    runAll(told);
    node.add(NodeOnStorage.counter("joined"), 1);
    told.clear(); // the test node itself waits for the disk after each write

    node.storage.whenSafeShortly(isSaved -> released.add("first"));
    runAll(told);
    assertThat(delays).endsWith(25L);
    node.storage.commitEvery(Duration.ofMillis(5));
    node.storage.whenSafeShortly(isSaved -> released.add("second"));
    runAll(told);
    assertThat(delays).endsWith(5L);
    assertThat(released).isEmpty();

    due.run();
    runAll(told);
    assertThat(released).containsExactly("first", "second");
  }

  @Test
  void commitWithAThousandReplicas_doesNotWaitForItsTimer() throws IOException {
    Storage storage = new Storage(new MemoryDisk().mount(), false, TestNodes.id(7), nowMs);
    List<Runnable> told = new ArrayList<>();
    var unused = SimulatedRunner.start(
        (delayMs, action) -> told.add(action),
        () -> 1,
        Committing.of(storage, Duration.ofMillis(100), clock));
    runAll(told);

    for (int i = 1; i < 1_000; i++) {
      changeCounter(storage, "counter" + i);
    }
    runAll(told);
    assertThat(storage.hasChanges()).isTrue();

    changeCounter(storage, "last");
    runAll(told);
    assertThat(storage.hasChanges()).isFalse();
  }

  @Test
  void alarmThatAnotherCommitHasOvertaken_startsNoSecondOne() throws IOException {
    Storage storage = new Storage(new MemoryDisk().mount(), false, TestNodes.id(7), nowMs);
    List<Runnable> told = new ArrayList<>();
    var unused = SimulatedRunner.start(
        (delayMs, action) -> told.add(action),
        () -> 1,
        Committing.of(storage, Duration.ofMillis(50), clock));
    runAll(told);

    changeCounter(storage, "first");
    storage.whenSaved(() -> changeCounter(storage, "second"));
    nowMs += 25;
    due.run();
    runAll(told);

    assertThat(storage.hasChanges())
        .as("the second change waits for its own deadline")
        .isTrue();
  }

  private static void changeCounter(Storage storage, String name) {
    Published empty = Published.empty(CrdtType.PNCOUNTER, true);
    PNCounter one = PNCounter.empty().add(new ReplicaId(0, 7, 1), 1).state();
    new CrdtHandle(NodeOnStorage.counter(name), storage.node().durability(), empty)
        .publish(Published.of(one, true, 1, 0, null, 0), one);
  }

  private static void runAll(List<Runnable> told) {
    while (!told.isEmpty()) {
      told.remove(0).run();
    }
  }

  @Test
  void betweenStepsOfCompaction_aCommitHasItsTurn() throws IOException {
    List<String> done = new ArrayList<>();
    Storage storage =
        new Storage(new SparseDisk(new MemoryDisk().mount(), done), true, TestNodes.id(7), nowMs);
    done.clear();
    List<Runnable> told = new ArrayList<>();
    var unused = SimulatedRunner.start(
        (delayMs, action) -> told.add(action),
        () -> 1,
        Committing.of(storage, Duration.ofMillis(50), clock));

    told.remove(0).run();
    storage.knowsMore();
    storage.whenSaved(() -> done.add("saved"));
    while (!told.isEmpty()) {
      told.remove(0).run();
    }

    assertThat(done).containsExactly("step", "step", "saved", "step", "nothing to gain");
  }

  @Test
  void inModeSync_aCommitWaitsForThoseWhomTheLastOneAnswered() throws IOException {
    Callers callers = new Callers();
    callers.come(3);
    callers.run();
    assertThat(callers.groups).containsExactly(3);

    callers.come(2);
    callers.run();
    assertThat(callers.groups).containsExactly(3);
    assertThat(delays).as("as long as the commit took").containsExactly(5L);

    callers.come(1);
    callers.run();
    assertThat(callers.groups).containsExactly(3, 3);

    due.run(); // too late to mean anything
    callers.come(1);
    callers.run();
    assertThat(callers.groups).containsExactly(3, 3);
  }

  @Test
  void inModeSync_oneCallerNeverWaits_norDoThoseWhoComeLate() throws IOException {
    Callers callers = new Callers();
    for (int count : List.of(1, 1, 3)) {
      callers.come(count);
      callers.run();
    }
    nowMs += 5;
    callers.come(1);
    callers.run();

    assertThat(callers.groups).containsExactly(1, 1, 3, 1);
    assertThat(delays).isEmpty();
  }

  @Test
  void inModeSync_whereCallersDoNotComeBack_fewCommitsWait() throws IOException {
    Callers callers = new Callers();
    for (int i = 0; i < 100; i++) {
      callers.come(i % 2 == 0 ? 2 : 1);
      callers.run();
      if (callers.groups.size() == i) {
        nowMs += 5;
        due.run();
        callers.run();
      }
    }

    assertThat(callers.groups).hasSize(100);
    assertThat(delays).hasSize(3);
  }

  @Test
  void inModeSync_afterACommitThatStalled_theNextWaitsForHalfOfTheIntervalAtMost()
      throws IOException {
    Callers callers = new Callers();
    callers.commitMs = 2_000;
    callers.come(2);
    callers.run();

    callers.come(1);
    callers.run();

    assertThat(delays).containsExactly(25L);
  }

  @Test
  void inModeSync_peersAreNotWaitedFor_andDoNotWait() throws IOException {
    Callers callers = new Callers();
    List<String> others = new ArrayList<>();
    callers.come(1);
    callers.storage.whenSafe(isSafe -> others.add("acknowledged"));
    callers.run();
    callers.come(1);
    callers.run();
    assertThat(callers.groups).containsExactly(1, 1);

    callers.come(2);
    callers.run();
    callers.come(1);
    callers.run();
    callers.storage.whenSaved(() -> others.add("sent"));
    callers.run();

    assertThat(callers.groups).containsExactly(1, 1, 2, 1);
    assertThat(others).containsExactly("acknowledged", "sent");
  }

  /** Of a disk whose commits take some time. */
  private final class Callers {
    private final List<Runnable> told = new ArrayList<>();
    private final Storage storage;

    /** How many were answered by each commit. */
    private final List<Integer> groups = new ArrayList<>();

    private int answered;
    private long commitMs = 5;

    Callers() throws IOException {
      Disk slow = new ForwardingDisk(new MemoryDisk().mount()) {
        @Override
        public void commit(Map<Long, byte[]> written, Collection<Long> removed) throws IOException {
          nowMs += commitMs;
          super.commit(written, removed);
        }
      };
      storage = new Storage(slow, true, TestNodes.id(7), nowMs);
      var unused = SimulatedRunner.start(
          (delayMs, action) -> told.add(action),
          () -> 1,
          Committing.of(storage, Duration.ofMillis(50), clock));
      run();
    }

    void come(int count) {
      for (int i = 0; i < count; i++) {
        var unused = storage.node().births().next(); // something to write
        storage.whenSafeToAnswer(isSafe -> answered++);
      }
    }

    void run() {
      while (!told.isEmpty()) {
        told.remove(0).run();
        if (answered > 0) {
          groups.add(answered);
          answered = 0;
        }
      }
    }
  }

  /** Has three steps to gain something by. */
  private static final class SparseDisk implements Disk {
    private final Disk disk;
    private final List<String> done;
    private int steps = 3;

    SparseDisk(Disk disk, List<String> done) {
      this.disk = disk;
      this.done = done;
    }

    @Override
    public void read(Reader reader) throws IOException {
      disk.read(reader);
    }

    @Override
    public void commit(Map<Long, byte[]> written, Collection<Long> removed) throws IOException {
      disk.commit(written, removed);
    }

    @Override
    public boolean compact() {
      boolean gains = steps-- > 0;
      done.add(gains ? "step" : "nothing to gain");
      return gains;
    }

    @Override
    public void close() {
      disk.close();
    }
  }
}
