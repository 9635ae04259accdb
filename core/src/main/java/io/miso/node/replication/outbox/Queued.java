package io.miso.node.replication.outbox;

import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.log.LogEntry;
import java.util.Comparator;
import java.util.List;

/** A log entry or a state that the peer has not acknowledged. */
public abstract sealed class Queued {
  static final Comparator<Queued> ORDER =
      Comparator.<Queued>comparingLong(each -> each.position).thenComparingLong(each -> each.id);

  /** Invariant: a change never moves to a higher position. An element that replaces others takes their lowest. */
  final long position;

  /** Orders the elements of one position. Set by the {@link Backlog}. */
  long id;

  /** True once the element has left the {@link Backlog}. */
  boolean isSettled;

  boolean isResent;

  private Queued(long position, boolean isResent) {
    this.position = position;
    this.isResent = isResent;
  }

  abstract String function();

  abstract List<CrdtKey> keys();

  /** Returns the time of the oldest local change, or {@link State#NOT_LOCAL}. */
  abstract long sinceMs();

  /** Returns true if some of the content was sent before. */
  public boolean isResent() {
    return isResent;
  }

  /** A log entry. */
  public static final class Entry extends Queued {
    LogEntry entry;
    boolean hasStates;
    boolean isCompacted;

    Entry(long position, LogEntry entry, boolean isResent) {
      super(position, isResent);
      this.entry = entry;
      this.hasStates = entry.isBulk();
    }

    public LogEntry entry() {
      return entry;
    }

    /** Returns true if the entry has states that were read for this peer. They can include changes that other peers do not get from this node. */
    public boolean hasStates() {
      return hasStates;
    }

    @Override
    String function() {
      return entry.function();
    }

    @Override
    List<CrdtKey> keys() {
      return entry.keys();
    }

    @Override
    long sinceMs() {
      return entry.isBulk() ? State.NOT_LOCAL : entry.oldestMs();
    }
  }

  /** The current state of a replica, which is read when it is sent. */
  public static final class State extends Queued {
    /** The time of a state that replaces no log record. It does not count as lag. */
    static final long NOT_LOCAL = Long.MAX_VALUE;

    final CrdtKey key;
    long sinceMs;

    State(long position, CrdtKey key, long sinceMs, boolean isResent) {
      super(position, isResent);
      this.key = key;
      this.sinceMs = sinceMs;
    }

    @Override
    String function() {
      return key.object().function();
    }

    @Override
    List<CrdtKey> keys() {
      return List.of(key);
    }

    @Override
    long sinceMs() {
      return sinceMs;
    }
  }
}
