package io.miso.bench.writers;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.JedisDataException;

/** Sends requests on one connection of the Redis protocol. */
final class RedisCaller implements Caller {
  private final Connection connection;
  private final int depth;
  private int queued;
  private long requests;

  RedisCaller(Connection connection) {
    this(connection, 1);
  }

  /** @param depth how many of the requests of {@link Caller} share a round trip */
  RedisCaller(Connection connection, int depth) {
    this.connection = connection;
    this.depth = depth;
  }

  /** Adds a command to the next round trip. Arguments other than byte arrays are sent as text. */
  RedisCaller add(Command command, Object... arguments) {
    byte[][] encoded = new byte[arguments.length][];
    for (int i = 0; i < encoded.length; i++) {
      encoded[i] = arguments[i] instanceof byte[] bytes
          ? bytes
          : arguments[i].toString().getBytes(StandardCharsets.UTF_8);
    }
    connection.sendCommand(command, encoded);
    queued++;
    return this;
  }

  /** Sends the commands and returns their replies. Throws the first error reply. */
  List<Object> send() {
    List<Object> replies = connection.getMany(queued);
    queued = 0;
    for (Object reply : replies) {
      if (reply instanceof JedisDataException error) {
        throw error;
      }
    }
    return replies;
  }

  private void endRequest() {
    if (++requests % depth == 0) {
      send();
    }
  }

  @Override
  public void increment(String key) {
    add(Command.INCR, key).endRequest();
  }

  @Override
  public void increment(String key, Duration ttl) {
    add(Command.INCR, key).add(Command.EXPIRE, key, ttl.toSeconds()).endRequest();
  }

  @Override
  public void put(String key, byte[] value, Duration ttl) {
    add(Command.SET, key, value, "EX", ttl.toSeconds()).endRequest();
  }

  @Override
  public void getAndRenew(String key, Duration ttl) {
    add(Command.GET, key).add(Command.EXPIRE, key, ttl.toSeconds()).endRequest();
  }

  @Override
  public void delete(String key) {
    add(Command.DEL, key).endRequest();
  }
}
