package io.miso.app.redisimport;

import io.miso.app.redisclient.Request;
import java.util.ArrayList;
import java.util.List;

/** Lets a source that knows only one key at a time use a {@link KeyWriter}, which needs a round trip for each group of keys. */
final class KeyBatch {
  private static final int MAX_BYTES = 1 << 20;

  /** The estimated heap usage of an argument in addition to its bytes. */
  private static final int WORD_BYTES = 32;

  private final KeyWriter writer;
  private final List<SourceKey> unannounced = new ArrayList<>();
  private final List<Runnable> steps = new ArrayList<>();
  private long bytes;

  KeyBatch(KeyWriter writer) {
    this.writer = writer;
  }

  /** Returns the estimated heap usage of some arguments. */
  static long weight(List<byte[]> words) {
    return words.stream().mapToLong(word -> (long) WORD_BYTES + word.length).sum();
  }

  void begin(SourceKey key) {
    unannounced.add(key);
    bytes += key.name.length;
  }

  void write(SourceKey key, List<Request> page) {
    steps.add(() -> writer.write(key, page));
    page.forEach(command -> bytes += weight(command.words()));
    flushIfFull();
  }

  void fail(SourceKey key, String reason) {
    writer.fail(key, reason);
  }

  void end(SourceKey key) {
    steps.add(() -> writer.end(key));
    flushIfFull();
  }

  private void flushIfFull() {
    if (bytes >= MAX_BYTES || unannounced.size() >= DatabaseCopy.KEYS_PER_PAGE) {
      flush();
    }
  }

  /** Sends all pages, and waits for the replies. */
  void flush() {
    writer.begin(unannounced);
    steps.forEach(Runnable::run);
    writer.flush();
    unannounced.clear();
    steps.clear();
    bytes = 0;
  }

  /** Returns the number of keys that were written, as of the last {@link #flush}. */
  long written() {
    return writer.written();
  }
}
