package io.miso.app.redisimport;

import io.miso.app.connection.NodeConnection;
import io.miso.app.export.RedisValue;
import io.miso.app.redisclient.Replies.UnexpectedReplyException;
import io.miso.app.redisclient.Request;
import io.miso.app.terminal.UserFailure;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.keyspace.Key;
import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/** Writes the Redis values of a file to one database. If the connection fails, methods throw an {@code UncheckedIOException}. */
public final class RedisValueWriter implements Closeable {

  /** A transaction ends with the command that reaches one of these limits. */
  private static final int WORDS_PER_TRANSACTION = 2_000;

  private static final int BYTES_PER_TRANSACTION = 1 << 20;

  private final NodeClient port;

  /**
   * Connects to a database.
   *
   * @throws UserFailure if the node's Redis port cannot be used
   */
  public RedisValueWriter(NodePort port, NodeConnection node, ObjectKey database)
      throws IOException {
    this.port = port.open(node, database, false);
  }

  /**
   * Replaces keys, and returns once the node has answered.
   *
   * @param failures receives each value that the node refuses, with the reason. Its key stays as it was
   */
  public void write(List<RedisValue> values, BiConsumer<RedisValue, String> failures) {
    Map<SourceKey, RedisValue> written = new LinkedHashMap<>();
    KeyWriter writer = new KeyWriter(
        port,
        false,
        (key, reason) -> failures.accept(Objects.requireNonNull(written.get(key)), reason));
    for (RedisValue value : values) {
      SourceKey key = new SourceKey(
          new Key(value.name()).bytes(),
          value.expiresAt().map(Instant::toEpochMilli).orElse(SourceKey.NO_EXPIRY),
          value.isPlainString());
      written.put(key, value);
    }
    try {
      writer.begin(List.copyOf(written.keySet()));
      written.forEach((key, value) -> write(writer, key, value.commands()));
      writer.flush();
    } catch (UnexpectedReplyException e) {
      throw new UserFailure("cannot import Redis values: " + e.reason(), e);
    }
  }

  private static void write(KeyWriter writer, SourceKey key, List<List<byte[]>> commands) {
    List<Request> page = new ArrayList<>();
    long words = 0;
    long bytes = 0;
    for (List<byte[]> command : commands) {
      page.add(Request.of(RedisValue.withKey(command, key.name).toArray()));
      words += command.size();
      bytes += command.stream().mapToLong(word -> word.length).sum();
      if (words >= WORDS_PER_TRANSACTION || bytes >= BYTES_PER_TRANSACTION) {
        writer.write(key, page);
        page = new ArrayList<>();
        words = 0;
        bytes = 0;
      }
    }
    writer.write(key, page);
    writer.end(key);
  }

  @Override
  public void close() throws IOException {
    port.connection().close();
  }
}
