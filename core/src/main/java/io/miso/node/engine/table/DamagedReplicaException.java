package io.miso.node.engine.table;

import io.miso.node.operation.ObjectKey;
import org.jspecify.annotations.Nullable;

/** The stored state of a CRDT is damaged. The CRDT exists, but this node does not know its value. */
public final class DamagedReplicaException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public DamagedReplicaException(ObjectKey object, String name, @Nullable Throwable cause) {
    super(
        "cannot read '" + name + "' of " + object
            + ": its stored state is damaged on this node. The node fetches it from a peer that has it; "
            + "try again, or delete the CRDT",
        cause);
  }
}
