package io.miso.bench.everyday;

import io.miso.bench.comparison.LocalNodes;
import java.time.Duration;
import java.util.Optional;

/** A running MISO node or Redis server, with or without a peer, and its Java client. */
interface Store extends Client, AutoCloseable {

  /** Returns the port for clients in other processes. */
  int port();

  default boolean hasPeer() {
    return false;
  }

  /** Blocks until the peer has acknowledged all writes to these keys. */
  default void awaitPeer(Turn turn, int[] keys) throws Exception {
    throw new IllegalStateException("the store has no peer");
  }

  /** Returns the value of each counter, or the {@link #registerValue} of each register. An absent key has the value 0. */
  long[] read(Turn turn, int[] keys, boolean fromPeer);

  /** Returns the CPU time that the server processes have used so far. An embedded node counts as part of the client. */
  Duration serverCpu();

  @Override
  default Duration clientCpu() {
    return Duration.ofNanos(LocalNodes.processorNanos());
  }

  @Override
  void close();

  /** Returns 1 for the payload, 0 for no value, and -1 for any other value. */
  static long registerValue(Optional<String> value) {
    return value.map(text -> text.equals(Workload.PAYLOAD) ? 1 : -1).orElse(0);
  }
}
