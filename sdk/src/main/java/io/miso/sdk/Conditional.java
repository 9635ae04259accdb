package io.miso.sdk;

import java.util.concurrent.CompletionStage;

/**
 * A CRDT or map field that the conditions of a {@link Batch} can test.
 *
 * @param <V> the type of its value
 */
public interface Conditional<V> {
  /**
   * Reads the value together with its version. A map field has the version of its outermost map.
   * The value must fit into one frame, and that of a sorted set, list or log is one page.
   */
  default Versioned<V> getVersioned() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #getVersioned}. */
  default CompletionStage<Versioned<V>> getVersionedAsync() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }
}
