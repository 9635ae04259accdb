package io.miso.node.identity;

import io.miso.crdt.ReplicaId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Hands out the replica ids of a node. A copy of a CRDT that starts from empty takes a fresh one at its first write, so no event is
 * ever written twice under one id (docs/adr/0001-identity-and-births.md). A copy that was dropped, and comes back with all that it wrote, has its id again
 * (docs/adr/0030-replica-ids-are-not-folded.md). Thread-safe.
 */
public class Births {
  /** Some 8 MB; those that were dropped longest ago are forgotten, and take a fresh id. */
  private static final int MOST_DROPPED = 50_000;

  private final NodeId node;
  private volatile Writer writer;

  /** With the parts of the id beside it, since each write compares them. */
  private record Writer(NodeId id, long high, long low, AtomicLong last) {
    private Writer(NodeId id, long last) {
      this(id, id.high(), id.low(), new AtomicLong(last));
    }
  }

  /**
   * How far it came.
   *
   * @param node the id under which births are counted
   * @param last the last one that was handed out
   */
  public record Given(NodeId node, long last) {}

  /**
   * A copy that is no more.
   *
   * @param events the digest of all that it wrote
   */
  private record Dropped(ReplicaId replica, long events) {}

  /** By the hash of the key. Never on disk: an old copy of that would tell of ids under which more was written since. */
  private final Map<Long, Dropped> dropped = new LinkedHashMap<>();

  private volatile boolean knowsDropped;

  /** Of a node that begins. */
  public Births(NodeId node) {
    this(node, 0);
  }

  /** Of a node that goes on after the last birth that it handed out. */
  public Births(NodeId node, long last) {
    this.node = node;
    this.writer = new Writer(node, last);
  }

  /** A replica id that was never handed out before. */
  public ReplicaId next() {
    Writer now = writer;
    return new ReplicaId(now.high(), now.low(), now.last().incrementAndGet());
  }

  /**
   * A copy was dropped, and writes nothing more under its id.
   *
   * @param copy the hash of its key
   * @param events the digest of all that it wrote
   */
  public synchronized void dropped(long copy, ReplicaId replica, long events) {
    dropped.remove(copy);
    dropped.put(copy, new Dropped(replica, events));
    knowsDropped = true;
    if (dropped.size() > MOST_DROPPED) {
      dropped.remove(dropped.keySet().iterator().next());
    }
  }

  /** Whether a copy may have its id {@link #again}: cheap, as it is asked for each state that comes. */
  public boolean knowsDropped() {
    return knowsDropped;
  }

  /**
   * The id under which the copy that was dropped last wrote, where all that it wrote is back; null where it is not. It is handed out once.
   *
   * @param copy the hash of its key
   * @param events the digest of what is back of the events of an id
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

  /** For the first write of a copy: the id that it has {@link #again}, else a fresh one. A node on an old copy of its disk counts some births again. */
  public ReplicaId next(long copy, ToLongFunction<ReplicaId> events) {
    ReplicaId id = knowsDropped ? again(copy, events) : null;
    return id == null ? fresh(events) : id;
  }

  /** One under which nobody has heard of anything. */
  public ReplicaId fresh(ToLongFunction<ReplicaId> events) {
    ReplicaId id = next();
    while (events.applyAsLong(id) != 0) {
      id = next();
    }
    return id;
  }

  /** To be kept where copies are, at least as new as they are. */
  public Given given() {
    Writer now = writer;
    return new Given(now.id(), now.last().get());
  }

  /** Whether it came no further. */
  @SuppressWarnings(
      "ReferenceEquality") // another object for the same id is taken for another one, which does no
  // harm
  public boolean isAt(Given before) {
    Writer now = writer;
    return now.id() == before.node() && now.last().get() == before.last();
  }

  /** Whether a copy that was given the replica id may write under it still; otherwise it takes the next one. */
  public boolean valid(ReplicaId replica) {
    Writer now = writer;
    return replica.nodeHigh() == now.high() && replica.nodeLow() == now.low();
  }

  /**
   * Another node lives under the id of this one, and counts the same births: from now on every copy writes under a fresh id. Nobody else
   * has that, so that it stays, however often the other node is met; each change would add to every state that is written.
   *
   * @param fresh random
   */
  public synchronized void renew(NodeId fresh) {
    if (writer.id().equals(node)) {
      writer = new Writer(fresh, 0);
    }
  }
}
