package io.miso.node.replication.broadcast;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.TopicKind;
import java.util.Comparator;

/** A channel or a pattern of one function. */
public record Topic(String function, TopicKind kind, ByteString name) implements Comparable<Topic> {

  private static final Comparator<Topic> ORDER = Comparator.comparing(Topic::function)
      .thenComparing(Topic::kind)
      .thenComparing(Topic::name, ByteString.unsignedLexicographicalComparator());
  /** The name of a topic with subscribers must fit into the smallest frame. */
  public static final int MAX_NAME_BYTES = 8 * 1024;

  private static final int OVERHEAD_BYTES = 160;

  /** Orders topics. Hash tables need an order to stay fast if a client chooses names with equal hash codes. */
  @Override
  public int compareTo(Topic other) {
    return ORDER.compare(this, other);
  }

  /** Returns an estimate of the heap that the topic takes in a table, which is more than its size in a frame. */
  public long weight() {
    return OVERHEAD_BYTES + 3L * function.length() + name.size();
  }
}
