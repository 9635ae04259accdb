package io.miso.node.function;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.GoneNode;
import io.miso.node.identity.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable table of membership records and removal marks. Records merge by (incarnation,
 * version), and a mark wins over every record of its node, so merging is commutative and
 * idempotent.
 */
final class RowTable {
  /**
   * The maximum number of records and of marks, so that no peer can grow the table without bound.
   * Further records are ignored, and further marks replace the oldest. This is ten times the size
   * of the largest full mesh; a mark takes about 100 bytes.
   */
  static final int MOST = 10_000;

  private static final Hasher64 HASH = Hashing.xxh3_64();
  private final NodeId self;
  private final Map<NodeId, FunctionRow> rows;
  private final GoneMarks gone;
  private final long digest;

  private RowTable(NodeId self, Map<NodeId, FunctionRow> rows, GoneMarks gone) {
    this.self = self;
    this.rows = rows;
    this.gone = gone;
    this.digest = digest(rows, gone);
  }

  static RowTable empty(NodeId self) {
    return new RowTable(self, Map.of(), GoneMarks.NONE);
  }

  /** Returns a table with this node's new record. */
  RowTable own(FunctionRow row) {
    Map<NodeId, FunctionRow> merged = new TreeMap<>(rows);
    merged.put(self, row);
    return new RowTable(self, merged, gone);
  }

  /** Merges a received table, except for this node's record, which only this node writes. */
  RowTable merge(FunctionTable heard) {
    GoneMarks marks = gone.merge(heard.getGoneList());
    Map<NodeId, FunctionRow> merged = new TreeMap<>(rows);
    merged.keySet().removeIf(node -> !node.equals(self) && marks.contains(node));
    for (FunctionRow row : heard.getRowsList()) {
      NodeId node = GoneMarks.id(row.getNodeId());
      if (node == null || node.equals(self) || marks.contains(node)) {
        continue;
      }
      FunctionRow known = merged.get(node);
      if (known == null ? merged.size() < MOST : newer(row, known)) {
        merged.put(node, row);
      }
    }
    return merged.equals(rows) && marks == gone ? this : new RowTable(self, merged, marks);
  }

  /** Marks a node as removed, because it left or another node took its address. */
  RowTable gone(NodeId node, long atMs) {
    return marked(node, GoneMarks.Mark.known(atMs));
  }

  /** Marks a node as removed, because it was absent for too long. */
  RowTable forgotten(NodeId node, long atMs, GoneMarks.Part by) {
    return marked(node, new GoneMarks.Mark(atMs, by));
  }

  private RowTable marked(NodeId node, GoneMarks.Mark mark) {
    return gone.contains(node)
        ? this
        : merge(FunctionTable.newBuilder().addGone(mark.of(node)).build());
  }

  Map<NodeId, FunctionRow> rows() {
    return Collections.unmodifiableMap(rows);
  }

  @Nullable
  FunctionRow row(NodeId node) {
    return rows.get(node);
  }

  Set<NodeId> gone() {
    return gone.nodes();
  }

  List<GoneNode> marks() {
    return gone.toList();
  }

  /** Returns a digest that is equal on nodes with the same records and the same removed nodes. */
  long digest() {
    return digest;
  }

  static boolean newer(FunctionRow row, FunctionRow known) {
    int byIncarnation = Long.compareUnsigned(row.getIncarnation(), known.getIncarnation());
    return byIncarnation > 0
        || (byIncarnation == 0 && Long.compareUnsigned(row.getVersion(), known.getVersion()) > 0);
  }

  /** Omits removal times, because nodes that see a peer leave record different times. */
  private static long digest(Map<NodeId, FunctionRow> rows, GoneMarks gone) {
    long sum = 0;
    for (Map.Entry<NodeId, FunctionRow> row : rows.entrySet()) {
      if (!gone.contains(row.getKey())) {
        sum += HASH.hashLongLongLongToLong(
            row.getKey().high(),
            row.getKey().low(),
            HASH.hashLongLongToLong(
                row.getValue().getIncarnation(), row.getValue().getVersion()));
      }
    }
    for (NodeId node : gone.marked()) {
      sum += HASH.hashLongLongToLong(node.high(), node.low());
    }
    return sum;
  }
}
