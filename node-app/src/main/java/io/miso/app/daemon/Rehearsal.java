package io.miso.app.daemon;

import io.miso.app.process.Exit;
import io.miso.app.process.RunDirectory;
import io.miso.app.process.Stopwatch;
import io.miso.app.terminal.UserFailure;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.node.storage.DataDirectory;
import io.miso.node.storage.Turns;
import io.miso.surroundings.HostName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warms up the JVM with requests to a {@link ScratchCluster}, so that the code is loaded and compiled when the daemon's clients arrive
 * (docs/adr/0049-warm-up.md). It runs at most once, on a thread of its own. Call its methods from one thread.
 */
final class Rehearsal {
  private static final Logger LOG = LoggerFactory.getLogger(Rehearsal.class);

  /** The optimizing compiler takes a method only after some thousand calls, and may be idle until then. */
  private static final int MIN_ROUNDS = 200;

  /** Asking the real node costs as much as a round. */
  private static final int ROUNDS_PER_CHECK = 16;

  /** A heap below 160 MB has no room for two more nodes. */
  private static final boolean IS_HEAP_SMALL = Runtime.getRuntime().maxMemory() < 160_000_000;

  private static final long MAX_SCRATCH_BYTES = 16L << 20;

  /** The scratch nodes take the real node's data for garbage, and would request long collections. */
  private static final long MAX_REAL_BYTES =
      Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 8);

  /** With this many operations of its clients, the real node is warming up by itself, and needs the CPU. */
  private static final long MAX_REAL_OPERATIONS = 1_000;

  /** How long readiness, or the exit of the process, waits for the scratch nodes to stop. */
  private static final Duration STOP_TIME = Duration.ofSeconds(5);

  private static final Duration ABANDONED_AFTER = Duration.ofMinutes(10);

  /**
   * The scope of a rehearsal.
   *
   * @param hasRestart whether to rehearse the start on existing data too
   * @param isWanted asked every few rounds; the first always runs, and loads the classes
   */
  private record Plan(
      boolean hasRedis,
      boolean hasSdk,
      boolean hasDisk,
      boolean hasRestart,
      BooleanSupplier isWanted) {}

  private final NodeSettings settings;
  private final Duration limit;
  private volatile @Nullable Thread thread;
  private volatile Optional<RunDirectory> directory = Optional.empty();

  /** Create it before the node, so that an exiting process stops the node before it waits for the rehearsal. */
  Rehearsal(NodeSettings settings) {
    this.settings = settings;
    this.limit = IS_HEAP_SMALL ? Duration.ZERO : settings.engine().warmUp();
    Exit.onExit(this::awaitCleanUp);
  }

  /** Loads the classes of all parts of a node, for the class archive. Throws if that fails. */
  void train() {
    start(new Plan(true, true, true, true, () -> false)).join();
  }

  /** If another node owns the data directory, blocks for a warm-up, or until that node stops. Loads the classes even if the warm-up is off, because clients wait during a handover. */
  void beforeTakingOver() {
    if (settings.storage().takeOver().isZero() || isDirectoryFree()) {
      return;
    }
    Stopwatch watch = Stopwatch.start();
    AtomicBoolean isOwnerGone = new AtomicBoolean();
    Duration time = limit.plus(ScratchCluster.TIMEOUT);
    CompletableFuture<Void> warm =
        within(time, start(new Plan(hasRedis(), true, true, true, () -> !isOwnerGone.get())));
    if (Stopwatch.await(time, () -> warm.isDone() || isDirectoryFree()) && !warm.isDone()) {
      isOwnerGone.set(true);
    }
    if (Exit.isLeaving()) {
      throw new UserFailure("the daemon was stopped before the handover");
    }
    LOG.info(
        isOwnerGone.get()
            ? "the other node has stopped, so the warm-up ends after {} ms"
            : "another node is using the data directory; ready to take over after a warm-up of {} ms",
        watch.elapsed().toMillis());
  }

  /** Warms up beside a node that is already serving. The result completes within a bounded time, and never fails. */
  CompletableFuture<Void> beside(MisoNode node) {
    if (thread != null
        || !settings.engine().warmsUpAtEveryStart()
        || limit.isZero()
        || !isIdle(node)) {
      return CompletableFuture.completedFuture(null);
    }
    LOG.info(
        "warming up for up to {} s (MISO_WARM_UP); clients are already served", limit.toSeconds());
    // With certificates, the clients need the token that a scratch node keeps in its data
    // directory.
    boolean hasDisk = settings.security().isOn()
        || (settings.storage().mode() != NodeSettings.Storage.Mode.NONE
            && isTemporaryDirectoryWritable());
    Plan plan = new Plan(hasRedis(), !hasRedis(), hasDisk, false, () -> isIdle(node));
    return within(limit.plus(STOP_TIME), start(plan));
  }

  private boolean hasRedis() {
    return settings.redis().port().isPresent();
  }

  /** Also returns false if the node has no status, because it is leaving. */
  private static boolean isIdle(MisoNode node) {
    return !node.isFull()
        && !node.isShortOfDescriptors()
        && node.dataHeapBytes() < MAX_REAL_BYTES
        && node.operations()
            .status()
            .handle((status, failure) ->
                failure == null && status.getOperations() < MAX_REAL_OPERATIONS)
            .toCompletableFuture()
            .completeOnTimeout(false, STOP_TIME.toMillis(), TimeUnit.MILLISECONDS)
            .join();
  }

  private static boolean isTemporaryDirectoryWritable() {
    return Files.isWritable(Path.of(System.getProperty("java.io.tmpdir")));
  }

  /** Returns true if no other process holds or requests the data directory. */
  private boolean isDirectoryFree() {
    try {
      Path data = settings.storage().directory();
      return DataDirectory.isLockedHere(data) || new Turns(data, HostName.own()).isFree();
    } catch (IOException e) {
      return true; // the start reports the error
    }
  }

  /** Continues on another thread, because the rehearsal's own is muted. */
  private static CompletableFuture<Void> within(Duration time, CompletableFuture<Void> run) {
    return run.<Void>handleAsync((done, failure) -> {
          if (failure != null && !Exit.isLeaving()) {
            LOG.warn(
                "the warm-up failed, so the first requests will be slower: {}. Check that the temporary directory is writable and has space, or set MISO_WARM_UP=off.",
                failure.getMessage());
          }
          return null;
        })
        .completeOnTimeout(null, time.toMillis(), TimeUnit.MILLISECONDS);
  }

  private CompletableFuture<Void> start(Plan plan) {
    LogOutput.mute(ScratchCluster.NAME);
    return CompletableFuture.runAsync(() -> perform(plan), task -> {
      Thread started = new Thread(task, ScratchCluster.NAME);
      started.setDaemon(true);
      thread = started;
      started.start();
    });
  }

  private void perform(Plan plan) {
    Stopwatch watch = Stopwatch.start();
    try {
      if (Exit.isLeaving()) {
        return;
      }
      if (plan.hasDisk()) {
        RunDirectory created = RunDirectory.create(ScratchCluster.NAME);
        directory = Optional.of(created);
        created.removeAbandoned(ScratchCluster.NAME, ABANDONED_AFTER);
      }
      runCluster(plan, () -> watch.elapsed().compareTo(limit) < 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      directory.ifPresent(RunDirectory::remove);
    }
    if (!limit.isZero() && plan.isWanted().getAsBoolean()) {
      // Otherwise real data would be placed behind the scratch nodes' garbage, and both would be
      // resident.
      System.gc();
    }
  }

  private void runCluster(Plan plan, BooleanSupplier hasTime) throws IOException {
    try (ScratchCluster cluster = new ScratchCluster(settings, directory.map(RunDirectory::path))) {
      List<MisoNode> nodes = new ArrayList<>();
      while (nodes.size() < (IS_HEAP_SMALL ? 1 : 2) && !Exit.isLeaving()) {
        nodes.add(cluster.startNode());
      }
      load(
          nodes,
          plan,
          () -> hasTime.getAsBoolean()
              && cluster.dataHeapBytes() < MAX_SCRATCH_BYTES
              && plan.isWanted().getAsBoolean());
      if (plan.hasRestart() && !Exit.isLeaving()) {
        cluster.stopNodes();
        load(List.of(cluster.startNode()), plan, () -> false);
      }
    }
  }

  private static void load(List<MisoNode> nodes, Plan plan, BooleanSupplier continues)
      throws IOException {
    List<ScratchClient> clients = new ArrayList<>();
    try {
      for (MisoNode node : nodes) {
        if (plan.hasRedis()) {
          clients.add(new ScratchRedisClient(node));
        }
        if (plan.hasSdk()) {
          clients.add(new ScratchSdkClient(node));
        }
      }
      runRounds(clients, continues);
    } finally {
      for (ScratchClient client : clients) {
        client.close();
      }
    }
  }

  private static void runRounds(List<ScratchClient> clients, BooleanSupplier continues)
      throws IOException {
    Stopwatch watch = Stopwatch.start();
    CompilerWatch compilers = CompilerWatch.ofThisJvm();
    for (int round = 1; !Exit.isLeaving(); round++) {
      for (ScratchClient client : clients) {
        client.round(round);
      }
      boolean isWarm = compilers.isQuiet(watch.elapsed().toMillis()) && round >= MIN_ROUNDS;
      if (isWarm || (round % ROUNDS_PER_CHECK == 1 && !continues.getAsBoolean())) {
        return;
      }
      compilers.yieldToCompilers();
    }
  }

  private void awaitCleanUp() {
    Thread running = thread;
    if (running != null && !Stopwatch.await(STOP_TIME, () -> !running.isAlive())) {
      // The real node has stopped. The scratch nodes' stores would report their missing files.
      LogOutput.mute("");
      directory.ifPresent(RunDirectory::remove);
    }
  }
}
