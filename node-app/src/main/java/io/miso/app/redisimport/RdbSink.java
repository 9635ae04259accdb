package io.miso.app.redisimport;

import io.miso.app.process.Stopwatch;
import io.miso.app.redisclient.Request;
import io.miso.redis.rdb.FileVisitor;
import io.miso.redis.rdb.RdbFileWriter;
import io.miso.redis.rdb.RdbWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Writes the keys of one database to an RDB file. It holds the unfinished keys of one page of a {@link DatabaseCopy}. */
final class RdbSink implements KeySink, Closeable {
  private final RdbFileWriter file;
  private final int database;
  private final long maxPageBytes;
  private final Consumer<String> problems;
  private final Map<SourceKey, EncodedValue> unfinished = new HashMap<>();
  private long written;

  /** @param problems receives a message for each key that the file lacks, wholly or in part */
  RdbSink(RdbFileWriter file, int database, long maxPageBytes, Consumer<String> problems) {
    this.file = file;
    this.database = database;
    this.maxPageBytes = maxPageBytes;
    this.problems = problems;
  }

  long written() {
    return written;
  }

  @Override
  public long maxPageBytes() {
    return maxPageBytes;
  }

  /** A node returns a collection with few elements in one page, whatever their size. */
  @Override
  public boolean acceptsOversizedPages() {
    return true;
  }

  /** Throws an {@code UnexpectedReplyException} if the value was replaced meanwhile. {@link DatabaseCopy} then fails the key. */
  @Override
  public void write(SourceKey key, List<Request> page) {
    for (Request command : page) {
      key.isStarted = true;
      unfinished
          .computeIfAbsent(
              key, absent -> new EncodedValue(command, file.dialect(), why -> deviation(key, why)))
          .add(command);
    }
  }

  /** Reports a key whose copy differs from the original. */
  void deviation(SourceKey key, String reason) {
    problems.accept(
        "key " + key + " of database " + database + " was not exported exactly: " + reason);
  }

  @Override
  public void fail(SourceKey key, String reason) {
    boolean hasExpired =
        key.expiryMs != SourceKey.NO_EXPIRY && key.expiryMs <= Stopwatch.now().toEpochMilli();
    boolean isNews = !key.hasFailed && !hasExpired;
    key.hasFailed = true;
    if (isNews) {
      problems.accept("key " + key + " of database " + database + " was not exported: " + reason);
    }
  }

  @Override
  public void end(SourceKey key) {
    try (EncodedValue value = unfinished.remove(key)) {
      if (value != null && !key.hasFailed) {
        value.finish().ifPresent(complete -> append(key, complete));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete a temporary file: " + e.getMessage(), e);
    }
  }

  private void append(SourceKey key, RdbWriter value) {
    long expiryMs = key.expiryMs == SourceKey.NO_EXPIRY ? FileVisitor.NO_EXPIRY : key.expiryMs;
    file.key(database, key.name, expiryMs, value);
    written++;
  }

  @Override
  public void close() throws IOException {
    for (EncodedValue value : unfinished.values()) {
      value.close();
    }
  }
}
