package io.miso.crdt;

import io.miso.crdt.LogIndex.Row;
import io.miso.crdt.LogKey.Section;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group in one state of an {@link AppendLog}: its progress, its consumers, and the entries that they have not acknowledged. All of it
 * replicates. Replicas that read concurrently can get the same entries, but no entry is skipped, even if it arrives after entries with higher ids.
 * Removing the group wins over its concurrent use. Lists are views whose {@code get} takes O(log n) time.
 */
public final class LogGroup {
  /** Stands for an unknown number of read entries, or for a time that a consumer does not have yet. */
  public static final long UNKNOWN = -1;

  /**
   * A member of a group. The latest write wins.
   *
   * @param seenMs the time of its last request
   * @param activeMs the time when it last received an entry, or {@link #UNKNOWN}
   */
  public record Consumer(String name, long seenMs, long activeMs) {
    private static Consumer of(Row row) {
      List<Value> parts = ((ArrayValue) row.slot().value()).elements();
      return new Consumer(row.key().consumer(), number(parts, 0), number(parts, 1));
    }
  }

  /** An entry that was delivered and not acknowledged. The latest delivery wins, also over a concurrent acknowledgement. */
  public record Pending(LogId id, String consumer, long deliveredMs, long deliveries) {
    private static Pending of(Row row) {
      return of(row.slot());
    }

    static Pending of(Slot slot) {
      List<Value> parts = ((ArrayValue) slot.value()).elements();
      String consumer = ((Value.Text) parts.get(2)).value();
      return new Pending(
          Objects.requireNonNull(LogKey.decode(slot.name())).id(),
          consumer,
          number(parts, 0),
          number(parts, 1));
    }
  }

  private final AppendLog log;
  private final String name;

  LogGroup(AppendLog log, String name) {
    this.log = log;
    this.name = name;
  }

  private static long number(List<Value> parts, int index) {
    return ((Value.Whole) parts.get(index)).value();
  }

  /** Returns true if the mutators can write a value in a section. */
  static boolean accepts(Section section, Value value) {
    if (section == Section.GROUP || section == Section.CURSOR) {
      return LogCursor.decode(value) != null;
    }
    List<Value> parts = value instanceof ArrayValue array ? array.elements() : List.of();
    return parts.size() == (section == Section.PENDING ? 3 : 2)
        && parts.get(0) instanceof Value.Whole
        && parts.get(1) instanceof Value.Whole
        && (section != Section.PENDING || parts.get(2) instanceof Value.Text);
  }

  public String name() {
    return name;
  }

  /** Returns the highest id that the group has read, or the id to which it was moved. */
  public LogId lastRead() {
    return cursor().last();
  }

  /** Returns the number that was stored with the {@link #lastRead} id, or {@link #UNKNOWN}. */
  public long entriesRead() {
    return cursor().entriesRead();
  }

  /** Returns the first unread entries, in the order of their ids. Throws a {@link TooLargeException} if they need too much heap. */
  public List<AppendLog.Entry> unread(int max) {
    LogCursor cursor = cursor();
    if (mayHaveSkippedEntries(cursor)) {
      List<AppendLog.Entry> entries = new ArrayList<>();
      DecodedSize size = new DecodedSize();
      unreadAfter(cursor).take(max, LogId.MAX, entry -> {
        size.reserve(entry.payload().weight());
        entries.add(entry);
      });
      return entries;
    }
    List<AppendLog.Entry> all = log.entriesAfter(cursor.last());
    return all.subList(0, Math.min(max, all.size()));
  }

  /** Returns the number of unread entries. The time is linear in the number of those that arrived late. */
  public int unreadCount() {
    LogCursor cursor = cursor();
    return log.entriesAfter(cursor.last()).size()
        + unreadAfter(cursor).take(Integer.MAX_VALUE, cursor.last(), entry -> {});
  }

  /** Returns true if an entry up to the {@link #lastRead} id is unread. */
  public boolean hasLateEntries() {
    List<AppendLog.Entry> next = unread(1);
    return !next.isEmpty() && !next.get(0).id().isAfter(lastRead());
  }

  /**
   * Returns the first runs of unread entries up to the {@link #lastRead} id. Their indexes follow the order of {@link AppendLog#entries}. The time is
   * linear in the number of entries from the first unread one to that id.
   */
  public List<LogRun> lateRuns(int max) {
    return hasLateEntries()
        ? LateEntries.runs(log, cursor(), unread(1).get(0).id(), max)
        : List.of();
  }

  /**
   * Returns false if only the entries above the last read id are unread. Others can arrive late. A copied log can have equal ids from one replica, and
   * gaps in the passed dots from {@link #markUnread}.
   */
  private boolean mayHaveSkippedEntries(LogCursor cursor) {
    return log.context().replicas().size() > 1
        || hasGaps(cursor.passed())
        || log.entries(cursor.last(), cursor.last()).size() > 1;
  }

  private static boolean hasGaps(CausalContext dots) {
    DotRange only = dots.onlyRange();
    return only == null ? !dots.isEmpty() : only.first() > 1;
  }

  private UnreadEntries unreadAfter(LogCursor cursor) {
    return new UnreadEntries(
        log, cursor.passed(), mayHaveSkippedEntries(cursor) ? cursor.floor() : cursor.last());
  }

  private LogCursor cursor() {
    List<LogCursor> creations = cursors(Section.GROUP);
    LogCursor merged = creations.stream().reduce(LogCursor::merge).orElseThrow();
    for (LogCursor cursor : cursors(Section.CURSOR)) {
      if (creations.stream().anyMatch(each -> each.creation() == cursor.creation())) {
        merged = merged.merge(cursor);
      }
    }
    return merged;
  }

  private List<LogCursor> cursors(Section section) {
    Slot slot = log.store().slot(LogKey.of(section, name).encode());
    List<LogCursor> cursors = new ArrayList<>(1);
    if (slot != null) {
      for (Live<Cell> cell : slot.cells()) {
        cursors.add(Objects.requireNonNull(LogCursor.decode(cell.write().value())));
      }
    }
    return cursors;
  }

  /** Returns the consumers in the order of their names. */
  public List<Consumer> consumers() {
    return LogIndex.view(log.index().ofGroup(Section.CONSUMER, name), Consumer::of);
  }

  /** Returns a consumer, or null if the group has none of that name. */
  public @Nullable Consumer consumer(String consumer) {
    LogKey key = LogKey.consumer(name, consumer);
    List<Row> rows = log.index().between(key, key);
    return rows.isEmpty() ? null : Consumer.of(rows.get(0));
  }

  /** Returns all pending entries in the order of their ids. */
  public List<Pending> pending() {
    return pending(LogId.MIN, LogId.MAX);
  }

  /** Returns the pending entries between two ids, inclusive. */
  public List<Pending> pending(LogId first, LogId last) {
    return LogIndex.view(
        log.index().between(LogKey.pending(name, first), LogKey.pending(name, last)), Pending::of);
  }

  /** Returns a consumer's pending entries between two ids, inclusive. */
  public List<Pending> pendingOf(String consumer, LogId first, LogId last) {
    return LogIndex.view(owned(consumer, first, last), Pending::of);
  }

  private List<Row> owned(String consumer, LogId first, LogId last) {
    return log.index()
        .between(LogKey.owned(name, consumer, first), LogKey.owned(name, consumer, last));
  }

  /** Returns the names of the consumers that have pending entries, in order. A name is not among the {@link #consumers} after a concurrent removal. */
  public List<String> owners() {
    List<Row> rows = log.index().ofGroup(Section.OWNED, name);
    List<String> owners = new ArrayList<>();
    int index = 0;
    while (index < rows.size()) {
      String owner = Pending.of(rows.get(index)).consumer();
      owners.add(owner);
      index += owned(owner, LogId.MIN, LogId.MAX).size();
    }
    return owners;
  }

  /** Marks the first {@link #unread} entries as read. */
  public Mutation<AppendLog> markRead(ReplicaId replica, int count, long entriesRead) {
    LogCursor before = cursor();
    UnreadEntries unread = unreadAfter(before);
    LogId[] last = {before.last()};
    unread.take(count, LogId.MAX, entry -> last[0] = LogId.max(last[0], entry.id()));
    CausalContext passed = before.passed().join(unread.passed());
    return write(
        replica,
        new LogCursor(
            before.creation(), before.epoch(), before.floor(), last[0], entriesRead, passed));
  }

  /**
   * Moves the group, which wins over concurrent reads.
   *
   * @param after the entries above this id become unread; null marks exactly the entries of this state as read
   */
  public Mutation<AppendLog> moveTo(ReplicaId replica, @Nullable LogId after, long entriesRead) {
    LogCursor before = cursor();
    return write(replica, position(before.creation(), nextEpoch(before), after, entriesRead));
  }

  /**
   * Gives the group of a copied log the {@link #lateRuns} of the original: exactly their entries, and those above the {@link #lastRead} id, become
   * unread. This wins over concurrent reads. The time is linear in the size of the log.
   *
   * @param runs their indexes follow the order in which the entries were appended
   * @throws IllegalArgumentException if the runs do not {@linkplain LogRun#ascend ascend}
   */
  public Mutation<AppendLog> markUnread(ReplicaId replica, List<LogRun> runs) {
    if (!LogRun.ascend(runs)) {
      throw new IllegalArgumentException("the runs must ascend: " + runs);
    }
    LogCursor before = cursor();
    CausalContext passed = LateEntries.passed(log, runs, before.last());
    return write(
        replica,
        new LogCursor(
            before.creation(),
            nextEpoch(before),
            LogId.MIN,
            before.last(),
            before.entriesRead(),
            passed));
  }

  private static long nextEpoch(LogCursor cursor) {
    return Math.min(cursor.epoch(), Long.MAX_VALUE - 1) + 1;
  }

  private LogCursor position(long creation, long epoch, @Nullable LogId after, long entriesRead) {
    return after == null
        ? new LogCursor(creation, epoch, LogId.MIN, log.lastId(), entriesRead, log.context())
        : new LogCursor(creation, epoch, after, after, entriesRead, CausalContext.empty());
  }

  private Mutation<AppendLog> write(ReplicaId replica, LogCursor cursor) {
    return log.edit(replica)
        .assign(LogKey.of(Section.CURSOR, name).encode(), 0, encode(cursor))
        .finish();
  }

  private static Value encode(LogCursor cursor) {
    if (cursor.entriesRead() < UNKNOWN) {
      throw new IllegalArgumentException(
          "the number of read entries must be at least -1, not " + cursor.entriesRead());
    }
    return cursor.encode();
  }

  /** Adds or replaces a consumer. */
  public Mutation<AppendLog> putConsumer(ReplicaId replica, long clock, Consumer consumer) {
    Value times = Value.array(List.of(Value.of(consumer.seenMs()), Value.of(consumer.activeMs())));
    return log.edit(replica)
        .assign(LogKey.consumer(name, consumer.name()).encode(), clock, times)
        .finish();
  }

  /** Removes a consumer with its pending entries. */
  public Mutation<AppendLog> removeConsumer(ReplicaId replica, String consumer) {
    CellEdit<AppendLog> edit = log.edit(replica);
    LogIndex.remove(owned(consumer, LogId.MIN, LogId.MAX), edit);
    return edit.remove(LogKey.consumer(name, consumer).encode()).finish();
  }

  /**
   * Adds or replaces pending entries.
   *
   * @throws IllegalArgumentException if two of them have the same id
   */
  public Mutation<AppendLog> putPending(
      ReplicaId replica, long clock, Collection<Pending> entries) {
    CellEdit<AppendLog> edit = log.edit(replica);
    Set<LogId> ids = new HashSet<>();
    for (Pending each : entries) {
      if (!ids.add(each.id())) {
        throw new IllegalArgumentException("the id " + each.id() + " is pending twice");
      }
      Value delivery = Value.array(List.of(
          Value.of(each.deliveredMs()), Value.of(each.deliveries()), Value.of(each.consumer())));
      edit.assign(LogKey.pending(name, each.id()).encode(), clock, delivery);
    }
    return edit.finish();
  }

  /** Removes the pending entries with these ids. */
  public Mutation<AppendLog> acknowledge(ReplicaId replica, Set<LogId> ids) {
    CellEdit<AppendLog> edit = log.edit(replica);
    ids.forEach(id -> edit.remove(LogKey.pending(name, id).encode()));
    return edit.finish();
  }

  /** Removes the group with its consumers and pending entries. The log continues to exist. */
  public Mutation<AppendLog> remove(ReplicaId replica) {
    return log.keepAlive(removeCells(log.edit(replica))).finish();
  }

  /** See {@link AppendLog#createGroup}. */
  Mutation<AppendLog> create(ReplicaId replica, @Nullable LogId after, long entriesRead) {
    CellEdit<AppendLog> edit = removeCells(log.edit(replica));
    LogCursor first = position(Hash.of(edit.nextDot()), 0, after, entriesRead);
    return edit.assign(LogKey.of(Section.GROUP, name).encode(), 0, encode(first))
        .finish();
  }

  private CellEdit<AppendLog> removeCells(CellEdit<AppendLog> edit) {
    for (Section section : LogKey.OF_GROUP) {
      LogIndex.remove(log.index().ofGroup(section, name), edit);
    }
    return edit;
  }
}
