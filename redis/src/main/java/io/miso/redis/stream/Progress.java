package io.miso.redis.stream;

import io.miso.crdt.AppendLog;
import io.miso.crdt.LogGroup;
import io.miso.crdt.LogId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes how many entries a group has read, and its lag. While one node writes a stream, these follow Redis's estimates, which can be unknown after
 * {@code XDEL}. Counters from several nodes would drift apart, and the estimates ignore late entries, so the lag is then the number of unread entries.
 */
final class Progress {
  private final AppendLog log;
  private final long added;
  private final int length;
  private final LogId first;
  private final LogId last;
  private final LogId deleted;

  Progress(AppendLog log) {
    this.log = log;
    this.added = log.entriesAdded();
    this.length = log.size();
    this.first = length == 0 ? LogId.MIN : log.entries().get(0).id();
    this.last = log.lastId();
    this.deleted = log.maxDeletedId();
  }

  /** Returns the id of the first entry, or {@link LogId#MIN}. */
  LogId firstId() {
    return first;
  }

  /** Returns the number of read entries to store once the group has read these entries. */
  long afterReading(LogGroup group, List<AppendLog.Entry> entries) {
    long read = group.entriesRead();
    for (AppendLog.Entry entry : entries) {
      boolean isCounted =
          read != LogGroup.UNKNOWN && read < Long.MAX_VALUE && !hasGapFrom(entry.id());
      read = isCounted ? read + 1 : positionOf(entry.id());
    }
    return read;
  }

  /** Returns the number of entries that the group has read, or null if it is unknown. */
  @Nullable
  Long entriesRead(LogGroup group) {
    long read = group.entriesRead();
    if (needsCount(group)) {
      return added - group.unreadCount();
    }
    return read == LogGroup.UNKNOWN ? null : read;
  }

  /** Returns the number of entries that the group has yet to read, or null if it is unknown. */
  @Nullable
  Long lag(LogGroup group) {
    if (added == 0 || needsCount(group)) {
      return (long) group.unreadCount();
    }
    long read = group.entriesRead();
    if (read == LogGroup.UNKNOWN || hasGapFrom(group.lastRead())) {
      read = positionOf(group.lastRead());
    }
    return read == LogGroup.UNKNOWN ? null : added - read;
  }

  private boolean needsCount(LogGroup group) {
    return log.hasSeveralWriters() || group.hasLateEntries();
  }

  /** Returns true if an entry at or after an id may have been deleted from the middle of the stream. */
  private boolean hasGapFrom(LogId id) {
    return hasGaps() && !id.isAfter(deleted);
  }

  private boolean hasGaps() {
    return length > 0 && !first.isAfter(deleted);
  }

  /** Returns the number of entries that were ever added up to an id, or {@link LogGroup#UNKNOWN}. */
  private long positionOf(LogId id) {
    if (added == 0 || id.equals(last) || (length == 0 && !id.isAfter(last))) {
      return added;
    }
    if (id.isAfter(first) || hasGaps()) {
      return LogGroup.UNKNOWN;
    }
    return added - length + (id.equals(first) ? 1 : 0);
  }
}
