package io.miso.sdk;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * An estimate of the number of distinct elements, with a standard error of 0.81 %. It does not
 * store the elements, so its size is bounded. An element that several nodes add counts once. A map
 * cannot hold this type.
 *
 * @param <E> the Java type of the elements
 */
public interface HyperLogLog<E>
    extends Watchable<Long>, Conditional<Long>, Expiring, Renewable<Long> {

  /** Adds an element. */
  void add(E element);

  /** Asynchronous version of {@link #add}. */
  CompletionStage<@Nullable Void> addAsync(E element);

  /** Returns the estimated number of distinct elements on this node. */
  long count();

  /** Asynchronous version of {@link #count}. */
  CompletionStage<Long> countAsync();
}
