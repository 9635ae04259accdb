package io.miso.node.simulation.fleet;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.node.TestNodes;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.storage.MemoryDisk;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A machine in a site, on which one node runs after another. */
final class Machine {
  private static final long EPOCH_MS = 1_700_000_000_000L;

  final Site site;
  final Seed address;
  final boolean isGateway;

  /** Whether an instance of the function runs here. */
  boolean runsFunction;

  /** How far its clock is ahead. */
  long skewMs;

  private final Fleet fleet;
  private final String commonSettings;
  private final List<Runnable> whileFrozen = new ArrayList<>();
  private MemoryDisk disk = new MemoryDisk();
  private NodeId id;
  private @Nullable Node node;
  private boolean isFrozen;
  private boolean hasLostDisk;

  Machine(Fleet fleet, Site site, int index, String commonSettings) {
    this.fleet = fleet;
    this.site = site;
    this.address = new Seed(site.name + "-" + index, 5001);
    this.isGateway = index < site.gateways;
    this.commonSettings = commonSettings;
    this.id = freshId();
  }

  private NodeId freshId() {
    return new NodeId(fleet.random.nextLong(), fleet.random.nextLong());
  }

  NodeId id() {
    return id;
  }

  MemoryDisk disk() {
    return disk;
  }

  /** Returns null while the machine is off. */
  @Nullable
  Node node() {
    return node;
  }

  Node running() {
    return requireNonNull(node, "the machine is off");
  }

  boolean isResponsive() {
    return node != null && !isFrozen;
  }

  boolean hasLostDisk() {
    return hasLostDisk;
  }

  long timeOfDayMs() {
    return EPOCH_MS + fleet.time.nowMs() + skewMs;
  }

  /** Returns true if the machine must get the function's objects: it runs the function, or keeps it for other nodes. */
  boolean replicates() {
    return runsFunction || isGateway || !site.children.isEmpty();
  }

  /** Returns the stored state, with expired data and tombstones, from memory or else from the disk. */
  Crdt<?> state(CrdtKey key) {
    CrdtHandle replica = node == null ? null : node.table().get(key);
    Crdt<?> state = node == null
        ? disk.states().get(key)
        : replica == null ? null : replica.published().transientState();
    return state == null ? key.type().empty() : state;
  }

  NodeSettings settings() {
    Site parent = site.parent;
    List<String> prefixes = parent == null || site.limit == Site.Limit.CERTIFICATE
        ? List.of()
        : site.grant.readable().list();
    return TestNodes.settings(String.join(
        "\n",
        "storage { mode = async, directory = data }",
        commonSettings,
        "node-name = " + this,
        "site.name = " + site.name,
        "site.prefixes = " + quoted(prefixes),
        "site.keys = " + quoted(fleet.layout.isKeys() ? prefixes : List.of()),
        "site.uplinks = " + quoted(isGateway && parent != null ? parent.addresses() : List.of())));
  }

  private static List<String> quoted(List<?> values) {
    return values.stream().map(value -> "\"" + value + "\"").toList();
  }

  void start() {
    fleet.trace.note(() -> this + " starts as " + id);
    Node started = new Node(fleet, this);
    node = started;
    fleet.observers.forEach(observer -> observer.started(started));
  }

  /** Starts the first node of an empty disk with a given id. */
  void startAs(NodeId claimed) {
    id = claimed;
    start();
  }

  /** Ends the node without a last commit. */
  void crash(boolean keepsDisk) {
    running().end();
    node = null;
    isFrozen = false;
    whileFrozen.clear();
    disk.crash();
    if (!keepsDisk) {
      disk = new MemoryDisk();
      id = freshId();
      hasLostDisk = true;
    }
    fleet.observers.forEach(observer -> observer.crashed(this, keepsDisk));
  }

  void freeze() {
    isFrozen = true;
  }

  void thaw() {
    isFrozen = false;
    List<Runnable> waiting = List.copyOf(whileFrozen);
    whileFrozen.clear();
    waiting.forEach(Runnable::run);
  }

  /** Runs an action now, or when the machine thaws. */
  void run(Runnable action) {
    if (isFrozen) {
      whileFrozen.add(action);
    } else {
      action.run();
    }
  }

  @Override
  public String toString() {
    return address.host();
  }
}
