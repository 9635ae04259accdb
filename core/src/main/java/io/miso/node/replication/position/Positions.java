package io.miso.node.replication.position;

import io.miso.grpc.replication.v1.LogPosition;
import io.miso.grpc.storage.v1.StoredFunctionPositions;
import io.miso.grpc.storage.v1.StoredPositions;
import io.miso.node.engine.table.Durability;
import io.miso.node.identity.NodeId;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * This node's positions in the logs of other nodes. They are stored after the data for which they vouch, so a backup has both. Losing a position costs only a
 * longer scan. Thread-safe.
 */
public final class Positions {
  /** Positions change with every report, and storing them rewrites the node's record. */
  private static final long STORE_INTERVAL_MS = 5_000;

  /** The limit per function. Beyond it, the position that has not changed for longest is dropped. */
  private static final int MAX_ORIGINS = 10_000;

  /** Positions are kept for this many functions of which this node has nothing. */
  private static final int MAX_UNUSED_FUNCTIONS = 1_000;

  /**
   * A log, or the part of it that an uplink carries.
   *
   * @param scope 0 for a node of this site; otherwise {@link io.miso.node.site.SiteLink#scope}
   */
  public record Origin(NodeId node, long scope) {}

  /**
   * One position.
   *
   * @param revision grows with every change of any position
   * @param isFromSite true if a node of this site has granted it; that node also tells the others
   */
  public record Entry(Origin origin, Position position, long revision, boolean isFromSite) {
    LogPosition encode() {
      return position
          .encode()
          .setNodeId(origin.node().toBytes())
          .setScope(origin.scope())
          .build();
    }
  }

  private static final class OfFunction {
    /** By ascending revision. */
    private final Map<Origin, Entry> entries = new LinkedHashMap<>();

    private long revision;

    /** The revision at which the positions were last discarded. */
    private long discardedAt;

    private long collected;
  }

  private final Durability durability;
  private final Epochs epochs;
  private final Map<String, OfFunction> functions = new TreeMap<>();
  private long lastRevision;
  private boolean isStored = true;
  private long nextStoreMs = Long.MIN_VALUE;
  private volatile boolean isOutdated;

  public Positions(Durability durability, long incarnation) {
    StoredPositions stored = durability.positions();
    this.durability = durability;
    this.epochs = new Epochs(stored, incarnation, durability.lastNumber());
    this.isOutdated = stored.getOutdated();
    for (StoredFunctionPositions each : stored.getFunctionsList()) {
      OfFunction function = obtain(each.getFunction());
      function.collected = each.getCollected();
      each.getPositionsList()
          .forEach(position -> put(function, originOf(position), Position.of(position), false));
    }
    durability.storePositions(this::encode);
  }

  private static Origin originOf(LogPosition position) {
    return new Origin(NodeId.of(position.getNodeId()), position.getScope());
  }

  Epochs epochs() {
    return epochs;
  }

  private OfFunction obtain(String function) {
    return functions.computeIfAbsent(function, same -> new OfFunction());
  }

  synchronized Set<String> functions() {
    return new TreeSet<>(functions.keySet());
  }

  public synchronized @Nullable Position get(String function, Origin origin) {
    OfFunction known = functions.get(function);
    Entry entry = known == null ? null : known.entries.get(origin);
    return entry == null ? null : entry.position();
  }

  /** Returns the positions by ascending revision. */
  public synchronized List<Entry> all(String function) {
    OfFunction known = functions.get(function);
    return known == null ? List.of() : List.copyOf(known.entries.values());
  }

  /** Returns a number that grows whenever the function's positions change. */
  public synchronized long revision(String function) {
    OfFunction known = functions.get(function);
    return known == null ? 0 : known.revision;
  }

  /** Returns a number that is above all earlier tokens and revisions. */
  synchronized long nextToken() {
    return ++lastRevision;
  }

  /** Returns the given token, or a new one if the function's positions were discarded after it was issued. */
  synchronized long token(String function, long issued) {
    OfFunction known = functions.get(function);
    return known == null ? issued : Math.max(issued, known.discardedAt);
  }

  /** Raises a position, unless the positions were discarded after the token was issued. */
  synchronized void advance(
      String function, long token, Origin origin, Position position, boolean isFromSite) {
    OfFunction known = obtain(function);
    Entry before = known.entries.get(origin);
    Position next = before == null ? position : before.position().max(position);
    if (known.discardedAt <= token && (before == null || !before.position().equals(next))) {
      put(known, origin, next, isFromSite);
      isStored = false;
    }
  }

  private void put(OfFunction function, Origin origin, Position position, boolean isFromSite) {
    function.revision = ++lastRevision;
    function.entries.remove(origin);
    function.entries.put(origin, new Entry(origin, position, function.revision, isFromSite));
    if (function.entries.size() > MAX_ORIGINS) {
      function.entries.remove(function.entries.keySet().iterator().next());
    }
  }

  /** Ends the positions of a function, no later than in the commit that drops some of its data. */
  public void discard(String function) {
    boolean hadAny;
    synchronized (this) {
      OfFunction known = obtain(function);
      hadAny = !known.entries.isEmpty();
      known.entries.clear();
      known.revision = ++lastRevision;
      known.discardedAt = known.revision;
    }
    if (hadAny) {
      durability.storePositions(this::encode);
    }
  }

  /** Drops the positions in the log of a node of this site that will not return. */
  public synchronized void forget(NodeId node) {
    functions.values().forEach(function -> function.entries.remove(new Origin(node, 0)));
  }

  /** Notes that a tombstone which peers had was dropped. */
  public synchronized void noteCollected(String function, long number) {
    OfFunction known = obtain(function);
    isStored &= number <= known.collected;
    known.collected = Math.max(known.collected, number);
  }

  /** Returns the highest number of such a tombstone, or 0 if there is none. */
  synchronized long collected(String function) {
    OfFunction known = functions.get(function);
    return known == null ? 0 : known.collected;
  }

  /** Returns true if this node's data is from a backup, and may have values whose tombstones peers have dropped. It must not send them. */
  public boolean isOutdated() {
    return isOutdated;
  }

  void setOutdated() {
    isOutdated = true;
    durability.storePositions(this::encode);
  }

  /**
   * Has changed positions stored, unless that was done recently.
   *
   * @param isUsed tests whether this node wants or holds a function
   */
  public void storeIfDue(long nowMs, Predicate<String> isUsed) {
    synchronized (this) {
      if (isStored || nowMs < nextStoreMs) {
        return;
      }
      isStored = true;
      nextStoreMs = nowMs + STORE_INTERVAL_MS;
      functions.entrySet().stream()
          .filter(each -> !isUsed.test(each.getKey()))
          .sorted(Comparator.comparingLong(each -> -each.getValue().revision))
          .skip(MAX_UNUSED_FUNCTIONS)
          .map(Map.Entry::getKey)
          .toList()
          .forEach(functions::remove);
    }
    durability.storePositions(this::encode);
  }

  private synchronized StoredPositions encode() {
    StoredPositions.Builder stored = StoredPositions.newBuilder().setOutdated(isOutdated);
    epochs.writeTo(stored);
    functions.forEach((name, function) -> stored.addFunctions(StoredFunctionPositions.newBuilder()
        .setFunction(name)
        .setCollected(function.collected)
        .addAllPositions(function.entries.values().stream().map(Entry::encode).toList())));
    return stored.build();
  }
}
