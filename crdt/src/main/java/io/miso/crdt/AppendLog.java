package io.miso.crdt;

import io.miso.crdt.LogIndex.Row;
import io.miso.crdt.LogKey.Section;
import io.miso.crdt.page.PageLimits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A log of entries that are ordered by id, with {@linkplain LogGroup consumer groups}. All concurrent appends stay, even if their ids are equal. A
 * removed entry leaves nothing behind. The log exists without entries, until it is cleared. Appending, finding or removing an entry takes O(log n)
 * time, and lists are views whose {@code get} does too. This is the type of a Redis stream.
 */
public final class AppendLog extends CellCrdt<AppendLog> {
  private static final AppendLog EMPTY = new AppendLog(
      Cells.empty(new CellLayout(false, LogIndex::ownerKey)),
      CausalContext.empty(),
      Deadlines.NONE,
      WriteTimes.NONE);

  /** The key of the counter of appends. */
  private static final Value ADDED = Value.of(0);

  /** The key of two ids that outlast their entries: the last one, and the highest deleted one. Of concurrent writes, the higher ids win. */
  private static final Value MARKS = Value.of(1);

  private static final int LAST_MARK = 0;
  private static final int DELETED_MARK = 1;
  private static final int MARKS_BYTES = 2 * LogId.BYTES;

  /** An append removes up to this many cells of a removed group. */
  private static final int COLLECTED_CELLS = 16;

  /** A trim's delta has a run per entry, unless it repeats the log's other cells. One of those costs as much as this many runs. */
  private static final int ENTRIES_PER_REPEATED_CELL = 8;

  /** An entry of the log. */
  public record Entry(LogId id, Value payload) {}

  /** An append needs it twice. Threads that race store equal ids. */
  private @Nullable LogId lastId;

  private AppendLog(Cells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static AppendLog empty() {
    return EMPTY;
  }

  LogIndex index() {
    return new LogIndex(store().indexed());
  }

  /** Returns the number of entries. */
  @Override
  public int size() {
    return rows().size();
  }

  private List<Row> rows() {
    return index().sections(Section.ENTRY, Section.ENTRY);
  }

  private List<Row> rows(LogId first, LogId last) {
    return index().between(LogKey.entry(first), LogKey.entry(last));
  }

  /** Returns all entries. Those with equal ids have the same order on all replicas. */
  public List<Entry> entries() {
    return LogIndex.view(rows(), AppendLog::entry);
  }

  /** Returns the entries between two ids, inclusive. */
  public List<Entry> entries(LogId first, LogId last) {
    return LogIndex.view(rows(first, last), AppendLog::entry);
  }

  /** Returns the entries above an id. */
  public List<Entry> entriesAfter(LogId id) {
    LogId first = id.next();
    return first == null ? List.of() : entries(first, LogId.MAX);
  }

  private static Entry entry(Row row) {
    return new Entry(row.key().id(), row.slot().value());
  }

  /** Returns the highest id that was appended or {@linkplain #setCounters set}, even if its entry was removed; {@link LogId#MIN} if there is none. */
  public LogId lastId() {
    LogId known = lastId;
    if (known == null) {
      known = findLastId();
      lastId = known;
    }
    return known;
  }

  private LogId findLastId() {
    List<Row> rows = rows();
    LogId marked = mark(LAST_MARK);
    return rows.isEmpty()
        ? marked
        : LogId.max(marked, rows.get(rows.size() - 1).key().id());
  }

  /** Returns the highest id that {@link #remove} has removed, or {@link LogId#MIN}. Trimming does not count. */
  public LogId maxDeletedId() {
    return mark(DELETED_MARK);
  }

  private LogId mark(int index) {
    Slot slot = store().slot(MARKS);
    LogId highest = LogId.MIN;
    if (slot != null) {
      for (Live<Cell> cell : slot.cells()) {
        ByteBuffer marks = ByteBuffer.wrap(((ByteValue) cell.write().value()).bytes());
        highest = LogId.max(highest, LogId.read(marks.position(index * LogId.BYTES)));
      }
    }
    return highest;
  }

  /** Returns the number of appends by all replicas, including those of removed entries. */
  public long entriesAdded() {
    Value added = store().get(ADDED);
    if (added == null) {
      return size();
    }
    return added instanceof Value.Whole whole ? Math.max(size(), whole.value()) : Long.MAX_VALUE;
  }

  /** Returns true if more than one node has written to the log. */
  public boolean hasSeveralWriters() {
    List<ReplicaId> replicas = context().replicas();
    return replicas.size() > 1 && hasWriterBesides(replicas.get(0));
  }

  private boolean hasWriterBesides(ReplicaId own) {
    for (ReplicaId other : context().replicas()) {
      if (!other.hasNodeOf(own)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns an id above {@link #lastId} and not before a time, or null if there is none. While one node writes alone, the sequence numbers of a
   * millisecond are 0, 1, 2 and so on. Otherwise their low 32 bits are a hash of the node, so that concurrent appends get different ids.
   *
   * @param hasPeers true if another node may write, even if none has yet
   */
  public @Nullable LogId nextId(ReplicaId replica, long ms, boolean hasPeers) {
    LogId next = lastId().next();
    if (next == null) {
      return null;
    }
    LogId lowest = LogId.max(next, new LogId(ms, 0));
    return hasPeers || hasWriterBesides(replica) ? lowest.ownedBy(replica) : lowest;
  }

  /**
   * Appends an entry.
   *
   * @throws IllegalArgumentException if the id is not above {@link #lastId}
   */
  public Mutation<AppendLog> append(ReplicaId replica, LogId id, Value payload) {
    if (!id.isAfter(lastId())) {
      throw new IllegalArgumentException("the id " + id + " is not above the last id " + lastId());
    }
    return appendEntry(replica, id, payload);
  }

  /**
   * Appends an entry of another log. Unlike {@link #append}, this accepts an id that equals the last one.
   *
   * @throws IllegalArgumentException if the id is {@link LogId#MIN} or below {@link #lastId}
   */
  public Mutation<AppendLog> appendCopy(ReplicaId replica, Entry entry) {
    return entry.id().equals(lastId()) && !entry.id().equals(LogId.MIN)
        ? appendEntry(replica, entry.id(), entry.payload())
        : append(replica, entry.id(), entry.payload());
  }

  private Mutation<AppendLog> appendEntry(ReplicaId replica, LogId id, Value payload) {
    CellEdit<AppendLog> edit = edit(replica);
    collectOrphans(edit);
    Mutation<AppendLog> append = edit.assign(
            LogKey.encodeEntry(id, Hash.of(edit.nextDot())), 0, payload)
        .increment(ADDED, Value.of(1))
        .finish();
    Live<Cell> earlier = countOfPredecessor(replica);
    return earlier == null
        ? append
        : new Mutation<>(
            append.state(),
            append.delta().join(create(store().holding(earlier), CausalContext.of(earlier.dot()))));
  }

  /** Adds {@link #countOfPredecessor} to a delta of the visible part of this log. That count may have expired, but a trigger still delivers its entries. */
  AppendLog withPredecessor(AppendLog delta, ReplicaId replica) {
    Live<Cell> earlier = countOfPredecessor(replica);
    return earlier == null
            || delta.context().contains(earlier.dot())
            || delta.appendCounts().isEmpty()
            || !delta.isLive()
        ? delta
        : delta.join(create(
            store().holding(earlier), CausalContext.of(earlier.dot()), deadlines(), writeTimes()));
  }

  /**
   * Returns the count of the node's previous replica id, if this one has not appended yet. A peer that gets it with the first append can tell whether it lacks entries from
   * before the node's restart. {@link TimedChange} adds the cell's write time and lifetime.
   */
  private @Nullable Live<Cell> countOfPredecessor(ReplicaId replica) {
    DotRange only = context().onlyRange();
    if (only != null && only.replica().equals(replica)) {
      return null;
    }
    long sequence = context().max(replica);
    Live<Cell> last = sequence == 0 ? null : store().dots().get(new Dot(replica, sequence));
    if (last != null && last.write().kind() == Cell.Kind.CONTRIBUTION) {
      return null;
    }
    Live<Cell> latest = null;
    for (Live<Cell> cell : appendCounts()) {
      if (cell.write().kind() == Cell.Kind.CONTRIBUTION
          && cell.dot().replica().hasNodeOf(replica)) {
        latest = cell;
      }
    }
    return latest != null && latest.dot().replica().birth() < replica.birth() ? latest : null;
  }

  /** Removes some cells that a peer wrote for a group while the group was removed. Each call starts at another cell. */
  private void collectOrphans(CellEdit<AppendLog> edit) {
    List<Row> rows = index().sections(Section.CURSOR, Section.PENDING);
    int start = rows.isEmpty() ? 0 : Math.floorMod(Hash.of(edit.nextDot()), rows.size());
    for (Row row : rows.subList(start, Math.min(rows.size(), start + COLLECTED_CELLS))) {
      if (group(row.key().group()) != null) {
        return;
      }
      edit.remove(row.slot().name());
    }
  }

  /** Removes the first entries. The count must not exceed the size. */
  public Mutation<AppendLog> trim(ReplicaId replica, int count) {
    boolean coversGaps = count > PageLimits.STEP_DOTS
        && store().size() - size() <= count / ENTRIES_PER_REPEATED_CELL;
    CellEdit<AppendLog> edit = coversGaps ? edit(replica).coveringGaps() : edit(replica);
    LogIndex.remove(rows().subList(0, count), edit);
    if (count > 0 && count == size()) {
      writeMarks(edit, lastId(), maxDeletedId());
    }
    Mutation<AppendLog> trimmed = edit.finish();
    return coversGaps
        ? new Mutation<>(trimmed.state(), trimmed.state().withSuccessors(trimmed.delta()))
        : trimmed;
  }

  /** Adds all cells other than entries to the delta of a trim. No entry is ever overwritten, so they include the successor of each dead dot. */
  private AppendLog withSuccessors(AppendLog delta) {
    TableIndex<Cell> keys = store().indexed().byKey();
    DecodedSize size = new DecodedSize();
    List<Live<Cell>> cells = new ArrayList<>();
    ranksBesideEntries().forEach(rank -> {
      for (Live<Cell> cell : keys.lives(rank)) {
        size.reserve(cell.weight());
        cells.add(cell);
      }
    });
    return create(
        store().holding(cells),
        delta.context().join(CausalContext.of(cells.stream().map(Live::dot).toList())));
  }

  /** Returns the ranks of the keys that are not entries. */
  private IntStream ranksBesideEntries() {
    List<Row> entries = rows();
    int first = entries.isEmpty() ? 0 : entries.get(0).rank();
    return IntStream.concat(
        IntStream.range(0, first),
        IntStream.range(first + entries.size(), store().indexed().byKey().size()));
  }

  /** Removes the entries in some cells.  */
  Mutation<AppendLog> removeCells(ReplicaId replica, List<Live<Cell>> entries) {
    CellEdit<AppendLog> edit = edit(replica);
    LogId marked = mark(LAST_MARK);
    LogId last = marked;
    for (Live<Cell> cell : entries) {
      edit.remove(cell.write().key());
      last = LogId.max(last, entryIn(cell).id());
    }
    return (last.equals(marked) ? edit : writeMarks(edit, last, maxDeletedId())).finish();
  }

  static boolean isEntry(Live<Cell> cell) {
    return cell.write().key() instanceof ByteValue;
  }

  static Entry entryIn(Live<Cell> cell) {
    return new Entry(
        Objects.requireNonNull(LogKey.decode(cell.write().key())).id(),
        cell.write().value());
  }

  /** Returns the entry that has a dot, or null. */
  public @Nullable Entry entryOf(Dot dot) {
    Live<Cell> cell = store().dots().get(dot);
    return cell != null && isEntry(cell) ? entryIn(cell) : null;
  }

  /** Only the counter of appends has runs. */
  @Override
  void visitRuns(Predicate<ReplicaId> writers, Predicate<Slot> visitor) {
    Slot slot = store().slot(ADDED);
    if (slot != null) {
      var unused = visitor.test(slot);
    }
  }

  /** Returns the number of entries among some dots. It reads the keys of the groups, but no entry. */
  int countEntries(CausalContext dots) {
    TableIndex<Cell> keys = store().indexed().byKey();
    if (size() == 0) {
      return 0;
    }
    long others = ranksBesideEntries()
        .mapToLong(rank -> keys.dots(rank).stream().filter(dots::contains).count())
        .sum();
    return store().count(dots) - (int) others;
  }

  /** Returns the cells of the counter of appends. */
  List<Live<Cell>> appendCounts() {
    Slot slot = store().slot(ADDED);
    return slot == null ? List.of() : slot.cells();
  }

  /** Returns the replicas that have last marked a removal of entries. Their marks replace those of earlier removals. */
  List<ReplicaId> markers() {
    Slot slot = store().slot(MARKS);
    return slot == null
        ? List.of()
        : slot.cells().stream().map(cell -> cell.dot().replica()).toList();
  }

  /** Returns true if a replica's first writes may have been removals of entries by id, or the use of another replica's group. */
  boolean mayHaveConsumed(ReplicaId replica) {
    return !maxDeletedId().equals(LogId.MIN)
        || index().sections(Section.GROUP, Section.GROUP).stream()
            .anyMatch(row -> !row.slot().first().dot().replica().equals(replica));
  }

  /** Removes all entries with these ids. */
  public Mutation<AppendLog> remove(ReplicaId replica, Set<LogId> ids) {
    CellEdit<AppendLog> edit = edit(replica);
    LogId highest = LogId.MIN;
    for (LogId id : ids) {
      for (Row row : rows(id, id)) {
        edit.remove(row.slot().name());
        highest = LogId.max(highest, id);
      }
    }
    if (!highest.equals(LogId.MIN)) {
      writeMarks(edit, lastId(), LogId.max(highest, maxDeletedId()));
    }
    return edit.finish();
  }

  /**
   * Replaces {@link #lastId}, {@link #entriesAdded} and {@link #maxDeletedId}, and creates the log if necessary. The first two never fall below the
   * values that the entries imply.
   *
   * @param clock the node's hybrid logical clock; at least 0
   * @throws IllegalArgumentException if the count is negative
   */
  public Mutation<AppendLog> setCounters(
      ReplicaId replica, long clock, LogId lastId, long entriesAdded, LogId maxDeletedId) {
    if (entriesAdded < 0) {
      throw new IllegalArgumentException(
          "the number of added entries must be at least 0, not " + entriesAdded);
    }
    CellEdit<AppendLog> edit = edit(replica);
    if (entriesAdded != entriesAdded()) {
      edit.assign(ADDED, clock, Value.of(entriesAdded));
    }
    return writeMarks(edit, lastId, maxDeletedId).finish();
  }

  private static CellEdit<AppendLog> writeMarks(
      CellEdit<AppendLog> edit, LogId last, LogId deleted) {
    ByteBuffer marks = deleted.writeTo(last.writeTo(ByteBuffer.allocate(MARKS_BYTES)));
    return edit.assign(MARKS, 0, Value.of(marks.array()));
  }

  /** Makes sure that the log exists after an edit that removes a group. */
  CellEdit<AppendLog> keepAlive(CellEdit<AppendLog> edit) {
    return store().get(ADDED) == null && store().get(MARKS) == null
        ? writeMarks(edit, lastId(), LogId.MIN)
        : edit;
  }

  /** Returns the consumer groups in the order of their names. */
  public List<LogGroup> groups() {
    return LogIndex.view(
        index().sections(Section.GROUP, Section.GROUP),
        row -> new LogGroup(this, row.key().group()));
  }

  /** Returns true if one of some replicas has written the last request of a consumer. This also works on a delta. */
  public boolean hasConsumerOn(Predicate<ReplicaId> replicas) {
    for (Row row : index().sections(Section.CONSUMER, Section.CONSUMER)) {
      for (Live<Cell> cell : row.slot().cells()) {
        if (replicas.test(cell.dot().replica())) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns a consumer group, or null if there is none of that name. */
  public @Nullable LogGroup group(String name) {
    return store().slot(LogKey.of(Section.GROUP, name).encode()) == null
        ? null
        : new LogGroup(this, name);
  }

  /**
   * Creates a consumer group, and the log if necessary. Groups of one name that are created concurrently become one. See {@link LogGroup#moveTo} for
   * the parameters.
   *
   * @throws IllegalArgumentException if the group exists
   */
  public Mutation<AppendLog> createGroup(
      ReplicaId replica, String name, @Nullable LogId after, long entriesRead) {
    if (group(name) != null) {
      throw new IllegalArgumentException("the group " + name + " exists");
    }
    return new LogGroup(this, name).create(replica, after, entriesRead);
  }

  @Override
  boolean accepts(Cell cell) {
    if (cell.key().equals(ADDED)) {
      return cell.value() instanceof Value.Whole count && count.value() >= 0;
    }
    if (cell.kind() != Cell.Kind.ASSIGNMENT) {
      return false;
    }
    if (cell.key().equals(MARKS)) {
      return cell.value() instanceof ByteValue marks && marks.bytes().length == MARKS_BYTES;
    }
    LogKey key = LogKey.decode(cell.key());
    return key != null
        && (key.section() == Section.ENTRY || LogGroup.accepts(key.section(), cell.value()));
  }

  @Override
  public CrdtType type() {
    return CrdtType.LOG;
  }

  @Override
  AppendLog self() {
    return this;
  }

  @Override
  AppendLog create(Cells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new AppendLog(store, context, deadlines, times);
  }
}
