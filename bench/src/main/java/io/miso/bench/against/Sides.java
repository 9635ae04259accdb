package io.miso.bench.against;

import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.unary.CounterClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** What is measured in turns in one round. */
record Sides(Way before, Way after) implements AutoCloseable {

  /** Starts the processes of a round. */
  @FunctionalInterface
  interface Start {
    Sides of(Build before, Build after) throws IOException;
  }

  /** Starts one side. */
  @FunctionalInterface
  interface OneSide {
    Way of(Build build) throws IOException;
  }

  /** Processes of its own for each build, which start at the same time. */
  static Start apart(OneSide side) {
    return (before, after) -> {
      CompletableFuture<Way> starting = CompletableFuture.supplyAsync(() -> {
        try {
          return side.of(before);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      });
      Way second = side.of(after);
      return new Sides(starting.join(), second);
    };
  }

  /** One node of the later build, without metrics and with them. */
  static Sides metrics(Build before, Build after) throws IOException {
    if (after.scrapeEvery().isZero()) {
      throw new IllegalArgumentException("--way metrics needs --scrape SECONDS");
    }
    MeasuredProcess node = after.meteredNode();
    List<CounterClient> clients = Way.Calls.clients(node.port(), "");
    AtomicLong added = new AtomicLong();
    return new Sides(
        new Metered(node, clients, added, Duration.ZERO),
        new Metered(node, clients, added, after.scrapeEvery()));
  }

  /**
   * The same node and connections as the other side: of two processes, two nodes in one, and two groups of connections, either may be faster by a tenth. Metrics are asked for while the
   * calls are made that are measured, so that they alone are slower for it.
   */
  private static final class Metered extends Way.Calls {
    private final MeasuredProcess node;
    private final AtomicLong addedByBoth;
    private final double scrapeEvery;
    private double sinceScrape;

    /** @param scrapeEvery zero for the side without metrics */
    Metered(
        MeasuredProcess node,
        List<CounterClient> clients,
        AtomicLong addedByBoth,
        Duration scrapeEvery) {
      super(node, clients);
      this.node = node;
      this.addedByBoth = addedByBoth;
      this.scrapeEvery = scrapeEvery.toMillis() / 1e3;
    }

    @Override
    double perSecond(int operations) throws IOException, InterruptedException {
      node.ask(scrapeEvery == 0 ? MeteredNode.OFF : MeteredNode.ON);
      long began = System.nanoTime();
      boolean isDue = scrapeEvery > 0 && sinceScrape >= scrapeEvery;
      CompletableFuture<Void> scrape = isDue
          ? CompletableFuture.runAsync(this::scrape)
          : CompletableFuture.completedFuture(null);
      var unused = super.perSecond(operations);
      scrape.join();
      double seconds = (System.nanoTime() - began) / 1e9;
      sinceScrape = isDue ? 0 : sinceScrape + seconds;
      addedByBoth.addAndGet(operations);
      return operations / seconds;
    }

    private void scrape() {
      try {
        node.ask(MeteredNode.SCRAPE);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    long counted() {
      return super.counted() - addedByBoth.get() + added();
    }
  }

  @Override
  public void close() {
    before.close();
    after.close();
  }
}
