package io.miso.node.replication.digest;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.Effort;
import io.miso.node.SeededCases;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.FilledTable;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class DigestIndexCoreTest {
  private static final ReplicaId REPLICA = new ReplicaId(9, 9, 1);

  @Test
  void lookAfterAnyChanges_isWhatTheCopiesAreNow() {
    SeededCases.forAll(getClass(), "lookAfterAnyChanges_isWhatTheCopiesAreNow", random -> {
      FilledTable table = new FilledTable();
      Map<Integer, CrdtHandle> held = new HashMap<>();
      for (int step = 1; step <= 100; step++) {
        change(table, held, random.nextInt(1 + random.nextInt(40)), step, random);
        if (random.nextInt(5) == 0) {
          assertThat(entries(table.table().digests("f"))).isEqualTo(entries(naive(table)));
        }
      }
      assertThat(entries(table.table().digests("f"))).isEqualTo(entries(naive(table)));
    });
  }

  private void change(
      FilledTable table, Map<Integer, CrdtHandle> held, int number, int step, Random random) {
    CrdtHandle handle = held.get(number);
    if (handle == null) {
      CrdtHandle fresh = handle(number);
      if (random.nextBoolean()) {
        fresh.publish(counter(step), null);
      }
      table.put(fresh);
      if (random.nextInt(4) == 0) {
        table.table().digests("f");
      }
      held.put(number, fresh);
    } else if (random.nextInt(5) == 0) {
      table.remove(handle);
      held.remove(number);
      if (random.nextBoolean()) {
        handle.publish(counter(step), null);
      }
    } else {
      handle.publish(random.nextInt(4) == 0 ? deleted(step) : counter(step), null);
    }
  }

  @Test
  void whatDidNotChange_isNotLookedAt_andTheVerySame() {
    CountedCopies copies = new CountedCopies();
    DigestIndex index = new DigestIndex(copies);
    List<CrdtHandle> handles = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      CrdtHandle handle = handle(i);
      handle.publish(counter(1), null);
      copies.replicas.put(handle.key(), handle);
      index.note(handle.key());
      handles.add(handle);
    }
    FunctionDigests before = index.look();
    copies.looks = 0;

    assertThat(index.look()).isSameAs(before);
    assertThat(copies.looks).isZero();

    handles.get(77).publish(counter(2), null);
    handles.get(77).publish(counter(3), null);
    handles.get(78).publish(counter(2), null);
    FunctionDigests after = index.look();
    List<DigestEntry> fresh = new ArrayList<>();
    after.live().forEachNew(before.live(), fresh::add);

    assertThat(copies.looks).isEqualTo(2);
    assertThat(fresh)
        .extracting(DigestEntry::hash)
        .containsExactlyInAnyOrder(
            KeyHash.of(handles.get(77).key()), KeyHash.of(handles.get(78).key()));
  }

  @Test
  void keysOfCopiesThatAreGone_doNotAddUp_andNoDigestsAreMade_whereNobodyEverLooked() {
    CountedCopies copies = new CountedCopies();
    DigestIndex index = new DigestIndex(copies);
    WeakReference<CrdtKey> first = noted(index, handle(-1).key());
    for (int i = 0; i < 10_000; i++) {
      noted(index, handle(i).key());
    }
    System.gc();

    assertThat(first.get()).isNull();
    assertThat(copies.looks).isZero();
  }

  @Test
  void longUpdate_makesTheIndexStale_andBlocksNoReaderOfTheLastDigests() {
    List<FunctionDigests> seen = new ArrayList<>();
    List<DigestIndex> index = new ArrayList<>();
    index.add(new DigestIndex(new DigestIndex.Sources() {
      @Override
      public DigestIndex.@Nullable Source get(CrdtKey key) {
        return null;
      }

      @Override
      public int size() {
        return DigestIndex.MAX_QUICK_CHANGES + 1;
      }

      @Override
      public void forEach(Consumer<DigestIndex.Source> action) {
        seen.add(CompletableFuture.supplyAsync(() -> {
              assertThat(index.get(0).isStale()).isTrue();
              assertThat(index.get(0).ifCurrent()).isNull();
              return index.get(0).last();
            })
            .orTimeout(1, TimeUnit.MINUTES)
            .join());
      }
    }));
    FunctionDigests before = index.get(0).last();
    assertThat(index.get(0).isStale()).isTrue();

    FunctionDigests after = index.get(0).look();

    assertThat(seen).singleElement().isSameAs(before);
    assertThat(index.get(0).last()).isSameAs(after);
    assertThat(index.get(0).isStale()).isFalse();
  }

  private static WeakReference<CrdtKey> noted(DigestIndex index, CrdtKey key) {
    index.note(key);
    index.trim();
    return new WeakReference<>(key);
  }

  @Test
  void keysOfCopiesThatAreGone_doNotAddUp_whereNobodyLooksAnyMore() {
    CountedCopies copies = new CountedCopies();
    DigestIndex index = new DigestIndex(copies);
    index.look();
    copies.looks = 0;
    for (int i = 0; i < 10_000; i++) {
      index.note(handle(i).key());
      index.trim();
    }

    assertThat(copies.looks).isPositive();
  }

  @Test
  void copiesThatComeAndGoWhileOthersLook_areInALaterLook() throws Exception {
    for (int round = 0; round < 50; round++) {
      FilledTable table = new FilledTable();
      whileOthersLook(
          table,
          List.of(() -> comeAndGo(table, 0), () -> comeAndGo(table, 1), () -> comeAndGo(table, 2)));
    }
  }

  private void comeAndGo(FilledTable table, int number) {
    CrdtHandle stays = handle(number);
    CrdtHandle changes = handle(100 + number);
    table.put(stays);
    for (int i = 1; i <= 300; i++) {
      stays.publish(counter(i), null);
      if (i % 10 == 1) {
        changes = handle(100 + number);
        table.put(changes);
      }
      changes.publish(i % 7 == 0 ? deleted(i) : counter(i), null);
      if (i % 10 == 9) {
        table.remove(changes);
      }
    }
  }

  /** The first change of each copy has it looked at; the second one comes at any moment of that. */
  @Test
  void whatIsPublishedWhileTheCopyIsLookedAt_isInALaterLook() throws Exception {
    Random random = new Random(1);
    for (int round = 0; round < Effort.of(10, 100); round++) {
      FilledTable table = new FilledTable();
      List<CrdtHandle> handles = new ArrayList<>();
      for (int i = 0; i < 1_000; i++) {
        handles.add(handle(i));
        table.put(handles.get(i));
      }
      table.table().digests("f");
      Published first = counter(1);
      Published second = counter(2);
      whileOthersLook(table, List.of(() -> {
        for (CrdtHandle handle : handles) {
          handle.publish(first, null);
          for (int turns = random.nextInt(100); turns > 0; turns--) {
            Thread.onSpinWait();
          }
          handle.publish(second, null);
        }
      }));
    }
  }

  /** In the end, when all is quiet, a look is what the copies are. */
  private static void whileOthersLook(FilledTable table, List<Runnable> writers) throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      CountDownLatch written = new CountDownLatch(writers.size());
      List<Future<?>> running = new ArrayList<>();
      for (int looker = 0; looker < writers.size(); looker++) {
        running.add(threads.submit(() -> {
          while (written.getCount() > 0) {
            table.table().digests("f");
          }
        }));
      }
      for (Runnable writer : writers) {
        running.add(threads.submit(() -> {
          try {
            writer.run();
          } finally {
            written.countDown();
          }
        }));
      }
      for (Future<?> future : running) {
        done(future);
      }
    } finally {
      threads.shutdownNow();
    }
    assertThat(entries(table.table().digests("f"))).isEqualTo(entries(naive(table)));
  }

  private static void done(Future<?> future) throws InterruptedException {
    try {
      future.get();
    } catch (ExecutionException e) {
      throw new AssertionError(e);
    }
  }

  private static FunctionDigests naive(FilledTable table) {
    List<CopyDigest> digests = new ArrayList<>();
    for (CrdtHandle handle : table.table().ofFunction("f")) {
      CopyDigest digest = CopyDigest.of(handle.key(), KeyHash.of(handle.key()), handle.published());
      if (digest != null) {
        digests.add(digest);
      }
    }
    return FunctionDigests.of(digests);
  }

  private static List<List<DigestEntry>> entries(FunctionDigests digests) {
    List<DigestEntry> live = new ArrayList<>();
    digests.live().forEach(live::add);
    List<DigestEntry> leftovers = new ArrayList<>();
    digests.leftovers().forEach(leftovers::add);
    return List.of(live, leftovers);
  }

  private static CrdtHandle handle(int number) {
    CrdtKey key = new CrdtKey(ObjectKey.defaultOf("f"), "c" + number, CrdtType.PNCOUNTER);
    return FilledTable.replica(key);
  }

  private static Published counter(int amount) {
    return published(PNCounter.empty().add(REPLICA, amount).state(), amount);
  }

  private static Published deleted(int amount) {
    PNCounter counter = PNCounter.empty().add(REPLICA, amount).state();
    return published(counter.delete().state(), amount);
  }

  private static Published published(Crdt<?> state, int version) {
    return new Published(state, true, version, 0, REPLICA, 0);
  }

  /** Counts the lookups of replicas. */
  private static final class CountedCopies implements DigestIndex.Sources {
    private final Map<CrdtKey, CrdtHandle> replicas = new ConcurrentHashMap<>();
    private int looks;

    @Override
    public @Nullable CrdtHandle get(CrdtKey key) {
      looks++;
      return replicas.get(key);
    }

    @Override
    public int size() {
      return replicas.size();
    }

    @Override
    public void forEach(Consumer<DigestIndex.Source> action) {
      looks += size() + 1;
      replicas.values().forEach(action);
    }
  }
}
