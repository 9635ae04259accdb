package io.miso.node.engine.table;

import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.UnavailableException;
import org.jspecify.annotations.Nullable;

/** The stored state of a CRDT is damaged. The CRDT exists, but this node does not know its value. */
public final class DamagedReplicaException extends UnavailableException {
  private static final long serialVersionUID = 1L;

  private final @Nullable Throwable origin;

  public DamagedReplicaException(ObjectKey object, String name, @Nullable Throwable cause) {
    this(
        object,
        name,
        cause,
        "Try again when a peer that has the CRDT is reachable, or delete the CRDT");
  }

  private DamagedReplicaException(
      ObjectKey object, String name, @Nullable Throwable cause, String advice) {
    super("cannot read '" + name + "' of " + object + ": its stored state is damaged on this node"
        + (cause == null ? "" : " (" + cause.getMessage() + ")") + ". " + advice);
    this.origin = cause;
  }

  /** Returns the exception for a collection that the node may yet repair from its own pages. */
  public static DamagedReplicaException ofPage(CrdtKey key, @Nullable Throwable cause) {
    return new DamagedReplicaException(
        key.object(),
        key.name(),
        cause,
        "The node is repairing it, which needs free disk space. Try again later, or delete the CRDT");
  }

  /** Returns the failure of the read, if one has caused this. */
  public @Nullable Throwable origin() {
    return origin;
  }

  public Refused refusal() {
    return new Refused(Reason.UNAVAILABLE, "", String.valueOf(getMessage()));
  }
}
