package io.miso.node.engine.watch;

import io.miso.crdt.Crdt;
import io.miso.node.operation.CrdtKey;
import java.util.List;

/** A copy that can be watched. */
public interface Watchable {
  CrdtKey key();

  /** The latest state that functions are told of. */
  Crdt<?> visible();

  /** Returns the replicas of all types under this name, by type number; empty if there is only this one. */
  List<? extends Watchable> namesakes();

  /** Who is told of each other one; after it can be seen. */
  Marks marks();
}
