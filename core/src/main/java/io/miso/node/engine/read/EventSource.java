package io.miso.node.engine.read;

import io.miso.node.operation.Watched;
import org.jspecify.annotations.Nullable;

/** A watch that can also report a CRDT whose state is too large to reach this node. */
public interface EventSource extends Watched {
  /** Like {@link #take}, which ends the watch at such a CRDT. */
  @Nullable
  WatchEvent takeEvent();
}
