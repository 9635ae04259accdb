package io.miso.sdk;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The operations common to registers that keep a single value.
 *
 * @param <E> the Java type of the value
 */
public interface SingleValueRegister<E> extends Watchable<Optional<E>>, Expiring {

  /** Assigns a value. The register's type determines whether it replaces the current value. */
  void assign(E value);

  /** Asynchronous version of {@link #assign}. */
  CompletionStage<@Nullable Void> assignAsync(E value);

  /**
   * Returns the value on this node; empty if the register was never assigned or was deleted.
   *
   * @throws MisoException.WrongType if the register holds a value of another type than {@code E}
   */
  Optional<E> getValue();

  /** Asynchronous version of {@link #getValue}. */
  CompletionStage<Optional<E>> getValueAsync();
}
