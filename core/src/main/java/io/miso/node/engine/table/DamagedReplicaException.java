package io.miso.node.engine.table;

import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.UnavailableException;
import org.jspecify.annotations.Nullable;

/** The stored state of a CRDT is damaged. The CRDT exists, but this node does not know its value. */
public final class DamagedReplicaException extends UnavailableException {
  private static final long serialVersionUID = 1L;

  public DamagedReplicaException(ObjectKey object, String name, @Nullable Throwable cause) {
    super("cannot read '" + name + "' of " + object + ": its stored state is damaged on this node"
        + (cause == null ? "" : " (" + cause.getMessage() + ")")
        + ". Try again when a peer that has the CRDT is reachable, or delete the CRDT");
  }
}
