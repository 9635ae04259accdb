package io.miso.node.operation;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An operation of a batch.
 *
 * @param request stored with this step's change, together with the results of the whole batch; null
 *     if the request is never retried
 */
public record BatchStep(CrdtKey key, Step step, @Nullable SessionRequest request) {

  public BatchStep(CrdtKey key, Step step) {
    this(key, step, null);
  }

  /** Returns true if a batch has a {@link Condition.Preview}, and so applies nothing. */
  public static boolean arePreview(List<BatchStep> steps) {
    for (BatchStep each : steps) {
      if (each.step instanceof Step.Require require
          && require.condition() instanceof Condition.Preview) {
        return true;
      }
    }
    return false;
  }
}
