package io.miso.sdk;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The operations common to registers that keep a single value.
 *
 * @param <E> the Java type of the value
 */
public interface SingleValueRegister<E>
    extends Watchable<Optional<E>>, Conditional<Optional<E>>, Expiring, Renewable<Optional<E>> {

  /** Assigns a value. The register's type determines whether it replaces the current value. */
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
   * Returns the value on this node; empty if the register was never assigned or was deleted.
   *
   * @throws MisoException.WrongType if the register holds a value of another type than {@code E}
   */
  Optional<E> getValue();

  /** Asynchronous version of {@link #getValue}. */
  CompletionStage<Optional<E>> getValueAsync();
}
