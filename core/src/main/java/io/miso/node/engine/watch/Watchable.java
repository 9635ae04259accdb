package io.miso.node.engine.watch;

import io.miso.crdt.Crdt;
import io.miso.node.operation.CrdtKey;

/** A copy that can be watched. */
public interface Watchable {
  CrdtKey key();

  /** The latest state that functions are told of. */
  Crdt<?> visible();

  /** Who is told of each other one; after it can be seen. */
  Marks marks();
}
