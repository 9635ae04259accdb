package io.miso.node.engine.heap;

import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import java.util.stream.Stream;

/** Why a function must not grow. */
public enum Shortage {
  HEAP(Limit.HEAP, "heap limit exceeded on this node", "give the node more memory"),
  FOLLOWER(
      Limit.HEAP,
      "disk or heap limit exceeded on the function's standby or candidate",
      "give that node more room"),
  DISK(Limit.DISK_SPACE, "this node's disk is nearly full", "enlarge the disk"),
  QUOTA(Limit.DISK_QUOTA, "the function has used its disk quota on this node", "raise the quota");

  private final Limit limit;
  private final String cause;
  private final String remedy;

  Shortage(Limit limit, String cause, String remedy) {
    this.limit = limit;
    this.cause = cause;
    this.remedy = remedy;
  }

  /** Returns true if a refusal has a message of {@link #refuse}. */
  public static boolean isCauseOf(String message) {
    return Stream.of(values()).anyMatch(shortage -> message.startsWith(shortage.cause));
  }

  /** Counts a refused write, and returns its message. */
  public String refuse(LimitCounts counts) {
    return cause + " " + counts.refusedBy(limit)
        + "; nothing was applied. Reads and removals still work. Delete data or " + remedy + ".";
  }
}
