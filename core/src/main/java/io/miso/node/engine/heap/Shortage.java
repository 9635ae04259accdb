package io.miso.node.engine.heap;

import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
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

  @SuppressWarnings("ImmutableEnumChecker") // a record of constants
  private final Refused refusal;

  Shortage(Limit limit, String cause, String remedy) {
    this.limit = limit;
    this.refusal = new Refused(
        Reason.LIMIT,
        "",
        cause + " " + LimitCounts.mention(limit)
            + "; nothing was applied. Reads and removals still work. Delete data or " + remedy
            + ".");
  }

  /** Returns true for a result of {@link #refuse}. */
  public static boolean isCauseOf(Refused refused) {
    return Stream.of(values()).anyMatch(shortage -> shortage.refusal.equals(refused));
  }

  /** Counts a refused write, and returns its refusal. */
  public Refused refuse(LimitCounts counts) {
    counts.count(limit);
    return refusal;
  }
}
