package io.miso.testing.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.primary.Route;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import io.miso.node.storage.MemoryDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** One machine of a {@link Fleet}, with the steps that an operator can take on it. */
final class Machine {
  /** Long enough for a node to commit. */
  private static final Duration COMMIT = Duration.ofMillis(200);

  private enum State {
    STOPPED,
    RUNNING,
    PAUSED
  }

  /** A copy of a data directory. */
  record Backup(String name, Machine source, MemoryDisk disk) {}

  private final Fleet fleet;
  private final SimulatedCluster cluster;
  private final int index;
  private Site site;
  private State state = State.STOPPED;
  private int segment;
  private int backups;

  Machine(Fleet fleet, int index, Site site) {
    this.fleet = fleet;
    this.cluster = fleet.cluster;
    this.index = index;
    this.site = site;
  }

  Machine start() {
    fleet.advance(Duration.ofSeconds(1));
    return startAtOnce();
  }

  Machine startAtOnce() {
    log("starts");
    site.permit().ifPresent(permit -> cluster.network().certify(address(), permit));
    SimulatedNode node = index < cluster.nodes().size()
        ? cluster.restart(index, settings())
        : cluster.startNode(settings());
    state = State.RUNNING;
    return cluster.call(() -> {
      node.pin(Fleet.FUNCTION);
      if (runsJobs()) {
        node.pin(Fleet.JOBS);
      }
      return this;
    });
  }

  /** Kills the node, unless it is stopped. */
  Machine kill() {
    if (state != State.STOPPED) {
      log("is killed");
      cluster.crash(index);
      state = State.STOPPED;
    }
    return this;
  }

  /** Stops the running node in an orderly way, so that its next start may continue its replica ids. */
  Machine stop() {
    log("is stopped");
    cluster.stop(index);
    state = State.STOPPED;
    return this;
  }

  /** Like {@link #stop}, after all the steps that SIGTERM causes. */
  Machine shutDown() {
    log("is shut down");
    cluster.shutDown(index);
    state = State.STOPPED;
    return this;
  }

  void pause() {
    log("is paused");
    cluster.pause(index);
    state = State.PAUSED;
  }

  /** Partitions this machine from all others. */
  Machine disconnect() {
    return moveToSegment(index + 1);
  }

  /** Moves the machine to a network segment. Only machines in the same segment reach each other, and all begin in segment 0. */
  Machine moveToSegment(int next) {
    log(next == 0 ? "is reconnected" : "is partitioned into segment " + next);
    segment = next;
    fleet.updatePartitions();
    return this;
  }

  /** Reconnects, resumes or starts the machine, as needed. */
  void bringOnline() {
    if (segment != 0) {
      moveToSegment(0);
    }
    if (state == State.STOPPED) {
      start();
    } else if (state == State.PAUSED) {
      log("resumes");
      cluster.resume(index);
      state = State.RUNNING;
    }
  }

  Backup backUp() {
    backups++;
    Backup backup = new Backup("backup " + backups + " of " + this, this, disk().copied());
    log("is copied to " + backup.name());
    return backup;
  }

  /** Like {@link #backUp}, with the steps that {@code miso backup} adds to a disk snapshot. */
  Backup backUpByCommand() {
    updatePositions();
    fleet.advance(COMMIT);
    Backup backup = backUp();
    updatePositions();
    return backup;
  }

  private void updatePositions() {
    log("updates the positions of its peers");
    assertThat(fleet.request(() -> node().operations().updatePositions(Duration.ofSeconds(5))))
        .isPresent();
  }

  /** Kills the node and restores a backup, with the marker. */
  Machine restore(Backup backup) {
    MemoryDisk disk = backup.disk().copied();
    disk.markRestored();
    return replaceDisk(disk, "is restored from " + backup.name());
  }

  /** Like {@link #restore}, without the marker. */
  Machine rollBack(Backup backup) {
    return replaceDisk(backup.disk().copied(), "is rolled back to " + backup.name());
  }

  /** Kills the node and empties its disk. */
  Machine wipe() {
    return replaceDisk(new MemoryDisk(), "is wiped");
  }

  /** Returns a stopped machine with a copy of this disk, and with its own name and address. */
  Machine cloned() {
    return fleet.add(site).replaceDisk(disk().copied(), "is a clone of " + this);
  }

  /** Kills the node and changes its site or its prefixes. */
  Machine reconfigure(Site next) {
    kill();
    log("is configured for " + next.name() + " " + next.prefixes());
    site = next;
    return this;
  }

  /** Asks this node to become the primary, and returns true if it then serves. */
  boolean takePrimary(boolean force) {
    log("asks to be the primary" + (force ? " by force" : ""));
    SetPrimaryRequest request = SetPrimaryRequest.newBuilder()
        .setFunction(Fleet.JOBS)
        .setNode(toString())
        .setForce(force)
        .setTimeoutMs(10_000)
        .build();
    return fleet.request(() -> node().operations().setPrimary(request)).isPresent() && isPrimary();
  }

  /** Runs Redis commands in {@link Fleet#FUNCTION}; see {@link RedisClient#run}. Fails unless the node acknowledges them. */
  String redis(String commands) {
    String replies = fleet
        .request(() -> new RedisClient(node(), Fleet.FUNCTION).run(commands))
        .orElseThrow(() -> new AssertionError(this + " did not acknowledge " + commands));
    log(commands + " -> " + replies);
    return replies;
  }

  StatusResponse status() {
    return fleet.request(() -> node().operations().status()).orElseThrow();
  }

  /** Returns the time until a neighbour's position covers a change: two ticks, and the pause between reports in a site or else on an uplink. */
  long positionLagMs() {
    return 2_000L + (fleet.machinesOf(site).size() > 1 ? 10_000 : 30_000);
  }

  boolean isRunning() {
    return state == State.RUNNING;
  }

  boolean isPrimary() {
    return state != State.STOPPED
        && runsJobs()
        && node().route(Fleet.JOBS).kind() == Route.Kind.SERVING;
  }

  Site site() {
    return site;
  }

  int segment() {
    return segment;
  }

  Seed address() {
    return SimulatedCluster.addressOf(index);
  }

  SimulatedNode node() {
    return cluster.node(index);
  }

  MemoryDisk disk() {
    return cluster.disk(index);
  }

  @Override
  public String toString() {
    return "node-" + index;
  }

  private Machine replaceDisk(MemoryDisk disk, String event) {
    kill();
    log(event);
    cluster.replaceDisk(index, disk);
    return this;
  }

  private boolean runsJobs() {
    return site.isRoot() && fleet.has(Fleet.Option.PRIMARY);
  }

  private Map<String, ?> settings() {
    return Map.of(
        "miso.site.name", site.name(),
        "miso.site.prefixes", site.prefixes(),
        "miso.site.keys", site.prefixes(),
        "miso.site.uplinks", site.isRoot() ? List.of() : otherAddresses(Site.ROOT),
        "miso.discovery.seeds", otherAddresses(site),
        "miso.functions.primaries", runsJobs() ? List.of(Fleet.JOBS + "=node-0") : List.of());
  }

  private List<String> otherAddresses(Site of) {
    return fleet.machinesOf(of).stream()
        .filter(other -> other.index != index)
        .map(other -> other.address().toString())
        .toList();
  }

  private void log(String event) {
    fleet.timeline.add(this + " " + event);
  }
}
