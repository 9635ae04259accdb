package io.miso.node.function;

import io.miso.grpc.replication.v1.FunctionEntry;
import io.miso.grpc.replication.v1.FunctionInstance;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.node.identity.NodeId;
import io.miso.node.settings.NodeSettings;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * This node's membership record: the functions that it runs, keeps and holds. Performs no I/O; time
 * is an input. A function runs here from its first call or registration until {@link #expire}.
 */
public final class OwnRow {
  private record Instance(String nodeName, String nodeIp, long registeredAtMs, long lastUsedMs) {}

  private final NodeId node;
  private final long incarnation;
  private final int instancesLimit;
  private final Map<String, Map<String, Instance>> running = new TreeMap<>();
  private final Set<String> held = new TreeSet<>();
  private Set<String> kept = Set.of();
  private Set<String> ordered = Set.of();

  /**
   * The cached entry of each function, because a node with thousands of functions rebuilds its
   * record whenever one of them changes.
   */
  private final SortedMap<String, FunctionEntry> entries = new TreeMap<>();

  private Map<String, NodeId> requestedKeepers = Map.of();
  private boolean isLeaving;
  private long version = 1;
  private boolean hasUplinks;
  private boolean hasStorage;
  private boolean hasSiteTombstones;
  private String name = "";
  private Set<String> witnessed = Set.of();

  public OwnRow(NodeId node, long incarnation, int instancesLimit) {
    this(node, incarnation, instancesLimit, FunctionRow.getDefaultInstance());
  }

  /**
   * Creates the initial record.
   *
   * @param before the functions that continue to run from a previous node id, and those that the
   *     node holds at its start
   */
  public OwnRow(NodeId node, long incarnation, int instancesLimit, FunctionRow before) {
    this.node = node;
    this.incarnation = incarnation;
    this.instancesLimit = instancesLimit;
    before.getFunctionsList().stream()
        .filter(FunctionEntry::getRuns)
        .forEach(entry -> running.put(entry.getFunction(), instances(entry)));
    before.getFunctionsList().stream()
        .filter(FunctionEntry::getHolds)
        .map(FunctionEntry::getFunction)
        .forEach(held::add);
    running.keySet().forEach(this::write);
    held.forEach(this::write);
  }

  /** Sets what the record says about the node's settings. Call this before the record is first published. */
  void describe(NodeSettings settings) {
    hasUplinks = !settings.site().uplinks().isEmpty();
    name = settings.nodeName();
    witnessed = new TreeSet<>(settings.failover().witnessed());
    if (!settings.site().name().isEmpty()) {
      hasStorage = settings.storage().mode() != NodeSettings.Storage.Mode.NONE;
    }
  }

  /** Returns true if the record changed. See {@code FunctionRow} in replication.proto. */
  boolean setHasSiteTombstones() {
    if (hasSiteTombstones) {
      return false;
    }
    hasSiteTombstones = true;
    version++;
    return true;
  }

  /** Marks a function as running. Returns true if the record changed. */
  public boolean used(String function) {
    if (running.containsKey(function)) {
      return false;
    }
    running.put(function, new LinkedHashMap<>());
    changed(function);
    return true;
  }

  /** Marks a function as having state here. Returns true if the record changed. */
  public boolean held(String function) {
    boolean changed = held.add(function);
    if (changed) {
      changed(function);
    }
    return changed;
  }

  /** Marks a function as having no state here. Returns true if the record changed. */
  public boolean released(String function) {
    boolean changed = held.remove(function);
    if (changed) {
      changed(function);
    }
    return changed;
  }

  /** Replaces the set of kept functions. Returns true if the record changed. */
  boolean keep(Set<String> functions) {
    if (kept.equals(functions)) {
      return false;
    }
    Set<String> before = kept;
    kept = Collections.unmodifiableSet(new LinkedHashSet<>(functions));
    before.forEach(this::write);
    kept.forEach(this::write);
    version++;
    return true;
  }

  /** Replaces the set of functions with failover. Returns true if the record changed. */
  boolean setOrdered(Set<String> functions) {
    if (ordered.equals(functions)) {
      return false;
    }
    Set<String> before = ordered;
    ordered = functions;
    before.forEach(this::write);
    ordered.forEach(this::write);
    version++;
    return true;
  }

  /** Marks the node as leaving, and replaces the peers that it asks to keep its functions. */
  void setLeaving(Map<String, NodeId> keepers) {
    Set<String> before = requestedKeepers.keySet();
    isLeaving = true;
    requestedKeepers = keepers;
    before.forEach(this::write);
    keepers.keySet().forEach(this::write);
    version++;
  }

  public enum Registration {
    NEW,
    KNOWN,
    TOO_MANY
  }

  public Registration register(
      String function, String pod, String nodeName, String nodeIp, long nowMs) {
    Map<String, Instance> instances =
        running.computeIfAbsent(function, name -> new LinkedHashMap<>());
    Instance known = instances.get(pod);
    if (known == null && instances.size() >= instancesLimit) {
      return Registration.TOO_MANY;
    }
    long registeredAtMs = known == null ? nowMs : known.registeredAtMs();
    instances.put(pod, new Instance(nodeName, nodeIp, registeredAtMs, nowMs));
    changed(function);
    return known == null ? Registration.NEW : Registration.KNOWN;
  }

  /**
   * Makes room for a new instance of a function that is at its limit, by removing the instance with the oldest registration. An instance that crashes
   * never unregisters.
   *
   * @param staleBeforeMs instances that have registered since this time stay
   */
  void evictStaleInstance(String function, String newPod, long staleBeforeMs) {
    Map<String, Instance> instances = running.getOrDefault(function, Map.of());
    if (instances.size() >= instancesLimit && !instances.containsKey(newPod)) {
      instances.entrySet().stream()
          .min(Comparator.comparingLong(instance -> instance.getValue().lastUsedMs()))
          .filter(oldest -> oldest.getValue().lastUsedMs() < staleBeforeMs)
          .ifPresent(oldest -> unregister(function, oldest.getKey()));
    }
  }

  boolean runs(String function) {
    return running.containsKey(function);
  }

  /** Removes an instance. Returns true if it was registered. */
  public boolean unregister(String function, String pod) {
    Map<String, Instance> instances = running.get(function);
    if (instances == null || instances.remove(pod) == null) {
      return false;
    }
    changed(function);
    return true;
  }

  public boolean hasInstances(String function) {
    return !running.getOrDefault(function, Map.of()).isEmpty();
  }

  /** Marks a function as no longer running here. */
  public void expire(String function) {
    if (running.remove(function) != null) {
      changed(function);
    }
  }

  /** Increments the version, so that nodes without a direct stream see that this node is alive. */
  void renew() {
    version++;
  }

  public List<String> running() {
    return List.copyOf(running.keySet());
  }

  public FunctionRow toRow() {
    return FunctionRow.newBuilder()
        .setNodeId(node.toBytes())
        .setIncarnation(incarnation)
        .setVersion(version)
        .addAllFunctions(entries.values())
        .setHasUplinks(hasUplinks)
        .setIsLeaving(isLeaving)
        .setName(name)
        .setHasStorage(hasStorage)
        .setHasSiteTombstones(hasSiteTombstones)
        .addAllWitnessed(witnessed)
        .build();
  }

  private void changed(String function) {
    version++;
    write(function);
  }

  private void write(String function) {
    if (running.containsKey(function)
        || held.contains(function)
        || kept.contains(function)
        || ordered.contains(function)) {
      entries.put(function, entry(function));
    } else {
      entries.remove(function);
    }
  }

  private static Map<String, Instance> instances(FunctionEntry entry) {
    Map<String, Instance> instances = new LinkedHashMap<>();
    for (FunctionInstance instance : entry.getInstancesList()) {
      instances.put(
          instance.getPod(),
          new Instance(
              instance.getNodeName(),
              instance.getNodeIp(),
              instance.getRegisteredAtMs(),
              instance.getLastUsedMs()));
    }
    return instances;
  }

  private FunctionEntry entry(String function) {
    Map<String, Instance> instances = running.getOrDefault(function, Map.of());
    FunctionEntry.Builder entry = FunctionEntry.newBuilder()
        .setFunction(function)
        .setRuns(running.containsKey(function))
        .setHolds(held.contains(function))
        .setKeeps(kept.contains(function));
    instances.forEach((pod, instance) -> entry.addInstances(FunctionInstance.newBuilder()
        .setPod(pod)
        .setNodeName(instance.nodeName())
        .setNodeIp(instance.nodeIp())
        .setRegisteredAtMs(instance.registeredAtMs())
        .setLastUsedMs(instance.lastUsedMs())));
    NodeId keeper = requestedKeepers.get(function);
    if (keeper != null) {
      entry.setRequestedKeeper(keeper.toBytes());
    }
    if (ordered.contains(function)) {
      entry.clearRuns().clearHolds().clearKeeps().setIsOrdered(true);
    }
    return entry.build();
  }
}
