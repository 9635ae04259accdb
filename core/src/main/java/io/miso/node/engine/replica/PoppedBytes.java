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

  /** True after a refusal. The later pops of the call are refused too, so that a large element is measured only once. */
  private boolean isFull;

  /** Counts the result that a pop would have. Returns the refusal, or null if the element fits. */
  @Nullable
  Refused admit(StepResult popped, PopLimit limit, LimitCounts counts) {
    if (isFull) {
      return refuse("an earlier pop that was sent with it did not fit; repeat this one", counts);
    }
    long bytes = PopLimit.bytes(popped);
    total += bytes;
    if (bytes > limit.elementBytes()) {
      return refuse(
          "the element has " + bytes + " bytes, but the response has room for "
              + limit.elementBytes()
              + "; raise the limit, or pop it on the function's primary if it has one",
          counts);
    }
    return total > limit.totalBytes()
        ? refuse(
            "the elements have at least " + total + " bytes, but the response has room for "
                + limit.totalBytes() + "; pop fewer at once",
            counts)
        : null;
  }

  private Refused refuse(String reason, LimitCounts counts) {
    isFull = true;
    return new Refused(
        Reason.LIMIT,
        "",
        "pop not applied: " + reason + " " + counts.refusedBy(Limit.REQUEST_BYTES));
  }
}
