package io.miso.node.codec.parts;

import com.google.protobuf.ByteString;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.Replica;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;

/**
 * The replicas of one message, in ascending order. The rest of the message refers to them by index.
 */
public final class ReplicaTable {

  private static final int NODE_ID_BYTES = 16;

  private final List<ReplicaId> replicas;
  private final boolean[] used;

  private ReplicaTable(List<ReplicaId> replicas) {
    this.replicas = replicas;
    this.used = new boolean[replicas.size()];
  }

  public static ReplicaTable of(Collection<ReplicaId> replicas) {
    return new ReplicaTable(List.copyOf(new TreeSet<>(replicas)));
  }

  public static ReplicaTable decode(List<Replica> table) {
    List<ReplicaId> replicas = new ArrayList<>();
    for (Replica replica : table) {
      replicas.add(decode(replica));
    }
    requireAscending(replicas, "replicas");
    return new ReplicaTable(replicas);
  }

  /**
   * Checks that a list is strictly ascending.
   *
   * @throws IllegalArgumentException if an element is not greater than its predecessor
   */
  public static <T extends Comparable<? super T>> void requireAscending(List<T> list, String what) {
    for (int i = 1; i < list.size(); i++) {
      if (list.get(i - 1).compareTo(list.get(i)) >= 0) {
        throw new IllegalArgumentException(what + " are not in ascending order");
      }
    }
  }

  public List<Replica> encode() {
    return replicas.stream().map(ReplicaTable::encode).toList();
  }

  static ReplicaId decode(Replica replica) {
    if (replica.getNodeId().size() != NODE_ID_BYTES) {
      throw new IllegalArgumentException(
          "a node id must have 16 bytes, not " + replica.getNodeId().size());
    }
    ByteBuffer nodeId = replica.getNodeId().asReadOnlyByteBuffer();
    return new ReplicaId(nodeId.getLong(), nodeId.getLong(), replica.getBirth());
  }

  public static Replica encode(ReplicaId replica) {
    ByteBuffer nodeId = ByteBuffer.allocate(NODE_ID_BYTES);
    nodeId.putLong(replica.nodeHigh()).putLong(replica.nodeLow()).flip();
    return Replica.newBuilder()
        .setNodeId(ByteString.copyFrom(nodeId))
        .setBirth(replica.birth())
        .build();
  }

  public int size() {
    return replicas.size();
  }

  public int indexOf(ReplicaId replica) {
    return Collections.binarySearch(replicas, replica);
  }

  public ReplicaId get(int index) {
    if (index < 0 || index >= replicas.size()) {
      throw new IllegalArgumentException(
          "no replica has the index " + Integer.toUnsignedString(index));
    }
    used[index] = true;
    return replicas.get(index);
  }

  public void requireAllUsed() {
    for (int index = 0; index < used.length; index++) {
      if (!used[index]) {
        throw new IllegalArgumentException("replica " + index + " of the table is unused");
      }
    }
  }
}
