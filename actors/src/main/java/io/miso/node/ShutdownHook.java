package io.miso.node;

import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a node when the JVM shuts down. The JVM runs all hooks at once, and the application's own may still be finishing requests that use the node. This hook
 * therefore lets the application go first.
 */
final class ShutdownHook {
  private static final Logger LOG = LoggerFactory.getLogger(MisoNode.class);

  /** The hooks of Spring Boot and Quarkus, which drain their web servers. The JVM offers no list of hooks. */
  private static final Set<String> FRAMEWORK_HOOKS =
      Set.of("SpringApplicationShutdownHook", "Shutdown thread");

  /** Leaves more than half of Docker's ten seconds for the handoff. */
  private static final int MAX_BUSY_SECONDS = 4;

  private final Thread thread = new Thread(this::run, "miso-shutdown");
  private final Runnable close;
  private final LongSupplier operations;
  private final CountDownLatch stopped = new CountDownLatch(1);

  /** @param operations returns the number of operations that the node has served */
  ShutdownHook(Runnable close, LongSupplier operations, CompletionStage<?> whenStopped) {
    this.close = close;
    this.operations = operations;
    whenStopped.thenRun(stopped::countDown);
  }

  void install() {
    unlessShuttingDown(() -> Runtime.getRuntime().addShutdownHook(thread));
  }

  void remove() {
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
      awaitIdleSecond();
      for (Thread other : Thread.getAllStackTraces().keySet()) {
        if (FRAMEWORK_HOOKS.contains(other.getName())) {
          other.join();
        }
      }
    } catch (InterruptedException e) {
      LOG.debug("interrupted while waiting for the application; closing the node now", e);
    }
    close.run();
  }

  private void awaitIdleSecond() throws InterruptedException {
    for (int second = 0; second < MAX_BUSY_SECONDS; second++) {
      long before = operations.getAsLong();
      if (stopped.await(1, TimeUnit.SECONDS) || operations.getAsLong() == before) {
        return;
      }
    }
  }
}
