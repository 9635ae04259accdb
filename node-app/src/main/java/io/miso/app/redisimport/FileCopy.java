package io.miso.app.redisimport;

import io.miso.app.process.Stopwatch;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.rdb.FileVisitor;
import io.miso.redis.rdb.ValueVisitor;
import java.nio.charset.StandardCharsets;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Writes the content of a valid RDB file to a node. */
final class FileCopy implements FileVisitor {

  /** The first line of a library's source has its name. */
  private static final Pattern LIBRARY_NAME = Pattern.compile("#!.{0,100}?name=(\\S{1,200})");

  private final ImportTarget target;
  private final LongConsumer progress;
  private @Nullable KeyBatch batch;
  private long database;
  private long keys;
  private long expired;

  /** @param progress receives the number of keys that were read so far */
  FileCopy(ImportTarget target, LongConsumer progress) {
    this.target = target;
    this.progress = progress;
  }

  /** Returns the number of keys that were skipped because they had expired. */
  long expired() {
    return expired;
  }

  @Override
  public void database(long number) {
    flush();
    database = number;
    if (number >= ObjectKey.DATABASES) {
      target.refuseDatabase(number, "Load the file into Redis, and copy the database with --from");
    }
  }

  @Override
  public ValueVisitor key(byte[] name, @Nullable RedisType type, long expiryMs) {
    progress.accept(++keys);
    boolean expires = expiryMs != NO_EXPIRY;
    if (expires && expiryMs <= Stopwatch.now().toEpochMilli()) {
      expired++;
      return ValueVisitor.NONE;
    }
    if (database >= ObjectKey.DATABASES) {
      target.countRefused(1);
      return ValueVisitor.NONE;
    }
    if (batch == null) {
      batch = new KeyBatch(target.select((int) database, database));
    }
    SourceKey key =
        new SourceKey(name, expires ? expiryMs : SourceKey.NO_EXPIRY, type == RedisType.STRING);
    batch.begin(key);
    return new ValueCommands(key, type, batch, reason -> target.deviation(key, database, reason));
  }

  /** A batch has no unanswered request between its flushes. */
  @Override
  public void library(byte[] source) {
    Matcher name = LIBRARY_NAME.matcher(new String(source, StandardCharsets.UTF_8));
    target.loadLibrary(name.lookingAt() ? name.group(1) : "", source);
  }

  @Override
  public void skipped(String description) {
    target.problem(description + " was not imported");
  }

  @Override
  public void appendOnlyBase() {
    target.problem(
        "the file is only the base of an append-only file, so the later writes and deletions in its *.incr.aof files were not imported."
            + " Start the server on that directory, run SAVE, and import the new dump.rdb into empty databases");
  }

  /** Completes the keys of the current database. */
  void flush() {
    if (batch != null) {
      batch.flush();
      target.countImported(batch.written());
      batch = null;
    }
  }
}
