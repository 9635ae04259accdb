package io.miso.node;

import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a node when the JVM shuts down. The JVM runs all hooks at once, and the application's own may still be finishing requests that use the node. This hook
 * therefore lets the application go first.
 */
final class ShutdownHook {
  private static final Logger LOG = LoggerFactory.getLogger(MisoNode.class);

  /** The interval of {@link #noteThreads}. */
  static final Duration INTERVAL = Duration.ofSeconds(1);

  private static final String NAME = "miso-shutdown";

  /** In case a thread is mistaken for a hook, or a hook waits for the node. */
  private static final int MAX_WAIT_SECONDS = 60;

  /**
   * The threads at a time before the shutdown. The JVM offers no list of hooks, but a hook is a thread that was created early and starts only at the shutdown.
   *
   * @param nextId greater than the ids of all threads that had been created
   */
  private record Snapshot(long nextId, Set<Long> running) {
    private boolean isHook(Thread other) {
      return id(other) < nextId
          && !running.contains(id(other))
          && !other.getName().equals(NAME);
    }
  }

  private final Thread thread = new Thread(this::run, NAME);
  private final Runnable close;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile Snapshot earlier = new Snapshot(0, Set.of());
  private volatile boolean isInstalled;

  ShutdownHook(Runnable close, CompletionStage<?> whenStopped) {
    this.close = close;
    whenStopped.thenRun(stopped::countDown);
  }

  void install() {
    unlessShuttingDown(() -> Runtime.getRuntime().addShutdownHook(thread));
    isInstalled = true;
    noteThreads();
  }

  /** Takes a snapshot, unless the hooks have started. */
  void noteThreads() {
    if (!isInstalled) {
      return;
    }
    Thread marker = new Thread(() -> {}, NAME);
    Snapshot now = new Snapshot(
        id(marker), runningThreads().map(ShutdownHook::id).collect(Collectors.toSet()));
    unlessShuttingDown(() -> {
      // This call is the only test for a shutdown.
      Runtime.getRuntime().removeShutdownHook(marker);
      earlier = now;
    });
  }

  void remove() {
    isInstalled = false;
    unlessShuttingDown(() -> Runtime.getRuntime().removeShutdownHook(thread));
  }

  /** Returns true if the JVM is shutting down, and waits for this hook. */
  boolean isRunning() {
    return thread.isAlive();
  }

  private static void unlessShuttingDown(Runnable change) {
    try {
      change.run();
    } catch (IllegalStateException e) {
      LOG.debug("the shutdown hooks are already running", e);
    }
  }

  private void run() {
    try {
      awaitOtherHooks();
    } catch (InterruptedException e) {
      LOG.debug("interrupted while waiting for the application; closing the node now", e);
    }
    close.run();
  }

  /** The first second is also for a hook that is newer than the snapshot. */
  private void awaitOtherHooks() throws InterruptedException {
    for (int second = 0; second < MAX_WAIT_SECONDS; second++) {
      if (stopped.await(1, TimeUnit.SECONDS) || runningThreads().noneMatch(earlier::isHook)) {
        return;
      }
    }
  }

  private static Stream<Thread> runningThreads() {
    ThreadGroup root = Thread.currentThread().getThreadGroup();
    while (root.getParent() != null) {
      root = root.getParent();
    }
    Thread[] threads = new Thread[2 * root.activeCount()];
    return Arrays.stream(threads, 0, root.enumerate(threads));
  }

  @SuppressWarnings("deprecation") // JDK 17 has no threadId
  private static long id(Thread thread) {
    return thread.getId();
  }
}
