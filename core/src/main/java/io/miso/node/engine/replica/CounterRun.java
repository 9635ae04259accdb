package io.miso.node.engine.replica;

import io.miso.crdt.Crdt;

/** A version of a counter that ends a run of local additions. Replication keeps only the last version of a run, and builds one delta from it. */
public sealed interface CounterRun permits Additions, FlatCounter {

  long version();

  /** Returns the counter's value. */
  long value();

  /** Returns the delta of the last addition, which contains those of all earlier additions by the same writer. */
  Crdt<?> delta();
}
