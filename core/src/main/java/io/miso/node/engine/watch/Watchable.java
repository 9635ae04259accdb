package io.miso.node.engine.watch;

import io.miso.crdt.Crdt;
import io.miso.node.operation.CrdtKey;
import java.util.List;

/** A replica that can be watched. */
public interface Watchable {
  CrdtKey key();

  /** Returns the latest state that is visible to functions. */
  Crdt<?> visible();

  /** Returns the replicas of all types under this name, by type number; empty if there is only this one. */
  List<? extends Watchable> namesakes();

  /** Returns the marks to set after each new state becomes visible. Empty marks may be replaced by another instance. */
  Marks marks();

  /** Reports that a watch has removed its mark. */
  void unwatched();
}
