package io.miso.node.identity;

import io.miso.crdt.ReplicaId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Issues a node's replica ids. A replica that starts empty takes a fresh id at its first write, so
 * no two events ever share an id and a sequence number (docs/adr/0001-identity-and-births.md). A
 * dropped replica that comes back with all its own writes reuses its id
 * (same decision record). Thread-safe.
 */
public class Births {
  /** About 8 MB. The oldest entries are discarded, and those replicas take a fresh id. */
  private static final int MOST_DROPPED = 50_000;

  private final NodeId node;
  private volatile Writer writer;

  /** Stores the halves of the id inline, because every write compares them. */
  private record Writer(NodeId id, long high, long low, AtomicLong last) {
    private Writer(NodeId id, long last) {
      this(id, id.high(), id.low(), new AtomicLong(last));
    }
  }

  /**
   * The state of the generation counter.
   *
   * @param node the node id under which generations are counted
   * @param last the last generation issued
   */
  public record Given(NodeId node, long last) {}

  /**
   * A dropped replica.
   *
   * @param events the digest of all its writes
   */
  private record Dropped(ReplicaId replica, long events) {}

  /**
   * Keyed by the hash of the CRDT's key. Never persisted, because an old copy of the disk would
   * list ids that have been used for more writes since.
   */
  private final Map<Long, Dropped> dropped = new LinkedHashMap<>();

  private volatile boolean knowsDropped;

  /** Creates the counter of a new node. */
  public Births(NodeId node) {
    this(node, 0);
  }

  /** Creates the counter of a restarted node, continuing after the last issued generation. */
  public Births(NodeId node, long last) {
    this.node = node;
    this.writer = new Writer(node, last);
  }

  /** Returns a replica id that was never issued before. */
  public ReplicaId next() {
    Writer now = writer;
    return new ReplicaId(now.high(), now.low(), now.last().incrementAndGet());
  }

  /**
   * Records a dropped replica, which writes nothing more under its id.
   *
   * @param copy the hash of the CRDT's key
   * @param events the digest of all the replica's writes
   */
  public synchronized void dropped(long copy, ReplicaId replica, long events) {
    dropped.remove(copy);
    dropped.put(copy, new Dropped(replica, events));
    knowsDropped = true;
    if (dropped.size() > MOST_DROPPED) {
      dropped.remove(dropped.keySet().iterator().next());
    }
  }

  /**
   * Returns whether {@link #again} can succeed at all. Cheap, because every incoming state calls
   * it.
   */
  public boolean knowsDropped() {
    return knowsDropped;
  }

  /**
   * Returns the id of a dropped replica if all its writes are back, and otherwise null. The id is
   * returned only once.
   *
   * @param copy the hash of the CRDT's key
   * @param events returns the digest of an id's writes in the current state
   */
  public synchronized @Nullable ReplicaId again(long copy, ToLongFunction<ReplicaId> events) {
    Dropped last = dropped.get(copy);
    if (last == null
        || !valid(last.replica())
        || events.applyAsLong(last.replica()) != last.events()) {
      return null;
    }
    dropped.remove(copy);
    return last.replica();
  }

  /**
   * Returns the id for a replica's first write: its previous id if {@link #again} allows that, and
   * otherwise a fresh one. A node on an old copy of its disk counts some generations twice.
   */
  public ReplicaId next(long copy, ToLongFunction<ReplicaId> events) {
    ReplicaId id = knowsDropped ? again(copy, events) : null;
    return id == null ? fresh(events) : id;
  }

  /** Returns a new id, skipping those under which the state already has writes. */
  public ReplicaId fresh(ToLongFunction<ReplicaId> events) {
    ReplicaId id = next();
    while (events.applyAsLong(id) != 0) {
      id = next();
    }
    return id;
  }

  /** Returns the counter's state, which must be persisted no later than the replicas. */
  public Given given() {
    Writer now = writer;
    return new Given(now.id(), now.last().get());
  }

  /** Returns whether the counter is unchanged since {@code before}. */
  @SuppressWarnings(
      "ReferenceEquality") // an equal id in another instance counts as a change, which does no
  // harm
  public boolean isAt(Given before) {
    Writer now = writer;
    return now.id() == before.node() && now.last().get() == before.last();
  }

  /** Returns whether a replica may still write under this id. If not, it must take a new one. */
  public boolean valid(ReplicaId replica) {
    Writer now = writer;
    return replica.nodeHigh() == now.high() && replica.nodeLow() == now.low();
  }

  /**
   * Switches all replicas to a fresh node id, because another node uses this node's id and would
   * issue the same replica ids. No other node has the fresh id, so later calls have no effect; each
   * switch would enlarge every state that is written.
   *
   * @param fresh a random id
   */
  public synchronized void renew(NodeId fresh) {
    if (writer.id().equals(node)) {
      writer = new Writer(fresh, 0);
    }
  }
}
