package io.miso.sdk;

import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A multi-value register. It keeps all values that were assigned concurrently on different nodes,
 * until a later assignment replaces them.
 *
 * @param <E> the Java type of the values
 */
public interface MVRegister<E> extends Watchable<Set<E>>, Expiring {

  /** Assigns a value, replacing all values that this node has seen. */
  void assign(E value);

  /** Asynchronous version of {@link #assign}. */
  CompletionStage<@Nullable Void> assignAsync(E value);

  /**
   * Returns the values on this node as an unmodifiable set. The set has several values after
   * concurrent assignments, and none if the register was never assigned or was deleted.
   *
   * @throws MisoException.WrongType if the register holds a value of another type than {@code E}
   */
  Set<E> getValue();

  /** Asynchronous version of {@link #getValue}. */
  CompletionStage<Set<E>> getValueAsync();
}
