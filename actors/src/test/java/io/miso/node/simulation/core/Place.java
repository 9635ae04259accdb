package io.miso.node.simulation.core;

import io.miso.crdt.Crdt;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.storage.MemoryDisk;
import io.miso.node.storage.Storage;
import io.miso.node.storage.journal.Journal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A machine at an address, with one life of a node after another on it. */
final class Place {
  private static final long EPOCH_MS = 1_700_000_000_000L;
  private static final long TRIED_AGAIN_MS = 500;

  /** So small that every run shortens the journal many times. */
  private static final Journal.Limits JOURNAL_LIMITS = new Journal.Limits(8 * 1024, 40);

  private final int index;
  private final Seed address;
  private final World world;

  /** Functions whose instances run on this machine, whether registered just now or not. */
  private final Set<String> functions = new TreeSet<>();

  private final List<Runnable> inbox = new ArrayList<>();
  private final HeapRoom heap = new HeapRoom();
  private Identity identity;
  private MemoryDisk disk = new MemoryDisk();
  private @Nullable NodeLife life;
  private boolean paused;
  private boolean wasStarted;
  private long skewMs;
  private long jumpedMs;
  private long furthestJumpMs;
  private long begunMs;

  Place(int index, World world) {
    this.index = index;
    this.world = world;
    this.address = new Seed("10.0.0." + (index + 1), 5001);
    this.identity = new Identity(world.freshId());
  }

  int index() {
    return index;
  }

  Seed address() {
    return address;
  }

  Set<String> functions() {
    return functions;
  }

  Identity identity() {
    return identity;
  }

  @Nullable
  NodeLife life() {
    return life;
  }

  boolean isUp() {
    return life != null;
  }

  boolean isPaused() {
    return paused;
  }

  /** The clocks of this machine. */
  NodeClock clock() {
    return new NodeClock() {
      @Override
      public long millis() {
        return unjumpedMs() + jumpedMs;
      }

      @Override
      public long steadyMillis() {
        return world.time().nowMs() - begunMs;
      }

      @Override
      public CompletableFuture<Void> after(long delayMs, Runnable action) {
        CompletableFuture<Void> timer = new CompletableFuture<>();
        Objects.requireNonNull(life).later(delayMs, () -> {
          if (timer.complete(null)) {
            action.run();
          }
        });
        return timer;
      }
    };
  }

  /** The time of day that its clock would tell had it never jumped. */
  long unjumpedMs() {
    return EPOCH_MS + world.time().nowMs() + skewMs;
  }

  /** Its clock is ahead from the start. */
  void skewClock(long byMs) {
    skewMs = byMs;
  }

  void jumpClock(long byMs) {
    jumpedMs += byMs;
    furthestJumpMs = Math.max(furthestJumpMs, jumpedMs);
  }

  /** The time of day that its clock would tell had it stayed as far ahead as it ever was. */
  long furthestMs() {
    return unjumpedMs() + furthestJumpMs;
  }

  /** Whether a node ran on it before the one that starts. */
  boolean wasStarted() {
    return wasStarted;
  }

  void start() {
    begunMs = world.time().nowMs();
    NodeLife begun = new NodeLife(world, this, identity, storage());
    life = begun;
    wasStarted = true;
    begun.begin();
  }

  /** Whoever starts a node where the disk is full is told so, and tries again. */
  private void startAgain() {
    if (disk.isFull()) {
      world.time().after(TRIED_AGAIN_MS, this::startAgain);
      return;
    }
    world.backFromDisk(identity);
    start();
  }

  private Storage storage() {
    try {
      return new Storage(
          world.variant().disk(disk.mount()),
          true,
          identity.id(),
          clock().millis(),
          JOURNAL_LIMITS);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  HeapRoom heap() {
    return heap;
  }

  MemoryDisk disk() {
    return disk;
  }

  /** Ends the node; it comes back later. */
  void crash(boolean keepsDisk, long downMs) {
    NodeLife ended = life;
    if (ended == null) {
      return;
    }
    disk.crash();
    life = null;
    paused = false;
    inbox.clear();
    ended.end();
    world.ended(ended);
    List<CrdtKey> misindexed = disk.notAsIndexed();
    Violation.unless(misindexed.isEmpty(), "the index of {} is wrong about {}", this, misindexed);
    if (keepsDisk) {
      world.survives(identity, disk.states());
      world.ledger().memoryLost();
    } else {
      Identity lost = identity;
      disk = new MemoryDisk();
      identity = new Identity(world.variant().afterLoss(lost.id(), world::freshId));
      world.ledger().diskLost();
    }
    world.time().after(downMs, this::startAgain);
  }

  /** Ends the node; it comes back later from an old copy of its disk. The others have to have all that it acknowledged. */
  void restore(MemoryDisk backup, long downMs) {
    crash(true, downMs);
    Map<CrdtKey, Crdt<?>> old = backup.states();
    disk.states()
        .forEach((key, state) -> world.report().outdated += state.equals(old.get(key)) ? 0 : 1);
    disk = backup;
    world.survives(identity, old);
    world.checks().countsBirthsAgain(identity);
  }

  void pause() {
    paused = true;
  }

  void resume() {
    paused = false;
    List<Runnable> waiting = List.copyOf(inbox);
    inbox.clear();
    waiting.forEach(Runnable::run);
  }

  /** Runs it when the machine goes on. */
  void whenResumed(Runnable action) {
    inbox.add(action);
  }

  @Override
  public String toString() {
    return "n" + index;
  }
}
