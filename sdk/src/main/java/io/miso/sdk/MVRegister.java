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
public interface MVRegister<E>
    extends Watchable<Set<E>>, Conditional<Set<E>>, Expiring, Renewable<Set<E>> {

  /** Assigns a value, replacing all values that this node has seen. */
  void assign(E value);

  /** Asynchronous version of {@link #assign}. */
  CompletionStage<@Nullable Void> assignAsync(E value);

  /**
   * Assigns a value if the register has none on this node, and returns true if it did. This is not a
   * lock: nodes that call it concurrently all return true.
   */
  default boolean assignIfAbsent(E value) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #assignIfAbsent}. */
  default CompletionStage<Boolean> assignIfAbsentAsync(E value) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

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
