package io.miso.node.codec.record;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.miso.crdt.ReplicaId;
import io.miso.node.identity.NodeId;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Names nodes by small indexes in bytes that stay in this process. An index is never reused. Once the table is full, further nodes are written with their
 * whole id. Thread-safe.
 */
public final class NodeIndexes {
  /** The indexes below this take at most two bytes. */
  static final int LIMIT = 1 << 14;

  /** Precedes a whole id. */
  private static final int NO_INDEX = 0;

  public static final NodeIndexes OF_PROCESS = new NodeIndexes();

  private record Entry(NodeId node, int index) {}

  /** A hash table with linear probing, which is at most half full. Unlike a map, it needs no object for a key. */
  private final AtomicReferenceArray<@Nullable Entry> entries =
      new AtomicReferenceArray<>(2 * LIMIT);

  private final AtomicReferenceArray<NodeId> nodes = new AtomicReferenceArray<>(LIMIT);

  @GuardedBy("this")
  private int lastIndex;

  /** The result of the last lookup. Threads may race, because an entry is immutable. */
  private @Nullable Entry recent;

  NodeIndexes() {}

  public void write(RecordBuffer out, ReplicaId replica) {
    Entry known = recent;
    if (known == null || !isOf(replica, known)) {
      known = entries.get(slotOf(replica));
      recent = known;
    }
    // Another thread may just have taken an empty slot for another node.
    int index = known != null && isOf(replica, known) ? known.index() : add(replica);
    out.putVarint(index);
    if (index == NO_INDEX) {
      out.putFixed(replica.nodeHigh()).putFixed(replica.nodeLow());
    }
    out.putVarint(replica.birth());
  }

  public ReplicaId read(RecordReader in) {
    int index = (int) in.readVarint();
    NodeId node = index == NO_INDEX ? new NodeId(in.readFixed(), in.readFixed()) : nodes.get(index);
    return new ReplicaId(node.high(), node.low(), in.readVarint());
  }

  /** Skips the bytes that {@link #read} would read. */
  static void skip(RecordReader in) {
    if (in.readVarint() == NO_INDEX) {
      in.skip(2 * Long.BYTES);
    }
    in.skipVarint();
  }

  private static boolean isOf(ReplicaId replica, Entry entry) {
    return entry.node().high() == replica.nodeHigh() && entry.node().low() == replica.nodeLow();
  }

  /** Returns the slot that has the replica's node, or else an empty one. */
  private int slotOf(ReplicaId replica) {
    for (int slot = Long.hashCode(31 * replica.nodeHigh() + replica.nodeLow()); ; slot++) {
      slot &= 2 * LIMIT - 1;
      Entry entry = entries.get(slot);
      if (entry == null || isOf(replica, entry)) {
        return slot;
      }
    }
  }

  private synchronized int add(ReplicaId replica) {
    int slot = slotOf(replica);
    Entry entry = entries.get(slot);
    if (entry == null && lastIndex + 1 < LIMIT) {
      entry = new Entry(new NodeId(replica.nodeHigh(), replica.nodeLow()), ++lastIndex);
      nodes.set(entry.index(), entry.node());
      entries.set(slot, entry);
    }
    return entry == null ? NO_INDEX : entry.index();
  }
}
