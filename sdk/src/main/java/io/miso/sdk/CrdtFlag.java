package io.miso.sdk;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The operations common to {@link EWFlag} and {@link DWFlag}. */
public interface CrdtFlag
    extends Watchable<Boolean>, Conditional<Boolean>, Expiring, Renewable<Boolean> {

  /** Sets the flag to true or false. */
  void assign(boolean value);

  /** Asynchronous version of {@link #assign}. */
  CompletionStage<@Nullable Void> assignAsync(boolean value);

  /** Returns the flag's value on this node, or false if it was never written or was deleted. */
  boolean getValue();

  /** Asynchronous version of {@link #getValue}. */
  CompletionStage<Boolean> getValueAsync();
}
