package io.miso.app.redisimport;

import io.miso.app.connection.NodeConnection;
import io.miso.app.export.RedisValue;
import io.miso.app.export.SpooledRows;
import io.miso.app.redisclient.Request;
import io.miso.app.terminal.UserFailure;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.hll.SketchFormat;
import io.miso.redis.keyspace.Key;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Reads the Redis values of one database for an export. If the connection fails, methods throw an {@code UncheckedIOException}. */
public final class RedisValueReader implements Closeable {

  /** The number of names that one call of {@link #read} should have at most. */
  public static final int MAX_NAMES = DatabaseCopy.KEYS_PER_PAGE;

  /** A value that fits into one page is a snapshot. */
  static final int ELEMENTS_PER_PAGE = 10_000;

  private final NodeClient port;
  private final ObjectKey database;

  /**
   * Connects to a database.
   *
   * @throws UserFailure if the node's Redis port cannot be used
   */
  public RedisValueReader(NodePort port, NodeConnection node, ObjectKey database)
      throws IOException {
    this.port = port.open(node, database, true);
    this.database = database;
  }

  /**
   * Reads values. Keys that no longer exist are skipped.
   *
   * @param sketches those of the names that are HyperLogLogs, which the port shows as strings
   * @param values must read the commands of a value before it returns
   * @param failures receives the name of each value that cannot be read exactly, and the rest of a sentence that says why
   */
  public void read(
      List<String> names,
      Set<String> sketches,
      Consumer<RedisValue> values,
      BiConsumer<String, String> failures) {
    new DatabaseCopy(
            port.connection(),
            port.info(),
            new Collector(sketches, values, failures),
            (key, reason) ->
                failures.accept(Key.of(key.name).name(), "was not exported exactly: " + reason),
            ELEMENTS_PER_PAGE)
        .copy(names.stream().map(name -> new Key(name).bytes()).toList());
  }

  @Override
  public void close() throws IOException {
    port.connection().close();
  }

  private final class Collector implements KeySink {
    private final Set<String> sketches;
    private final Consumer<RedisValue> values;
    private final BiConsumer<String, String> failures;
    private final Map<SourceKey, SpooledRows> unfinished = new HashMap<>();

    private Collector(
        Set<String> sketches, Consumer<RedisValue> values, BiConsumer<String, String> failures) {
      this.sketches = sketches;
      this.values = values;
      this.failures = failures;
    }

    @Override
    public long maxPageBytes() {
      return port.maxPageBytes();
    }

    @Override
    public void write(SourceKey key, List<Request> page) {
      for (Request request : page) {
        key.isStarted = true;
        unfinished
            .computeIfAbsent(key, absent -> new SpooledRows())
            .add(RedisValue.withoutKey(request.words()));
      }
    }

    @Override
    public void fail(SourceKey key, String reason) {
      if (!key.hasFailed) {
        key.hasFailed = true;
        failures.accept(Key.of(key.name).name(), "was not exported: " + reason);
      }
    }

    @Override
    public void end(SourceKey key) {
      try (SpooledRows commands = unfinished.remove(key)) {
        if (commands != null && !key.hasFailed) {
          deliver(key, commands);
        }
      }
    }

    private void deliver(SourceKey key, List<List<byte[]>> commands) {
      String name = Key.of(key.name).name();
      // The key may have been replaced since it was listed.
      if (sketches.contains(name) && setsSketch(commands.get(0))) {
        commands.add(Request.of("PFMERGE").words());
      }
      values.accept(new RedisValue(
          0,
          database.function(),
          database.objectId(),
          name,
          commands,
          key.expiryMs == SourceKey.NO_EXPIRY
              ? Optional.empty()
              : Optional.of(Instant.ofEpochMilli(key.expiryMs))));
    }

    private static boolean setsSketch(List<byte[]> command) {
      return text(command.get(0)).equals("SET") && SketchFormat.isSketch(command.get(1));
    }

    private static String text(byte[] word) {
      return new String(word, StandardCharsets.ISO_8859_1);
    }
  }
}
