package io.miso.node.operation;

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
}
