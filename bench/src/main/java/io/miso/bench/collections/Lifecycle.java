package io.miso.bench.collections;

import io.miso.bench.comparison.Checkout;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.Directories;
import io.miso.bench.comparison.FailoverStatus;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Table;
import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.sdk.MisoException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Takes a filled node through crashes, copies and the deletion. Each copy is verified while its source is down. */
final class Lifecycle implements AutoCloseable {
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration TIME_TO_FREE = Duration.ofMinutes(2);

  /** An empty node also has a journal and the store's own files. */
  private static final long EMPTY_NODE_BYTES = 32 << 20;

  private final CollectionType type;
  private final int size;
  private final Progress progress;
  private final Daemon origin;
  private final Daemon peer = SmallDaemons.named("peer");
  private final Daemon witness = SmallDaemons.named("witness");
  private final List<Daemon> nodes;
  private double restoredPeakMegabytes;

  Lifecycle(Daemon origin, CollectionType type, int size, Progress progress) throws IOException {
    this.origin = origin;
    this.type = type;
    this.size = size;
    this.progress = progress;
    this.nodes = List.of(origin, peer, witness);
  }

  void survivesKill() throws IOException, InterruptedException {
    // In the default storage mode, a crash may lose the last 50 ms, and no call waits for the disk.
    TimeUnit.SECONDS.sleep(1);
    origin.kill();
    origin.start();
    verify(origin);
  }

  void isRestoredFromBackup() throws Exception {
    try (Daemon restored = SmallDaemons.named(origin.name())) {
      String launcher = Checkout.workingTree().root().resolve("miso").toString();
      MeasuredProcess.output(
          List.of(launcher, "backup", restored.directory().toString(), "--node", origin.address()));
      origin.stop();
      restored.start();
      verify(restored);
      restoredPeakMegabytes = restored.peakMegabytes();
    }
    origin.start();
  }

  void reachesEmptyPeer() throws Exception {
    peer.withSeeds(List.of(origin));
    peer.start();
    awaitSize(peer, size);
    origin.kill();
    verify(peer);
    origin.start();
  }

  /** Replaces the first standby, because that one may have received the data as an ordinary peer. */
  void reachesNewStandby() throws Exception {
    enableFailover();
    await("the function has a standby", () -> isProtected(origin));
    boolean isOriginPrimary = FailoverStatus.of(origin).roles().getNode().equals(origin.name());
    Daemon primary = isOriginPrimary ? origin : peer;
    Daemon standby = isOriginPrimary ? peer : origin;

    standby.erase();
    await(
        "the primary is alone",
        () -> FailoverStatus.of(primary).roles().getStandby().isEmpty());
    standby.start();
    await("the empty node is the standby", () -> isProtected(primary) && isProtected(standby));
    primary.kill();
    await("the standby takes over", () -> {
      PrimaryStatus roles = FailoverStatus.of(standby).roles();
      return roles.getNode().equals(standby.name()) && roles.getFault().isEmpty();
    });
    verify(standby);
    primary.start();
    await("the former primary is back", () -> isProtected(primary) && isProtected(standby));
  }

  void freesDiskSpace() throws Exception {
    List<Daemon> holders = Stream.of(origin, peer).filter(Daemon::isStarted).toList();
    LongSupplier largest = () -> holders.stream()
        .mapToLong(node -> Directories.bytes(node.directory()))
        .max()
        .orElseThrow();
    long allowed = Math.max(EMPTY_NODE_BYTES, (long) size * Entries.BYTES / 10);
    progress.print(Table.text(largest.getAsLong()) + " bytes on disk, of which "
        + Table.text(allowed) + " may remain");
    long began = System.nanoTime();
    try (Contents contents = new Contents(origin, type)) {
      contents.object().deleteCrdt(type.toString());
    }
    await("the disk space is free", () -> {
      long bytes = largest.getAsLong();
      progress.count("bytes on disk", bytes);
      if (Wait.millisSince(began) > TIME_TO_FREE.toMillis()) {
        throw new IllegalStateException(bytes + " bytes remain two minutes after the deletion");
      }
      return bytes <= allowed;
    });
    for (Daemon node : holders) {
      awaitSize(node, 0);
    }
  }

  /** Returns the highest peak of any node's resident memory, in MiB. */
  double peakMegabytes() throws IOException {
    double peak = restoredPeakMegabytes;
    for (Daemon node : nodes) {
      peak = Math.max(peak, node.peakMegabytes());
    }
    return peak;
  }

  private void enableFailover() throws IOException {
    witness.set("MISO_WITNESS", "true");
    witness.set("MISO_REDIS_PORT", "off");
    for (Daemon node : nodes) {
      node.withSeeds(nodes);
      node.set("MISO_VOTERS", nodes.stream().map(Daemon::name).collect(Collectors.joining(",")));
      node.set("MISO_FAILOVER", Contents.FUNCTION);
      node.set("MISO_FAILOVER_ALONE", "true");
      node.start();
    }
  }

  private static boolean isProtected(Daemon asked) {
    FailoverStatus status = FailoverStatus.of(asked);
    return status.hasPair() && status.hasAllVoters();
  }

  private void awaitSize(Daemon node, int expected) throws Exception {
    try (Contents contents = new Contents(node, type)) {
      await(node.name() + " has " + Table.text(expected) + " entries", () -> {
        try {
          int actual = contents.size();
          progress.count("entries on " + node.name(), actual);
          return actual == expected;
        } catch (MisoException e) {
          // A read may time out during the initial fetch.
          progress.print(node.name() + " cannot read the size yet: " + e);
          return false;
        }
      });
    }
  }

  private void await(String what, Callable<Boolean> condition) throws Exception {
    progress.print("waiting until " + what);
    Wait.until(what, POLL, () -> {
      nodes.forEach(Daemon::requireNoExit);
      return condition.call();
    });
  }

  private void verify(Daemon node) throws IOException {
    try (Contents contents = new Contents(node, type)) {
      contents.verify(size, progress);
    }
    progress.print("%s has all %s entries; its peak is %.0f MB resident"
        .formatted(node.name(), Table.text(size), node.peakMegabytes()));
  }

  @Override
  public void close() {
    try (witness) {
      peer.close();
    }
  }
}
