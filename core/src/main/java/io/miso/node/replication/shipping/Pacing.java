package io.miso.node.replication.shipping;

/** Decides when the next batch may be sent to one peer. Pure. */
public interface Pacing {
  /** Wakes the peer when a wait has ended. */
  public interface Timer {
    void wakeAfter(long ms);
  }

  /**
   * Returns true if the next batch has to wait, and schedules a wake-up in that case.
   *
   * @param isAwaited true if a caller waits for the peer
   */
  boolean waits(long nowMs, boolean isAwaited, Timer timer);

  /** Notes a batch, and the number of peers that receive its functions. */
  void batchSent(long nowMs, int receivers);

  /** Notes the size of any frame as it was sent. */
  default void frameSent(int bytes) {}

  /** Notes that everything that was queued has been sent. */
  default void drained(long nowMs) {}

  /** Starts anew for a new stream. */
  void reset();

  void woken();
}
