package io.miso.app.daemon;

import io.miso.app.process.Stopwatch;
import io.miso.node.MisoNode;
import io.miso.surroundings.Address;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life cycle of a started daemon: it serves until another daemon requests its data directory,
 * and then stays on standby (docs/adr/0024-taking-over.md).
 */
final class Turn {
  private static final Logger LOG = LoggerFactory.getLogger(Turn.class);
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(100);

  private Turn() {}

  /**
   * Blocks until the node has stopped. Returns true if it was on standby and its successor has
   * stopped, so that this daemon must start a node again.
   */
  static boolean untilOver(MisoNode node) {
    CountDownLatch over = new CountDownLatch(1);
    node.system().getWhenTerminated().thenRun(() -> over.countDown());
    while (!isDoneSoon(over)) {
      Optional<Address> successor = node.wantedBy();
      if (successor.isPresent()) {
        handOver(node, successor.get());
        return standBy(node, over);
      }
    }
    return false;
  }

  private static void handOver(MisoNode node, Address successor) {
    Stopwatch watch = Stopwatch.start();
    LOG.info("handing over the data directory to the node at {}", successor);
    node.handOverTo(successor);
    LOG.info(
        "handed over within {} ms; standing by for the node at {}",
        watch.elapsed().toMillis(),
        successor);
  }

  private static boolean standBy(MisoNode node, CountDownLatch over) {
    while (!isDoneSoon(over)) {
      if (node.isDirectoryFree()) {
        LOG.warn("the node that took over has stopped; restarting this node");
        node.close();
        return true;
      }
    }
    return false;
  }

  private static boolean isDoneSoon(CountDownLatch over) {
    try {
      return over.await(LOOK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      throw new IllegalStateException("the daemon's main thread was interrupted", e);
    }
  }
}
