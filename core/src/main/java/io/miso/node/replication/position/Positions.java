package io.miso.node.replication.position;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.LogPosition;
import io.miso.grpc.storage.v1.LogEpoch;
import io.miso.grpc.storage.v1.StoredFunctionPositions;
import io.miso.grpc.storage.v1.StoredPositions;
import io.miso.node.engine.table.Durability;
import io.miso.node.identity.NodeId;
import io.miso.node.replication.stream.PeerIdentity;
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

  /** Likewise for the nodes of this site. The positions of removed ones stay, in case they return. */
  private static final int MAX_ORIGINS_IN_SITE = 500;

  /** Positions are kept for this many functions of which this node has nothing. */
  private static final int MAX_UNUSED_FUNCTIONS = 1_000;

  /**
   * A log, or the part of it that an uplink carries.
   *
   * @param scope 0 for a node of this site; otherwise {@link io.miso.node.site.SiteLink#scope}
   */
  public record Origin(NodeId node, long scope) {
    /** Returns true for a scope from {@link #retireScope}. It has a meaning only on this node. */
    boolean isRetired() {
      return scope < 0 && scope >= Integer.MIN_VALUE;
    }
  }

  /**
   * One position.
   *
   * @param revision grows with every change of any position
   * @param milestoneRevision the revision at which the position reached its {@link Position#milestone}
   * @param isFromSite true if a node of this site has granted it; that node also tells the others
   */
  public record Entry(
      Origin origin, Position position, long revision, long milestoneRevision, boolean isFromSite) {
    LogPosition encode() {
      return position
          .encode()
          .setNodeId(origin.node().toBytes())
          .setScope(origin.scope())
          .build();
    }
  }

  /** Learns what recovery has to know beside the positions. Any thread calls it. */
  public interface Listener {
    Listener NONE = new Listener() {};

    /** A peer has saved this node's changes of a function up to a number, and its own writes up to another. Returns true if that should be stored. */
    default boolean acknowledged(
        String function, PeerIdentity peer, long scope, long covered, long ownCovered) {
      return false;
    }

    /** Returns the incarnation since which this node has had all of its site's writes to a function, or 0 if that is unknown. */
    default long intactSince(String function) {
      return 0;
    }

    /** This node has everything that a peer had of a function. The number is that peer's {@link #intactSince}. */
    default void caughtUp(String function, long intactSince) {}

    /** The directory is about to be copied or closed, after the next commit. */
    default void saving() {}

    /** This node is about to join states of another node. */
    default void joining() {}

    /** This node is about to drop data of a function that was not deleted. */
    default void dropping(String function) {}

    /** The parent site has removed some of its nodes, so this node's tombstones no longer wait for them. */
    default void removedByParent(List<ByteString> nodes) {}
  }

  private static final class OfFunction {
    /** By ascending revision. */
    private final Map<Origin, Entry> entries = new LinkedHashMap<>();

    private long revision;

    /** The revision at which the positions were last discarded. */
    private long discardedAt;

    /** See {@link Position#dropped}. */
    private long dropped;
  }

  private final Durability durability;
  private final Epochs epochs;
  private final Map<String, OfFunction> functions = new TreeMap<>();
  private long lastRevision;
  private boolean isStored = true;
  private long nextStoreMs = Long.MIN_VALUE;
  private volatile Listener listener = Listener.NONE;

  /** Loads the positions of a node whose start needs no nonce. */
  public Positions(Durability durability, long incarnation) {
    this(durability, incarnation, 0);
  }

  /** Loads the positions, and opens an epoch; see {@link Position#nonce}. */
  public Positions(Durability durability, long incarnation, long nonce) {
    StoredPositions stored = durability.positions();
    this.durability = durability;
    this.epochs = new Epochs(stored, incarnation, nonce, durability.lastNumber());

    for (StoredFunctionPositions each : stored.getFunctionsList()) {
      OfFunction function = obtain(each.getFunction());
      function.dropped = each.getDropped();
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

  /** Returns the latest starts of this node, oldest first. */
  public List<LogEpoch> starts() {
    return epochs.all();
  }

  public void listen(Listener next) {
    listener = next;
  }

  /** See {@link Listener#intactSince}. */
  public long intactSince(String function) {
    return listener.intactSince(function);
  }

  /** See {@link Listener#caughtUp}. */
  public void noteCaughtUp(String function, long intactSince) {
    listener.caughtUp(function, intactSince);
  }

  /** See {@link Listener#saving}. */
  public void noteSaving() {
    listener.saving();
  }

  /** See {@link Listener#joining}. */
  public void noteJoin() {
    listener.joining();
  }

  /** See {@link Listener#removedByParent}. */
  public void noteRemovedByParent(List<ByteString> nodes) {
    listener.removedByParent(nodes);
  }

  void noteAcknowledged(PeerIdentity peer, long scope, Progress progress) {
    if (listener.acknowledged(
        progress.function, peer, scope, progress.covered(), progress.ownCovered())) {
      synchronized (this) {
        isStored = false;
      }
    }
  }

  private OfFunction obtain(String function) {
    return functions.computeIfAbsent(function, same -> new OfFunction());
  }

  public synchronized Set<String> functions() {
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

  /** Returns the positions in one node's log, under all grants. */
  public synchronized List<Entry> in(String function, NodeId node) {
    OfFunction known = functions.get(function);
    return known == null
        ? List.of()
        : known.entries.values().stream()
            .filter(each -> each.origin().node().equals(node))
            .toList();
  }

  synchronized long dropped(String function) {
    OfFunction known = functions.get(function);
    return known == null ? 0 : known.dropped;
  }

  /** Returns a number that grows whenever the function's positions change. */
  public synchronized long revision(String function) {
    OfFunction known = functions.get(function);
    return known == null ? 0 : known.revision;
  }

  /** Returns a number that is above all earlier tokens and revisions. */
  public synchronized long nextToken() {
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

  /** Returns true if a function's positions were discarded after a token was issued. */
  public boolean isDiscardedSince(String function, long token) {
    return token(function, token) > token;
  }

  /** Like {@link #advance}, but also lowers the position, because its origin has another history now. */
  public synchronized void replace(String function, long token, Origin origin, Position position) {
    if (!isDiscardedSince(function, token)) {
      put(obtain(function), origin, position, origin.scope() == 0);
      isStored = false;
    }
  }

  /**
   * Moves the positions under a grant that applies again to a scope from which no scan continues, because the site may have deleted objects while it did not
   * share them. They still prove what this node has had of the other objects.
   *
   * @param retired a negative number that no position has as its scope
   */
  public synchronized void retireScope(long scope, int retired) {
    assert retired < 0 : "the scope " + retired + " may be that of a grant";
    for (OfFunction function : functions.values()) {
      for (Entry entry : List.copyOf(function.entries.values())) {
        if (entry.origin().scope() == scope) {
          function.entries.remove(entry.origin());
          put(function, new Origin(entry.origin().node(), retired), entry.position(), false);
        }
      }
    }
    isStored = false;
  }

  /** Drops the positions under a scope. */
  public synchronized void forgetScope(long scope) {
    functions
        .values()
        .forEach(function -> function.entries.keySet().removeIf(origin -> origin.scope() == scope));
    isStored = false;
  }

  private void put(OfFunction function, Origin origin, Position position, boolean isFromSite) {
    function.revision = ++lastRevision;
    Entry before = function.entries.remove(origin);
    long milestoneRevision = before != null && before.position().milestone() == position.milestone()
        ? before.milestoneRevision()
        : function.revision;
    function.entries.put(
        origin, new Entry(origin, position, function.revision, milestoneRevision, isFromSite));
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
      known.dropped = durability.lastNumber() + 1;
      isStored = false;
      known.revision = ++lastRevision;
      known.discardedAt = known.revision;
    }
    listener.dropping(function);
    if (hadAny) {
      store();
    }
  }

  /** Drops the positions in the log of a node of this site that will not return. */
  public synchronized void forget(NodeId node) {
    functions.values().forEach(function -> function.entries.remove(new Origin(node, 0)));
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
      functions.values().forEach(Positions::trimOwnSite);
    }
    store();
  }

  /** Has the next commit store the positions and acknowledgements. */
  public void store() {
    durability.storePositions(this::encode);
  }

  private static void trimOwnSite(OfFunction function) {
    List<Origin> inSite =
        function.entries.keySet().stream().filter(origin -> origin.scope() == 0).toList();
    inSite
        .subList(0, Math.max(0, inSite.size() - MAX_ORIGINS_IN_SITE))
        .forEach(function.entries::remove);
  }

  private synchronized StoredPositions encode() {
    StoredPositions.Builder stored = StoredPositions.newBuilder();
    epochs.writeTo(stored);
    functions.forEach((name, function) -> stored.addFunctions(StoredFunctionPositions.newBuilder()
        .setFunction(name)
        .setDropped(function.dropped)
        .addAllPositions(function.entries.values().stream().map(Entry::encode).toList())));
    return stored.build();
  }
}
