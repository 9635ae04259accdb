package io.miso.sdk;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A remove-wins set: a removal wins over a concurrent addition on another node. The set keeps a
 * tombstone for each removed element until the set is deleted. If removed elements rarely return,
 * an {@link ORSet} uses less space.
 *
 * @param <E> the Java type of the elements
 */
public interface RWSet<E> extends CrdtSet<E> {

  /**
   * Removes an element, even if this node's replica does not contain it. The removal also wins over
   * additions that this node has not yet received. A later addition puts the element back.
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
