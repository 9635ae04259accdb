package io.miso.sdk;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * An observed-remove set: an addition wins over a concurrent removal on another node.
 *
 * @param <E> the Java type of the elements
 */
public interface ORSet<E> extends CrdtSet<E> {

  /**
   * Removes an element, whichever node added it. Has no effect if the set does not contain the
   * element. Additions that this node has not yet received survive.
   */
  void remove(E element);

  /** Asynchronous version of {@link #remove}. */
  CompletionStage<@Nullable Void> removeAsync(E element);

  /**
   * Removes and returns the first element in the order of a scan; empty if there is none. Nodes that
   * pop concurrently can return the same element.
   */
  default Optional<E> pop() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #pop}. */
  default CompletionStage<Optional<E>> popAsync() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }
}
