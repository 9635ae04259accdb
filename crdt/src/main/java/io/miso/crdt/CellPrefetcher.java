package io.miso.crdt;

import org.jspecify.annotations.Nullable;

/**
 * A hint about the cells that a batch of operations will use.
 *
 * @deprecated it has no effect
 */
@Deprecated
public final class CellPrefetcher {

  /** Creates a prefetcher for batches of up to this many operations. */
  public CellPrefetcher(int capacity) {}

  /** Does nothing. */
  public void add(Crdt<?> state, @Nullable Value key) {}

  /** Does nothing. */
  public void prefetch() {}
}
