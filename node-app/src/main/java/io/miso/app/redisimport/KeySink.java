package io.miso.app.redisimport;

import io.miso.app.redisclient.Request;
import java.util.List;

/** Receives the keys that a {@link DatabaseCopy} reads, as the commands that write them. */
interface KeySink {

  /** Returns the size limit for a page of the source. */
  long maxPageBytes();

  /** Returns true if a page may exceed {@link #maxPageBytes}, provided that the source cannot make it smaller. */
  default boolean acceptsOversizedPages() {
    return false;
  }

  /** Announces the keys whose pages follow. */
  default void begin(List<SourceKey> keys) {}

  /** Takes the commands of one page. The first page that has any sets {@link SourceKey#isStarted}. */
  void write(SourceKey key, List<Request> page);

  /** Reports a key that cannot be copied, and sets {@link SourceKey#hasFailed}. */
  void fail(SourceKey key, String reason);

  /** Notes that no further page of a key follows. */
  default void end(SourceKey key) {}

  /** Completes the keys that have ended. */
  default void flush() {}
}
