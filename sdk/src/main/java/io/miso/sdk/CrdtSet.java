package io.miso.sdk;

import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The operations common to all sets. {@link ElementType} defines which elements are equal. A set
 * can contain elements of other types than {@code E}; {@link #size} counts them, and
 * {@link #getValue} fails on them.
 *
 * @param <E> the Java type of the elements
 */
public interface CrdtSet<E>
    extends Watchable<Set<E>>, Conditional<Set<E>>, Expiring, Renewable<Set<E>> {

  /** Adds an element. The set's value does not change if it already contains the element. */
  void add(E element);

  /** Asynchronous version of {@link #add}. */
  CompletionStage<@Nullable Void> addAsync(E element);

  /**
   * Like {@link #add}, but returns true if the element was new on this node. Nodes that add the same
   * element concurrently all return true.
   */
  default boolean addIfAbsent(E element) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #addIfAbsent}. */
  default CompletionStage<Boolean> addIfAbsentAsync(E element) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Returns true if the set contains the element on this node. */
  boolean contains(E element);

  /** Asynchronous version of {@link #contains}. */
  CompletionStage<Boolean> containsAsync(E element);

  /** Returns the number of elements on this node, without transferring the elements. */
  int size();

  /** Asynchronous version of {@link #size}. */
  CompletionStage<Integer> sizeAsync();

  /** Returns true if the set is empty on this node. */
  default boolean isEmpty() {
    return size() == 0;
  }

  /**
   * Returns a scan that reads the elements on this node page by page. Use it for a large set or for
   * a range of elements.
   */
  default Scan<E> scan() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Returns the elements on this node as an unmodifiable set. The result is empty if the set was
   * never written or was deleted.
   *
   * @throws MisoException.WrongType if the set contains an element of another type than {@code E}
   */
  Set<E> getValue();

  /** Asynchronous version of {@link #getValue}. */
  CompletionStage<Set<E>> getValueAsync();

  /**
   * Watches the set and reports only the added and removed elements, from local and remote writes.
   * The first notification reports all current elements as added, even if there are none. For a large set this is cheaper
   * than {@link #watch}, which builds the whole value at each change.
   *
   * <p>If the watcher is slower than the changes, they are coalesced. An element that was added and
   * removed between two notifications is not reported.
   */
  default Watch watchChanges(Watcher<? super SetChange<E>> watcher) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }
}
