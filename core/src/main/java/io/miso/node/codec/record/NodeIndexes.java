package io.miso.node.codec.record;

import com.google.protobuf.CodedInputStream;
import io.miso.node.identity.NodeId;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;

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

  private final Map<NodeId, Integer> indexes = new ConcurrentHashMap<>();
  private final AtomicReferenceArray<NodeId> nodes = new AtomicReferenceArray<>(LIMIT);

  NodeIndexes() {}

  public void write(RecordBuffer out, NodeId node) {
    Integer known = indexes.get(node);
    int index = known == null ? add(node) : known;
    out.putVarint(index);
    if (index == NO_INDEX) {
      out.putFixed(node.high()).putFixed(node.low());
    }
  }

  public NodeId read(CodedInputStream in) throws IOException {
    int index = in.readRawVarint32();
    return index == NO_INDEX
        ? new NodeId(in.readRawLittleEndian64(), in.readRawLittleEndian64())
        : nodes.get(index);
  }

  private synchronized int add(NodeId node) {
    int next = indexes.size() + 1;
    if (next < LIMIT && !indexes.containsKey(node)) {
      nodes.set(next, node);
      indexes.put(node, next);
    }
    return indexes.getOrDefault(node, NO_INDEX);
  }
}
