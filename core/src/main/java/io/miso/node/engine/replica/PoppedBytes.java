package io.miso.node.engine.replica;

import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.PopLimit;
import io.miso.node.operation.StepResult;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import org.jspecify.annotations.Nullable;

/** Adds up the elements that one call pops, and enforces its {@link PopLimit}. */
public final class PoppedBytes {
  private long total;

  /** The later pops of the call are refused too, so that a large element is measured only once. */
  private @Nullable Refused refused;

  /** Counts the result that a pop would have. Returns the refusal, or null if the element fits. */
  @Nullable
  Refused admit(StepResult popped, PopLimit limit) {
    if (refused == null) {
      long bytes = PopLimit.bytes(popped);
      total += bytes;
      if (bytes > limit.elementBytes()) {
        refuse(
            "the element has " + bytes,
            limit.elementBytes(),
            "raise the limit " + LimitCounts.mention(Limit.REQUEST_BYTES)
                + ", or pop it on the function's primary if it has one");
      } else if (total > limit.totalBytes()) {
        refuse("the elements have at least " + total, limit.totalBytes(), "pop fewer at once");
      }
    }
    return refused;
  }

  private void refuse(String size, long room, String remedy) {
    refused = new Refused(
        Reason.LIMIT,
        "",
        "pop not applied: " + size + " bytes, but the response has room for " + room + "; "
            + remedy);
  }
}
