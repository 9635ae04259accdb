package io.miso.node.storage.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Stored data is not what was written. Retrying does not help; call {@link KeyValueStore#salvage}. */
public final class DamageException extends IOException {
  private static final long serialVersionUID = 1;

  public DamageException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
