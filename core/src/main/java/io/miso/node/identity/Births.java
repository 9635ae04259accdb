package io.miso.node.identity;

import com.dynatrace.hash4j.hashing.Hashing;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Issues a node's replica ids, and decides which ones may still write. No two events may share an id and a sequence number
 * (docs/adr/0001-identity-and-births.md). Thread-safe.
 *
 * <p>A replica that starts empty takes a fresh id at its first write. So does one from an earlier start, until {@link #confirm} shows that the disk has all
 * writes under its id. A dropped replica that comes back with all its own writes reuses its id.
 */
public class Births {
  /** About 8 MB. The oldest entries are discarded, and those replicas take a fresh id. */
  private static final int MOST_DROPPED = 50_000;

  /** Lower generations of the node id 0 are reserved for other purposes. */
  private static final long MIN_PROXY_GENERATION = 1L << 62;

  private final ReplicaId proxy;
  private volatile Writer writer;
  private volatile long validAbove;
  private volatile long retiredUpTo;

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
    this.proxy = new ReplicaId(
        0,
        0,
        (Hashing.xxh3_64().hashLongLongLongToLong(node.high(), node.low(), last) >>> 1)
            | MIN_PROXY_GENERATION);
    this.validAbove = last;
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
   * @param events see {@link #digest}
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
  public synchronized @Nullable ReplicaId again(
      long copy, CrdtType type, ToLongFunction<ReplicaId> events) {
    Dropped last = dropped.get(copy);
    if (last == null
        || !valid(last.replica(), type)
        || digest(last.replica(), type, events) != last.events()) {
      return null;
    }
    dropped.remove(copy);
    return last.replica();
  }

  /** Like the method above, for any type but a bounded counter. */
  public @Nullable ReplicaId again(long copy, ToLongFunction<ReplicaId> events) {
    return again(copy, CrdtType.PNCOUNTER, events);
  }

  /**
   * Returns the id for a replica's first write: its previous id if {@link #again} allows that, and
   * otherwise a fresh one.
   */
  public ReplicaId next(long copy, CrdtType type, ToLongFunction<ReplicaId> events) {
    ReplicaId id = knowsDropped ? again(copy, type, events) : null;
    return id == null ? fresh(events) : id;
  }

  /** Like the method above, for any type but a bounded counter. */
  public ReplicaId next(long copy, ToLongFunction<ReplicaId> events) {
    return next(copy, CrdtType.PNCOUNTER, events);
  }

  /** Returns the digest of all writes of a replica, including those that it has made through the {@link #proxy}. */
  public long digest(ReplicaId replica, CrdtType type, ToLongFunction<ReplicaId> events) {
    return events.applyAsLong(replica)
        + (type == CrdtType.BOUNDED_COUNTER ? events.applyAsLong(proxy) : 0);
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

  /**
   * Returns whether the counter is unchanged since {@code before}.
   *
   * @deprecated nodes no longer use it
   */
  @Deprecated
  @SuppressWarnings(
      "ReferenceEquality") // an equal id in another instance counts as a change, which does no
  // harm
  public boolean isAt(Given before) {
    Writer now = writer;
    return now.id() == before.node() && now.last().get() == before.last();
  }

  /** Returns whether a replica may write under this id. If not, it must take a new one. */
  public boolean valid(ReplicaId replica) {
    return replica.birth() > validAbove && holdsRights(replica);
  }

  /** Like {@link #valid(ReplicaId)}. A bounded counter keeps an unconfirmed id, because the id owns its rights, and counts through the {@link #proxy}. */
  public boolean valid(ReplicaId replica, CrdtType type) {
    return type == CrdtType.BOUNDED_COUNTER ? holdsRights(replica) : valid(replica);
  }

  private boolean holdsRights(ReplicaId replica) {
    Writer now = writer;
    return replica.birth() > retiredUpTo
        && replica.nodeHigh() == now.high()
        && replica.nodeLow() == now.low();
  }

  /** Returns the id for {@link io.miso.crdt.BoundedCounter#addByProxy}. It is unique to this start, and belongs to no node. */
  public ReplicaId proxy() {
    return proxy;
  }

  /** Lets the ids above a generation write again, because the disk is known to have all their writes. */
  public synchronized void confirm(long above) {
    validAbove = Math.min(validAbove, above);
  }

  /** Ends the ids up to a generation, and their rights, because another copy of the disk has used them. */
  public synchronized void retire(long upTo) {
    retiredUpTo = Math.max(retiredUpTo, upTo);
  }

  /** Switches all replicas to a new node id. The generations continue, so that they still show in which start an id was issued. */
  public synchronized void renew(NodeId fresh) {
    writer = new Writer(fresh, fresh.high(), fresh.low(), writer.last());
  }
}
