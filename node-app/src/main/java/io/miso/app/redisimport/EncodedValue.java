package io.miso.app.redisimport;

import io.miso.app.export.RedisValue;
import io.miso.app.export.SeenNames;
import io.miso.app.redisclient.Replies.UnexpectedReplyException;
import io.miso.app.redisclient.Request;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.rdb.Dialect;
import io.miso.redis.rdb.RdbWriter;
import io.miso.redis.rdb.ValueVisitor;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Encodes one value for an RDB file, from the commands that would write it. Closing it deletes its temporary files. */
final class EncodedValue implements Closeable {
  private final RedisType type;
  private final List<FileSpool> spools = new ArrayList<>();
  private final RdbWriter writer;
  private final StreamParts stream;
  private final Dialect dialect;
  private final Consumer<String> deviations;
  private boolean hasFieldTtls;

  /** A scan can repeat a member or field, and Redis refuses a file that does. */
  private final SeenNames seen = new SeenNames();

  /** @param deviations receives the reason if the encoded value differs from the original */
  EncodedValue(Request firstCommand, Dialect dialect, Consumer<String> deviations) {
    type = switch (firstCommand.name()) {
      case "SET" -> RedisType.STRING;
      case "RPUSH" -> RedisType.LIST;
      case "SADD" -> RedisType.SET;
      case "HSET", "HSETEX" -> RedisType.HASH;
      case "ZADD" -> RedisType.ZSET;
      default -> RedisType.STREAM;
    };
    this.dialect = dialect;
    this.deviations = deviations;
    writer = RdbWriter.of(type, dialect, this::newSpool);
    stream = new StreamParts(writer, deviations);
  }

  private FileSpool newSpool() {
    FileSpool spool = new FileSpool();
    spools.add(spool);
    return spool;
  }

  /** @throws UnexpectedReplyException if the value was replaced meanwhile */
  void add(Request command) {
    List<byte[]> words = RedisValue.withoutKey(command.words());
    List<byte[]> arguments = words.subList(1, words.size());
    switch (type) {
      case STRING, LIST -> arguments.forEach(string -> writer.element(List.of(string)));
      case SET -> arguments.forEach(member -> addOnce(List.of(member)));
      case HASH -> HashWrites.visit(command.name(), arguments, new Fields());
      case ZSET -> addMembers(arguments);
      case STREAM -> stream.add(command.name(), arguments);
    }
  }

  private final class Fields implements ValueVisitor {
    @Override
    public void field(byte[] name, byte[] value, long expiryMs) {
      if (seen.add(name)) {
        hasFieldTtls |= expiryMs != PERMANENT;
        writer.field(name, value, expiryMs);
      }
    }
  }

  private void addMembers(List<byte[]> scoresAndMembers) {
    for (int i = 0; i < scoresAndMembers.size(); i += 2) {
      addOnce(List.of(scoresAndMembers.get(i + 1), scoresAndMembers.get(i)));
    }
  }

  private void addOnce(List<byte[]> element) {
    if (seen.add(element.get(0))) {
      writer.element(element);
    }
  }

  /** Returns the complete value, or nothing if the key was deleted meanwhile. */
  Optional<RdbWriter> finish() {
    if (hasFieldTtls && dialect == Dialect.PORTABLE) {
      deviations.accept(
          "its fields lack their TTLs. To keep them, add --dialect redis (7.4 or newer) or --dialect valkey (9 or newer)");
    }
    return type != RedisType.STREAM || stream.finish() ? Optional.of(writer) : Optional.empty();
  }

  @Override
  public void close() throws IOException {
    for (FileSpool spool : spools) {
      spool.close();
    }
  }
}
