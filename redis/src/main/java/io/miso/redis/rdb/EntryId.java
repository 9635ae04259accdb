package io.miso.redis.rdb;

import io.miso.crdt.LogId;
import java.util.Objects;

/** The id of a stream's entry, for callers that must not depend on the CRDTs. Both parts are unsigned. */
public record EntryId(long ms, long sequence) implements Comparable<EntryId> {

  /** The lowest id, which no entry has. */
  public static final EntryId MIN = of(LogId.MIN);

  public static EntryId of(LogId id) {
    return new EntryId(id.ms(), id.sequence());
  }

  /**
   * Parses the form of {@link #toString}.
   *
   * @throws IllegalArgumentException for any other text
   */
  public static EntryId parse(String text) {
    LogId id = LogId.parse(text);
    if (id == null) {
      throw new IllegalArgumentException("not a stream id: " + text);
    }
    return of(id);
  }

  public LogId logId() {
    return new LogId(ms, sequence);
  }

  /** Returns the next lower id. This id must be above {@link #MIN}. */
  public EntryId previous() {
    return of(Objects.requireNonNull(logId().previous()));
  }

  public boolean isAfter(EntryId other) {
    return compareTo(other) > 0;
  }

  @Override
  public int compareTo(EntryId other) {
    return logId().compareTo(other.logId());
  }

  @Override
  public String toString() {
    return logId().toString();
  }
}
