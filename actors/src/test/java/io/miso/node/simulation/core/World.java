package io.miso.node.simulation.core;

import io.miso.crdt.Crdt;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.TestNodes;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.settings.NodeSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Machines, the network between them, and whoever watches. */
final class World implements Wire.Watcher {
  /** Each run activates CRDTs at every first use, at times, or never. */
  private static final List<Integer> ACTIVATION = List.of(1, 3, 1_000_000);

  private final NodeSettings settings;
  private final NodeSettings coreSettings;
  private final Random random;
  private final CoreVariant variant;
  private final VirtualTime time = new VirtualTime();
  private final RunReport report = new RunReport();
  private final Trace trace;
  private final Checks checks = new Checks(this);
  private final Ledger ledger = new Ledger(this);
  private final List<Place> places = new ArrayList<>();
  private final Direction[][] directions;
  private final FetchChecks fetchChecks;
  private final Map<CrdtKey, Crdt<?>> collected = new HashMap<>();
  private final List<Wire> wires = new ArrayList<>();

  /** What nodes that are down have on disk. */
  private final Map<Identity, Map<CrdtKey, Crdt<?>>> disks = new LinkedHashMap<>();

  private final Map<NodeId, NodeLife> lastLives = new HashMap<>();
  private final Map<NodeLife, Long> endedAtMs = new LinkedHashMap<>();
  private long disturbances;

  World(int size, NodeSettings settings, CoreVariant variant, Random random, boolean traced) {
    this.settings = settings;
    this.coreSettings = TestNodes.activatingAfter(
        ACTIVATION.get(random.nextInt(ACTIVATION.size())), variant.settings(settings));
    this.random = random;
    this.variant = variant;
    this.trace = new Trace(traced, time);
    this.fetchChecks = new FetchChecks(report);
    this.directions = new Direction[size][size];
    for (int from = 0; from < size; from++) {
      places.add(new Place(from, this));
      for (int to = 0; to < size; to++) {
        directions[from][to] = new Direction(time, random, report::fault);
      }
    }
  }

  /** What has to hold. */
  NodeSettings settings() {
    return settings;
  }

  /** What the cores go by; the same unless they are broken on purpose. */
  NodeSettings coreSettings() {
    return coreSettings;
  }

  Random random() {
    return random;
  }

  CoreVariant variant() {
    return variant;
  }

  VirtualTime time() {
    return time;
  }

  RunReport report() {
    return report;
  }

  Trace trace() {
    return trace;
  }

  Checks checks() {
    return checks;
  }

  Ledger ledger() {
    return ledger;
  }

  List<Place> places() {
    return places;
  }

  Direction direction(Place from, Place to) {
    return directions[from.index()][to.index()];
  }

  NodeId freshId() {
    return new NodeId(random.nextLong(), random.nextLong());
  }

  /** Counts whatever goes wrong, or is put right. */
  long disturbances() {
    return disturbances;
  }

  void disturbed() {
    disturbances++;
  }

  void survives(Identity identity, Map<CrdtKey, Crdt<?>> disk) {
    disks.put(identity, disk);
  }

  void backFromDisk(Identity identity) {
    disks.remove(identity);
  }

  void began(NodeLife life) {
    lastLives.put(life.identity().id(), life);
  }

  void ended(NodeLife life) {
    endedAtMs.put(life, time.nowMs());
  }

  NodeLife lastLife(NodeId id) {
    return Objects.requireNonNull(lastLives.get(id), "no node has this id");
  }

  Wire wire(NodeLife dialler, NodeLife acceptor) {
    Wire wire = new Wire(
        dialler,
        acceptor,
        direction(dialler.place(), acceptor.place()),
        direction(acceptor.place(), dialler.place()),
        this);
    wires.removeIf(Wire::isOver);
    wires.add(wire);
    trace.note(() -> dialler + " dialled " + acceptor);
    return wire;
  }

  List<Wire> openWires() {
    return wires.stream().filter(Wire::isOpen).toList();
  }

  /** The life under this id, where it can be asked and its answer comes soon. */
  @Nullable
  NodeLife healthy(NodeLife asker, NodeId id) {
    NodeLife other = lastLives.get(id);
    boolean healthy = other != null
        && !other.isOver()
        && !other.place().isPaused()
        && asker.peers().isReachable(id)
        && direction(asker.place(), other.place()).isHealthy()
        && direction(other.place(), asker.place()).isHealthy()
        && wires.stream().anyMatch(wire -> wire.isWhole() && wire.joins(asker, other));
    return healthy ? other : null;
  }

  /** All that live nodes and disks have of a CRDT, and what nodes had that ended just now, as nobody can know yet. */
  Crdt<?> heldJustNow(CrdtKey key, long withinMs) {
    Crdt<?> held = union(key);
    for (Map.Entry<NodeLife, Long> ended : endedAtMs.entrySet()) {
      if (ended.getValue() >= time.nowMs() - withinMs) {
        held = Crdt.join(held, Workload.state(ended.getKey(), key));
      }
    }
    return held;
  }

  /** All that live nodes and disks have of a CRDT. */
  Crdt<?> union(CrdtKey key) {
    Crdt<?> union = key.type().empty();
    for (Place place : places) {
      NodeLife life = place.life();
      if (life != null) {
        union = Crdt.join(union, Workload.state(life, key));
      }
    }
    for (Map<CrdtKey, Crdt<?>> disk : disks.values()) {
      Crdt<?> stored = disk.get(key);
      if (stored != null) {
        union = Crdt.join(union, stored);
      }
    }
    return union;
  }

  /** What the disks have, of nodes that live and of those that are down. */
  List<Map<CrdtKey, Crdt<?>>> onDisks() {
    List<Map<CrdtKey, Crdt<?>>> all = new ArrayList<>(disks.values());
    places.stream().filter(Place::isUp).map(place -> place.disk().states()).forEach(all::add);
    return all;
  }

  @Override
  public void sent(NodeLife from, NodeLife to, PeerFrame frame, int bytes) {
    report.frames++;
    report.batches += frame.hasBatch() ? 1 : 0;
    report.bytes += bytes;
    report.bulkRanges += frame.getBatch().getEncodedList().stream()
        .filter(EncodedStates::hasBulk)
        .count();
    report.refusals += frame.hasBatchRefusal() ? 1 : 0;
    report.summaries += frame.getSummaryAnswer().hasSummary() ? 1 : 0;
    checks.sent(from, to, frame, bytes);
    fetchChecks.sent(from, to, frame);
    List<CrdtAddress> asked = Frames.spelledOut(frame.getFetchRequest().getAddressesList());
    for (int i = 0; i < asked.size(); i++) {
      from.requestsTo(to).put(asked.get(i), frame.getFetchRequest().getFirst() + i);
    }
    if (!frame.hasHeartbeat()) {
      trace.note(() -> from + " -> " + to + " " + Text.of(frame));
    }
  }

  @Override
  public void lost(Wire wire) {
    report.fault(FaultKind.LOSS);
    disturbed();
    if (!CoreRun.STREAMS_MAY_LOSE_FRAMES || random.nextBoolean()) {
      breakStream(wire);
    } else {
      wire.goOnWithout();
    }
  }

  /** Both sides hear that the stream broke, each in its own time. */
  void breakStream(Wire wire) {
    wire.breakSilently();
    time.after(random.nextInt(2_000), () -> wire.dialling().closed(new IOException("broken")));
    time.after(random.nextInt(2_000), () -> wire.accepting().closed(new IOException("broken")));
  }

  /** Returns the join of the tombstones that any node has collected. Modifiable. */
  Map<CrdtKey, Crdt<?>> collected() {
    return collected;
  }
}
