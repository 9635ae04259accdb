package io.miso.crdt;

import io.miso.crdt.LogKey.Section;
import java.util.AbstractList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** The slots of an {@link AppendLog} in the order of their {@link LogKey}s. Each query takes O(log n) time, and returns a view. */
final class LogIndex {
  /** A slot with its decoded key. */
  record Row(LogKey key, Slot slot) {}

  private static final CellIndex.Order<Row> ORDER = new CellIndex.Order<>() {
    @Override
    public @Nullable Row element(Slot slot) {
      LogKey key = LogKey.decode(slot.name());
      return key == null ? null : new Row(key, slot);
    }

    @Override
    public @Nullable Row alias(Row row) {
      LogKey key = row.key();
      if (key.section() != Section.PENDING) {
        return null;
      }
      String consumer = LogGroup.Pending.of(row).consumer();
      return new Row(LogKey.owned(key.group(), consumer, key.id()), row.slot());
    }

    @Override
    public int compare(Row one, Row other) {
      int order = one.key().compareTo(other.key());
      return order != 0 ? order : one.slot().name().compareTo(other.slot().name());
    }
  };

  private final RankedTree<Row> rows;

  LogIndex(Cells store) {
    this.rows = store.sorted(ORDER);
  }

  /** Returns the rows between two keys, inclusive. */
  List<Row> between(LogKey first, LogKey last) {
    return matching(key -> key.compareTo(first) < 0 ? -1 : Math.max(0, key.compareTo(last)));
  }

  /** Returns the rows of the sections from one to another, inclusive. */
  List<Row> sections(Section first, Section last) {
    return matching(key ->
        key.section().compareTo(first) < 0 ? -1 : Math.max(0, key.section().compareTo(last)));
  }

  List<Row> ofGroup(Section section, String group) {
    LogKey sought = LogKey.of(section, group);
    return matching(key -> key.compareGroups(sought));
  }

  /** @param side is negative for a key before the range, and positive for one after it */
  private List<Row> matching(ToIntFunction<LogKey> side) {
    return rows.subList(
        rows.countWhile(row -> side.applyAsInt(row.key()) < 0),
        rows.countWhile(row -> side.applyAsInt(row.key()) <= 0));
  }

  /** Returns a view that converts each row on access. */
  static <T> List<T> view(List<Row> rows, Function<Row, T> convert) {
    return new AbstractList<>() {
      @Override
      public T get(int index) {
        return convert.apply(rows.get(index));
      }

      @Override
      public int size() {
        return rows.size();
      }
    };
  }
}
