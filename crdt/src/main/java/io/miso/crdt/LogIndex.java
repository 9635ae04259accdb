package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.LogKey.Section;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The slots of an {@link AppendLog} in the order of their {@link LogKey}s, which is the canonical order of their stored keys. The pending entries by
 * consumer are in the secondary index. Each query takes O(log n) time, and returns a view.
 */
record LogIndex(LiveTable<Cell> table) {
  /** A row of an index, which is decoded on access. */
  record Row(TableIndex<Cell> index, int rank) {
    LogKey key() {
      return requireNonNull(LogKey.decode(index.key(rank)));
    }

    Slot slot() {
      return Slot.of(index.lives(rank));
    }
  }

  /** Sorts after any string or bytes in a key. */
  private static final Value HIGHEST = Value.array(List.of());

  /** By number, the lowest sort key of each section. */
  private static final List<byte[]> SECTION_STARTS = Stream.of(Section.values())
      .map(section -> SortKeys.of(
          section == Section.ENTRY
              ? Value.of(new byte[0])
              : Value.array(List.of(Value.of(section.number)))))
      .toList();

  /** Returns the sort key of a pending entry under its consumer, and null for any other slot. */
  static byte @Nullable [] ownerKey(Slot slot) {
    LogKey key = slot.name() instanceof ArrayValue ? LogKey.decode(slot.name()) : null;
    return key == null || key.section() != Section.PENDING
        ? null
        : SortKeys.of(LogKey.owned(key.group(), LogGroup.Pending.of(slot).consumer(), key.id())
            .encode());
  }

  /** Returns the rows between two keys of one section, inclusive. */
  List<Row> between(LogKey first, LogKey last) {
    boolean ofEntries = first.section() == Section.ENTRY;
    byte[] lowest = SortKeys.of(ofEntries ? LogKey.encodeEntry(first.id(), 0) : first.encode());
    byte[] highest = SortKeys.of(ofEntries ? LogKey.encodeEntry(last.id(), -1) : last.encode());
    return range(first.section(), lowest, Arrays.copyOf(highest, highest.length + 1));
  }

  /** Returns the rows of the stored sections from one to another, inclusive. */
  List<Row> sections(Section first, Section last) {
    return range(first, SECTION_STARTS.get(first.number), SECTION_STARTS.get(last.number + 1));
  }

  List<Row> ofGroup(Section section, String group) {
    Value number = Value.of(section.number);
    Value name = Value.of(group);
    return range(
        section,
        SortKeys.of(Value.array(List.of(number, name))),
        SortKeys.of(Value.array(List.of(number, name, HIGHEST))));
  }

  private List<Row> range(Section section, byte[] from, byte[] until) {
    TableIndex<Cell> index = section == Section.OWNED ? table.secondary() : table.byKey();
    int start = index.rank(from);
    return new LazyList<>(
        start == index.size() ? 0 : Math.max(0, index.rank(until) - start),
        i -> new Row(index, start + i));
  }

  /** Returns a view that converts each row on access. */
  static <T> List<T> view(List<Row> rows, Function<Row, T> convert) {
    return new LazyList<>(rows.size(), i -> convert.apply(rows.get(i)));
  }

  /** Removes adjacent rows. */
  static void remove(List<Row> rows, CellEdit<AppendLog> edit) {
    if (!rows.isEmpty()) {
      Row first = rows.get(0);
      edit.removeAssigned(first.index, first.rank, first.rank + rows.size());
    }
  }
}
