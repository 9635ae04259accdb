package io.miso.node.engine.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CountingMap;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.FilledTable;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Watched;
import io.miso.node.operation.WatchedNames;
import io.miso.node.operation.WatchedNames.Everything;
import io.miso.node.operation.WatchedNames.One;
import io.miso.node.operation.WatchedNames.Prefix;
import io.miso.node.settings.ClientMemory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class WatchCoreTest {
  private static final ReplicaId REPLICA = new ReplicaId(9, 9, 1);
  private static final ObjectKey OBJECT = new ObjectKey("f", "o");
  private static final CompletableFuture<Void> RESTORED = CompletableFuture.completedFuture(null);

  private final FilledTable table = new FilledTable();
  private final AtomicInteger told = new AtomicInteger();

  @Test
  void whatThereIs_isTakenFirst_thenChanges_eachAsItIsWhenTaken() {
    CrdtHandle handle = put("a", 1);
    Watch watch = watch(new Everything());
    assertThat(told).hasValue(1);
    assertThat(watch.isComplete()).isFalse();

    handle.publish(counter(2), null);
    assertThat(taken(watch)).containsExactly("a=2");
    assertThat(watch.isComplete()).isTrue();
    assertThat(told).as("nothing new").hasValue(1);

    handle.publish(counter(3), null);
    handle.publish(counter(4), null);
    assertThat(told).as("once until all is taken").hasValue(2);
    assertThat(taken(watch)).containsExactly("a=4");
  }

  @Test
  void watchOfNothing_isCompleteAtOnce_andTold() {
    Watch watch = watch(new Prefix("x"));

    assertThat(told).hasValue(1);
    assertThat(watch.take()).isNull();
    assertThat(watch.isComplete()).isTrue();
  }

  @Test
  void lastOfTheFirstValues_completes_beforeAnybodyFindsNothingMore() {
    put("a", 1);
    put("b", 1);
    Watch watch = watch(new Everything());

    watch.take();
    assertThat(watch.isComplete()).isFalse();
    watch.take();
    assertThat(watch.isComplete()).isTrue();
  }

  @Test
  void watch_isToldOfWhatItIsAbout_andOfNothingElse() {
    Watch one = watch(new One("ab", CrdtType.PNCOUNTER));
    Watch otherType = watch(new One("ab", CrdtType.GCOUNTER));
    Watch prefix = watch(new Prefix("ab"));
    Watch all = watch(new Everything());
    put("a", 1);
    put("ab", 2);
    put("abc", 3);
    CrdtHandle elsewhere =
        handle(new CrdtKey(new ObjectKey("f", "other"), "ab", CrdtType.PNCOUNTER));
    elsewhere.publish(counter(9), null);
    table.put(elsewhere);

    assertThat(taken(one)).containsExactly("ab=2");
    assertThat(taken(otherType)).isEmpty();
    assertThat(taken(prefix)).containsExactly("ab=2", "abc=3");
    assertThat(taken(all)).containsExactly("a=1", "ab=2", "abc=3");
  }

  @Test
  void deletedCrdt_isTakenWithoutAState_alsoOnceItsCopyWasDropped() {
    CrdtHandle handle = put("a", 1);
    Watch watch = watch(new Everything());
    taken(watch);

    handle.publish(deleted(1), null);
    table.remove(handle);
    assertThat(taken(watch)).containsExactly("a=none");

    put("a", 5);
    assertThat(taken(watch)).as("a new copy of the same").containsExactly("a=5");
  }

  @Test
  void expiryOfAFieldOfASmallHash_isAChange() {
    Value one = Value.of(1);
    CountingMap hash = CountingMap.empty().put(REPLICA, 1, Value.of(2), one).state();
    hash = hash.put(REPLICA, 1, one, one).state().expire(REPLICA, 1, one, 100).state();
    Published published = Published.of(hash, true, 1, 0, REPLICA, 0);
    CrdtHandle handle = handle(new CrdtKey(OBJECT, "hash", CrdtType.COUNTING_MAP));
    handle.publish(published.asOf(50), null);
    table.put(handle);
    Watch watch = watch(new Everything());
    assertThat(taken(watch)).hasSize(1);

    handle.publish(published.asOf(100), null);

    assertThat(taken(watch)).hasSize(1);
  }

  @Test
  void readerThatFollowsTheChanges_hasTheStateBefore_unlessItMissesTooMany() {
    CrdtHandle handle = put("a", 1);
    Watch watch = watch(new Everything());
    Watched.Since first = since(watch);
    assertThat(first.before()).isNull();

    handle.publish(counter(2), null);
    Watched.Since second = since(watch);
    assertThat(second.before()).isSameAs(first.state());
    assertThat(second.state()).isSameAs(handle.visible());

    for (int changes = 0; changes < 1_100; changes++) {
      handle.publish(counter(3 + changes), null);
    }
    assertThat(since(watch).before()).as("an old state is not kept").isNull();
  }

  private static Watched.Since since(Watch watch) {
    return Objects.requireNonNull(watch.take()).since().get();
  }

  @Test
  void copyWithoutContent_isNothingToBeginWith() {
    CrdtHandle handle = put("a", 1);
    handle.publish(deleted(1), null);
    Watch watch = watch(new Everything());
    table.put(handle(key("b")));

    assertThat(taken(watch)).isEmpty();
  }

  @Test
  void copyThatWasRead_andIsWrittenLater_isTold() {
    CrdtHandle handle = handle(key("a"));
    table.put(handle);
    Watch one = watch(new One("a", CrdtType.PNCOUNTER));
    Watch all = watch(new Everything());
    handle.publish(counter(1), null);

    assertThat(taken(one)).containsExactly("a=1");
    assertThat(taken(all)).containsExactly("a=1");
  }

  @Test
  void closedWatch_isMarkedByNothing_alsoWhereItWasClosedBeforeItBegan() {
    CrdtHandle handle = put("a", 1);
    CompletableFuture<Void> restored = new CompletableFuture<>();
    Watch late = table.table().watch(OBJECT, new Everything(), told::incrementAndGet);
    late.beginAfter(restored);
    late.close();
    restored.complete(null);
    Watch closed = watch(new Everything());
    taken(closed);
    told.set(0);
    closed.close();
    handle.publish(counter(2), null);
    put("b", 1);

    assertThat(told).hasValue(0);
    assertThat(taken(late)).isEmpty();
    assertThat(taken(closed)).isEmpty();
  }

  @Test
  void whatCannotBeRestored_endsTheWatch() {
    Watch watch = table.table().watch(OBJECT, new Everything(), told::incrementAndGet);
    watch.beginAfter(CompletableFuture.failedFuture(new NodeLeftException()));

    assertThat(told).hasValue(1);
    assertThat(watch.failure()).hasRootCauseInstanceOf(NodeLeftException.class);
  }

  /** Copies come, change and go while watches begin at any moment and their readers take whenever they are told. */
  @Test
  void lastStateOfEachCopy_isSeen_howeverReadersAndWritersMeet() throws Exception {
    for (int round = 0; round < 200; round++) {
      FilledTable shared = new FilledTable();
      ExecutorService threads = Executors.newCachedThreadPool();
      try {
        List<Reader> readers = new ArrayList<>();
        List<Future<?>> running = new ArrayList<>();
        for (int writer = 0; writer < 3; writer++) {
          String name = "c" + writer;
          running.add(threads.submit(() -> write(shared, name)));
        }
        for (WatchedNames names :
            List.of(new Everything(), new One("c1", CrdtType.PNCOUNTER), new Prefix("c2"))) {
          Reader reader = new Reader(shared, names);
          readers.add(reader);
          running.add(threads.submit(reader));
        }
        for (Future<?> each : running) {
          each.get(20, TimeUnit.SECONDS);
        }
        for (Reader reader : readers) {
          assertThat(reader.watch.failure()).isNull();
        }
      } finally {
        threads.shutdownNow();
      }
    }
  }

  private static final int LAST = 500;

  private static void write(FilledTable shared, String name) {
    CrdtHandle handle = handle(key(name));
    shared.put(handle);
    for (int i = 1; i <= LAST; i++) {
      if (i % 100 == 0) {
        handle.publish(deleted(i), null);
        shared.remove(handle);
        handle = handle(key(name));
        shared.put(handle);
      }
      handle.publish(counter(i), null);
    }
  }

  /** Takes only when it was told, and is done once it has seen the last state of each that it watches. */
  private static final class Reader implements Runnable {
    private final WatchedNames names;
    private final Semaphore ready = new Semaphore(0);
    private final Watch watch;

    Reader(FilledTable shared, WatchedNames names) {
      this.names = names;
      this.watch = shared.table().watch(OBJECT, names, ready::release);
    }

    @Override
    public void run() {
      watch.beginAfter(RESTORED);
      Map<String, String> seen = new HashMap<>();
      Map<String, String> last = new HashMap<>();
      for (int writer = 0; writer < 3; writer++) {
        if (names.contains(key("c" + writer))) {
          last.put("c" + writer, "" + LAST);
        }
      }
      while (!seen.equals(last)) {
        try {
          assertThat(ready.tryAcquire(10, TimeUnit.SECONDS))
              .as("%s of %s", seen, names)
              .isTrue();
        } catch (InterruptedException e) {
          throw new AssertionError(e);
        }
        for (Watched.Seen next = watch.take(); next != null; next = watch.take()) {
          seen.put(next.key().name(), value(next));
        }
      }
    }
  }

  @Test
  void watchBeyondTheMemoryLimit_isRefused_untilAnotherOneCloses() {
    List<CrdtHandle> all =
        IntStream.range(0, 100).mapToObj(i -> put("c" + i, 1)).toList();
    Watches watches = new Watches(watch -> all, () -> false, roomForMarks(150));
    Watch first = watchAll(watches);

    Watch refused = watchAll(watches);

    assertThat(refused.failure()).hasCauseInstanceOf(LimitException.class);
    assertThat(taken(refused)).isEmpty();
    assertThat(refused.isComplete()).isFalse();
    assertThat(first.failure()).isNull();
    first.close();
    assertThat(taken(watchAll(watches))).hasSize(100);
  }

  @Test
  void shortLivedNames_endOnlyTheWatchThatIsNotRead() {
    Watches watches = new Watches(watch -> List.of(), () -> false, roomForMarks(150));
    Watch read = watchAll(watches);
    Watch unread = watchAll(watches);

    for (int i = 0; i < 1000; i++) {
      CrdtHandle replica = put("c" + i, 1);
      watches.came(replica);
      assertThat(taken(read)).hasSize(1);
      if (i % 2 == 0) {
        replica.publish(deleted(2), null);
      }
      watches.dropped(replica);
      assertThat(taken(read)).hasSize(1 - i % 2);
    }

    assertThat(read.failure()).isNull();
    assertThat(unread.failure()).isInstanceOf(LimitException.class);
    assertThat(taken(unread)).isEmpty();
  }

  @Test
  void fullHeap_admitsFewerWatches_andKeepsTheOpenOnes() {
    List<CrdtHandle> all =
        IntStream.range(0, 100).mapToObj(i -> put("c" + i, 1)).toList();
    AtomicBoolean isFull = new AtomicBoolean(true);
    Watches watches = new Watches(watch -> all, isFull::get, roomForMarks(1000));
    Watch first = watchAll(watches);
    assertThat(watchAll(watches).failure()).hasCauseInstanceOf(LimitException.class);

    isFull.set(false);
    Watch second = watchAll(watches);
    isFull.set(true);
    watches.came(put("late", 1));

    assertThat(taken(first)).hasSize(101);
    assertThat(taken(second)).hasSize(101);
  }

  @Test
  void watch_isRefused_whileOtherClientsHoldTheNodesMemory() {
    ClientMemory clients = new ClientMemory();
    ClientMemory.Account others = clients.open(Long.MAX_VALUE);
    long heapBytes = Runtime.getRuntime().maxMemory();
    List<CrdtHandle> all =
        Collections.nCopies((int) (heapBytes / 100 / Watch.MARK_BYTES), put("c", 1));
    Watches watches = new Watches(watch -> all, () -> false, clients);
    clients.measured(0, null);
    others.add(heapBytes / 8);

    assertThat(watchAll(watches).failure()).hasCauseInstanceOf(LimitException.class);

    others.add(-heapBytes / 8);
    assertThat(watchAll(watches).failure()).isNull();
  }

  private static ClientMemory.Account roomForMarks(long marks) {
    return new ClientMemory().open(marks * Watch.MARK_BYTES);
  }

  private Watch watchAll(Watches watches) {
    Watch watch = watches.open(OBJECT, new Everything(), told::incrementAndGet);
    watch.beginAfter(RESTORED);
    return watch;
  }

  private Watch watch(WatchedNames names) {
    Watch watch = table.table().watch(OBJECT, names, told::incrementAndGet);
    watch.beginAfter(RESTORED);
    return watch;
  }

  private static List<String> taken(Watch watch) {
    List<String> all = new ArrayList<>();
    for (Watched.@Nullable Seen next = watch.take(); next != null; next = watch.take()) {
      all.add(next.key().name() + "=" + value(next));
    }
    return all;
  }

  private static String value(Watched.Seen seen) {
    return seen.state() instanceof PNCounter counter ? "" + counter.value() : "none";
  }

  private CrdtHandle put(String name, int amount) {
    CrdtHandle handle = handle(key(name));
    handle.publish(counter(amount), null);
    table.put(handle);
    return handle;
  }

  private static CrdtKey key(String name) {
    return new CrdtKey(OBJECT, name, CrdtType.PNCOUNTER);
  }

  private static CrdtHandle handle(CrdtKey key) {
    return FilledTable.replica(key);
  }

  private static Published counter(int amount) {
    return Published.of(
        PNCounter.empty().add(REPLICA, amount).state(), true, amount, 0, REPLICA, 0);
  }

  private static Published deleted(int amount) {
    PNCounter counter = PNCounter.empty().add(REPLICA, amount).state();
    return Published.of(counter.delete().state(), true, amount, 0, REPLICA, 0);
  }
}
