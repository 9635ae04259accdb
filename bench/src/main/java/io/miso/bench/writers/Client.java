package io.miso.bench.writers;

import java.time.Duration;

/** The access to one node, through the Redis protocol or the SDK. */
interface Client extends Contents, AutoCloseable {
  String FUNCTION = "writers";
  Duration TIMEOUT = Duration.ofMinutes(2);

  /** Returns an action that sends the next request. Each thread needs its own. */
  Runnable caller(Traffic traffic);

  /** Makes a write that leaves no key, so that the node runs the function. */
  void touch();

  /** Waits for a while, and returns true if this many peers have all writes of the node. */
  boolean sync(int peers);

  @Override
  void close();
}
