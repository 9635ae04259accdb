package io.miso.node.replication.peer;

/** Counts a node's open streams to other nodes. Thread-safe. */
final class OpenStreams {
  private int open;
  private long periods = 1;
  private volatile long isolation = periods;

  /** Must precede the first read of a replica for the stream. */
  synchronized void opened() {
    open++;
    isolation = 0;
  }

  synchronized void closed() {
    assert open > 0 : "more streams were closed than opened";
    if (--open == 0) {
      isolation = ++periods;
    }
  }

  /** See {@link io.miso.node.engine.table.Replication#isolation}. */
  long isolation() {
    return isolation;
  }
}
