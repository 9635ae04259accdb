package io.miso.sdk;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A list with pushes and pops at both ends. All concurrent pushes stay, in the same order on every
 * node. Nodes that pop concurrently can return the same element, so the list is not an exactly-once
 * queue. A map cannot hold this type.
 *
 * @param <E> the Java type of the elements
 */
public interface CrdtList<E>
    extends Watchable<Page<E>>, Conditional<Page<E>>, Expiring, Renewable<Page<E>> {

  /** Adds an element at the end. Returns the new length on this node. */
  int pushBack(E element);

  /** Asynchronous version of {@link #pushBack}. */
  CompletionStage<Integer> pushBackAsync(E element);

  /** Adds an element at the front. Returns the new length on this node. */
  int pushFront(E element);

  /** Asynchronous version of {@link #pushFront}. */
  CompletionStage<Integer> pushFrontAsync(E element);

  /** Removes and returns the first element; empty if there is none. */
  Optional<E> popFront();

  /** Asynchronous version of {@link #popFront}. */
  CompletionStage<Optional<E>> popFrontAsync();

  /** Removes and returns the last element; empty if there is none. */
  Optional<E> popBack();

  /** Asynchronous version of {@link #popBack}. */
  CompletionStage<Optional<E>> popBackAsync();

  /** Returns the number of elements on this node. */
  int size();

  /** Asynchronous version of {@link #size}. */
  CompletionStage<Integer> sizeAsync();

  /**
   * Returns up to {@code n} elements from the front, in list order.
   *
   * @param n at least 1
   */
  List<E> first(int n);

  /** Asynchronous version of {@link #first}. */
  CompletionStage<List<E>> firstAsync(int n);

  /**
   * Returns up to {@code n} elements from the end, in list order.
   *
   * @param n at least 1
   */
  List<E> last(int n);

  /** Asynchronous version of {@link #last}. */
  CompletionStage<List<E>> lastAsync(int n);

  /** Returns a scan that reads the elements on this node page by page. */
  ListScan<E> scan();
}
