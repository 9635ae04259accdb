package io.miso.app.demo;

import io.miso.app.connection.InlineRedisClient;
import io.miso.app.terminal.UserFailure;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.time.Duration;

/** The demo's counter, as a Redis client of one node sees it. */
final class RedisCounter implements CutDemo.Counter {
  private final InlineRedisClient client;

  RedisCounter(Address port) {
    this.client = new InlineRedisClient(port, Duration.ofSeconds(30));
  }

  @Override
  public void add(long amount) {
    call("INCRBY total " + amount);
  }

  @Override
  public long value() {
    return call("GET total");
  }

  @Override
  public void close() {}

  private long call(String command) {
    try {
      String reply = client.call(command);
      return reply.isEmpty() ? 0 : Long.parseLong(reply);
    } catch (IOException | NumberFormatException e) {
      throw new UserFailure(command + " failed on " + client.address() + ": " + e.getMessage(), e);
    }
  }
}
