package io.miso.sdk;

import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * What sets of all kinds have. Equal elements are one; {@link ElementType} says what is equal. A set may hold elements of other types than {@code
 * E}: those are counted, and make {@link #getValue} fail.
 *
 * @param <E> what the elements are in Java
 */
public interface CrdtSet<E> extends Watchable<Set<E>>, Expiring {

  /** Adds an element; changes nothing if it is in. */
  void add(E element);

  /** {@link #add} without waiting. */
  CompletionStage<@Nullable Void> addAsync(E element);

  /** Whether the element is in the set on this node. */
  boolean contains(E element);

  /** {@link #contains} without waiting. */
  CompletionStage<Boolean> containsAsync(E element);

  /** How many elements the set has on this node; the elements are not sent. */
  int size();

  /** {@link #size} without waiting. */
  CompletionStage<Integer> sizeAsync();

  /** Whether the set has no element on this node. */
  default boolean isEmpty() {
    return size() == 0;
  }

  /** The elements on this node, read in parts: for large sets, and for some of their elements. */
  default Scan<E> scan() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * The elements on this node, unmodifiable; empty if never written, or deleted.
   *
   * @throws MisoException.WrongType if the set holds an element of another type than {@code E}
   */
  Set<E> getValue();

  /** {@link #getValue} without waiting. */
  CompletionStage<Set<E>> getValueAsync();

  /**
   * Tells what is in the set on this node, as added, and from then on what is added and removed, whoever does it. For large sets, of which {@link #watch} makes a value
   * at each change. What follows faster than the watcher takes it is told as one change; what was added and removed in between is not told.
   */
  default Watch watchChanges(Watcher<? super SetChange<E>> watcher) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }
}
