package io.miso.node.engine;

import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;

/** Learns of the changes to databases that no {@link DatabaseTransaction} made. */
public interface DatabaseListener {

  /** The origin of a change. */
  enum Cause {
    /** A function's operation on this node, or the expiry of a part of the value. */
    LOCAL,
    PEER,
    EXPIRY
  }

  /**
   * Reports a change. This runs on the databases' event loop in the middle of other work, possibly of a transaction, so it must not use
   * the engine.
   */
  void changed(CrdtKey key, Published before, Published after, Cause cause);
}
