package io.miso.node.function;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.GoneNode;
import io.miso.node.identity.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The immutable set of marks for removed nodes. All marks are kept and forwarded, so the result
 * does not depend on the order of arrival. If two sides of a partition removed each other, only the
 * marks of the stronger side count (docs/adr/0015-recovery.md).
 */
final class GoneMarks {
  static final GoneMarks NONE = new GoneMarks(Map.of());

  private static final int NODE_ID_BYTES = 16;

  private final Map<NodeId, Mark> all;
  private final Set<NodeId> counting;

  private GoneMarks(Map<NodeId, Mark> all) {
    this.all = all;
    this.counting = counting(all);
  }

  /**
   * The nodes that were present when another node was removed. The strongest part sorts first.
   *
   * @param size the number of nodes
   * @param lowest the lowest of their ids
   */
  record Part(int size, NodeId lowest) implements Comparable<Part> {
    private static final Comparator<Part> STRONGEST_FIRST =
        Comparator.comparingInt(Part::size).reversed().thenComparing(Part::lowest);

    @Override
    public int compareTo(Part other) {
      return STRONGEST_FIRST.compare(this, other);
    }
  }

  /**
   * The record of a node's removal.
   *
   * @param atMs the time of the removal, by the clock of the node that created the mark
   * @param by the part that removed the node for absence; null if the node left or another took its
   *     address
   */
  record Mark(long atMs, @Nullable Part by) {

    /** Returns the mark of a node that left, or whose address another node took. */
    static Mark known(long atMs) {
      return new Mark(atMs, null);
    }

    /**
     * Joins two marks. Times join by maximum, so the set of latest marks is independent of arrival
     * order. A certain removal wins over one inferred from absence, and the stronger part wins over
     * the weaker.
     */
    Mark join(Mark other) {
      Part part =
          by == null || other.by == null ? null : by.compareTo(other.by) <= 0 ? by : other.by;
      return new Mark(Math.max(atMs, other.atMs), part);
    }

    GoneNode of(NodeId node) {
      GoneNode.Builder said = GoneNode.newBuilder().setNodeId(node.toBytes()).setGoneAtMs(atMs);
      if (by != null) {
        said.setForgottenBySize(by.size()).setForgottenByLowest(by.lowest().toBytes());
      }
      return said.build();
    }
  }

  /** Returns whether the node has a mark that counts. */
  boolean contains(NodeId node) {
    return counting.contains(node);
  }

  /** Returns the nodes whose mark counts, sorted. */
  Set<NodeId> nodes() {
    return counting;
  }

  /** Returns all nodes that have a mark, whether or not it counts. */
  Set<NodeId> marked() {
    return Collections.unmodifiableSet(all.keySet());
  }

  /** Merges received marks. Returns this instance if none is new. */
  GoneMarks merge(List<GoneNode> heard) {
    if (heard.isEmpty()) {
      return this;
    }
    Map<NodeId, Mark> merged = new TreeMap<>(all);
    for (GoneNode said : heard) {
      NodeId node = id(said.getNodeId());
      if (node != null) {
        merged.merge(node, new Mark(said.getGoneAtMs(), part(said)), Mark::join);
      }
    }
    dropOldest(merged);
    return merged.equals(all) ? this : new GoneMarks(merged);
  }

  List<GoneNode> toList() {
    return all.entrySet().stream()
        .map(mark -> mark.getValue().of(mark.getKey()))
        .toList();
  }

  private static Set<NodeId> counting(Map<NodeId, Mark> all) {
    List<Map.Entry<NodeId, Mark>> strongestFirst = new ArrayList<>(all.entrySet());
    strongestFirst.sort(Comparator.comparing(
        entry -> entry.getValue().by(), Comparator.nullsFirst(Comparator.naturalOrder())));
    Set<NodeId> counting = new HashSet<>();
    for (Map.Entry<NodeId, Mark> entry : strongestFirst) {
      Part by = entry.getValue().by();
      if (by == null || !isBeaten(by, all, counting)) {
        counting.add(entry.getKey());
      }
    }
    return Collections.unmodifiableSet(new TreeSet<>(counting));
  }

  /** Returns whether this part and a stronger part, whose marks count, removed each other. */
  private static boolean isBeaten(Part part, Map<NodeId, Mark> all, Set<NodeId> counting) {
    Part stronger = counting.contains(part.lowest()) ? forgetters(all, part.lowest()) : null;
    if (stronger == null || stronger.compareTo(part) >= 0) {
      return false;
    }
    Part back = forgetters(all, stronger.lowest());
    return back != null && back.lowest().equals(part.lowest());
  }

  private static @Nullable Part forgetters(Map<NodeId, Mark> all, NodeId node) {
    Mark mark = all.get(node);
    return mark == null ? null : mark.by();
  }

  private static void dropOldest(Map<NodeId, Mark> marks) {
    if (marks.size() > RowTable.MOST) {
      marks.entrySet().stream()
          .sorted(Comparator.comparingLong(
                  (Map.Entry<NodeId, Mark> entry) -> entry.getValue().atMs())
              .thenComparing(Map.Entry.comparingByKey()))
          .limit(marks.size() - RowTable.MOST)
          .map(Map.Entry::getKey)
          .toList()
          .forEach(marks::remove);
    }
  }

  private static @Nullable Part part(GoneNode said) {
    NodeId lowest = id(said.getForgottenByLowest());
    return lowest == null ? null : new Part(said.getForgottenBySize(), lowest);
  }

  /** Parses a node id. Returns null if the bytes are not one. */
  static @Nullable NodeId id(ByteString bytes) {
    return bytes.size() == NODE_ID_BYTES ? NodeId.of(bytes) : null;
  }
}
