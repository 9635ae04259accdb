package io.miso.node.codec.record;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.ReplicaId;
import io.miso.node.identity.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The context of consecutive records: a node id is written once, and a time as the difference from the previous one. An instance either writes or reads. */
public final class RecordSequence {
  /** Refers to the replica id that was written last. */
  private static final int SAME_REPLICA = 0;

  private final List<NodeId> readNodes = new ArrayList<>(1);
  private @Nullable IdTable<NodeId> writtenNodes;
  private @Nullable ReplicaId lastReplica;
  private int lastNodeIndex;
  private long lastTimeMs;

  /** Starts another sequence. */
  public void restart() {
    readNodes.clear();
    if (writtenNodes != null) {
      writtenNodes.clear();
    }
    lastReplica = null;
    lastTimeMs = 0;
  }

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
    writtenNodes = writtenNodes == null ? new IdTable<>() : writtenNodes;
    int known = writtenNodes.ids().size();
    lastNodeIndex = writtenNodes.indexOf(node);
    out.putVarint(lastNodeIndex + 1L);
    if (lastNodeIndex == known) {
      out.putFixed(node.high()).putFixed(node.low());
    }
  }

  public ReplicaId readReplica(CodedInputStream in) throws IOException {
    int reference = in.readRawVarint32();
    if (reference != SAME_REPLICA) {
      if (reference == readNodes.size() + 1) {
        readNodes.add(new NodeId(in.readRawLittleEndian64(), in.readRawLittleEndian64()));
      }
      long birth = in.readRawVarint64();
      if (reference < 0 || reference > readNodes.size() || birth < 1) {
        throw new IOException("a replica id is invalid");
      }
      NodeId node = readNodes.get(reference - 1);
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
