package io.miso.bench.failover;

import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.RedisClients;
import java.io.IOException;
import redis.clients.jedis.Jedis;

/** A server that can fail, and whose replacement has the same ports and an empty disk. */
interface Server {
  String HOST = Daemon.LOOPBACK;
  int TIMEOUT_MS = 60_000;

  /** Returns the port of the Redis protocol. */
  int port();

  MeasuredProcess process();

  void replace() throws IOException;

  default Jedis connect() {
    return RedisClients.connect(HOST, port(), TIMEOUT_MS);
  }

  default void fail(Fault fault) throws IOException, InterruptedException {
    if (fault == Fault.KILL) {
      process().kill();
    } else {
      process().signal("STOP");
    }
  }
}
