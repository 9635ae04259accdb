package io.miso.node.codec.record;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.ReplicaId;
import io.miso.node.identity.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The context of consecutive records: a node id is written once, and a time as the difference from the previous one. An instance either writes or reads. */
public final class RecordSequence {
  /** Refers to the replica id that was written last. */
  private static final int SAME_REPLICA = 0;

  /** Up to this many nodes are found without an index. */
  private static final int MAX_UNINDEXED = 8;

  private final List<NodeId> nodes = new ArrayList<>(1);
  private @Nullable Map<NodeId, Integer> nodeIndexes;
  private @Nullable ReplicaId lastReplica;
  private int lastNodeIndex;
  private long lastTimeMs;

  /** Writes the node's index plus one, its id if the index is new, and the generation. */
  public void writeReplica(RecordBuffer out, ReplicaId replica) {
    ReplicaId last = lastReplica;
    lastReplica = replica;
    if (last == null
        || last.nodeHigh() != replica.nodeHigh()
        || last.nodeLow() != replica.nodeLow()) {
      writeNode(out, new NodeId(replica.nodeHigh(), replica.nodeLow()));
    } else if (last.birth() != replica.birth()) {
      out.putVarint(lastNodeIndex + 1L);
    } else {
      out.putByte(SAME_REPLICA);
      return;
    }
    out.putVarint(replica.birth());
  }

  private void writeNode(RecordBuffer out, NodeId node) {
    int known = nodeIndexes == null ? nodes.indexOf(node) : nodeIndexes.getOrDefault(node, -1);
    lastNodeIndex = known < 0 ? nodes.size() : known;
    out.putVarint(lastNodeIndex + 1L);
    if (known < 0) {
      out.putFixed(node.high()).putFixed(node.low());
      add(node);
    }
  }

  private void add(NodeId node) {
    nodes.add(node);
    if (nodes.size() > MAX_UNINDEXED) {
      nodeIndexes = nodeIndexes == null ? new HashMap<>() : nodeIndexes;
      while (nodeIndexes.size() < nodes.size()) {
        nodeIndexes.put(nodes.get(nodeIndexes.size()), nodeIndexes.size());
      }
    }
  }

  public ReplicaId readReplica(CodedInputStream in) throws IOException {
    int reference = in.readRawVarint32();
    if (reference != SAME_REPLICA) {
      if (reference == nodes.size() + 1) {
        nodes.add(new NodeId(in.readRawLittleEndian64(), in.readRawLittleEndian64()));
      }
      long birth = in.readRawVarint64();
      if (reference < 0 || reference > nodes.size() || birth < 1) {
        throw new IOException("a replica id is invalid");
      }
      NodeId node = nodes.get(reference - 1);
      lastReplica = new ReplicaId(node.high(), node.low(), birth);
    }
    if (lastReplica == null) {
      throw new IOException("the first replica id refers to a previous one");
    }
    return lastReplica;
  }

  void writeTime(RecordBuffer out, long timeMs) {
    out.putSigned(timeMs - lastTimeMs);
    lastTimeMs = timeMs;
  }

  public long readTime(CodedInputStream in) throws IOException {
    lastTimeMs += in.readSInt64();
    return lastTimeMs;
  }

  long lastTimeMs() {
    return lastTimeMs;
  }
}
