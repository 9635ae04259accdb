package io.miso.node.replication.stream;

/** Counts a node's open streams to other nodes. Thread-safe. */
public final class OpenStreams {
  private int open;
  private long periods = 1;
  private volatile long isolation = periods;

  /** Must precede the first read of a replica for the stream. */
  public synchronized void opened() {
    open++;
    isolation = 0;
  }

  public synchronized void closed() {
    assert open > 0 : "more streams were closed than opened";
    if (--open == 0) {
      isolation = ++periods;
    }
  }

  /** See {@link io.miso.node.engine.table.Replication#isolation}. */
  public long isolation() {
    return isolation;
  }
}
