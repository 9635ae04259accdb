package io.miso.node.storage.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The data that salvaging a store may have lost. Apart from this, the store has exactly what was written.
 *
 * @param ranges sorted and disjoint. A key in these ranges may be missing, even if the other changes of the same batch are intact.
 * @param outdated the parts of these ranges in which a key may also have an earlier value, or be back after its deletion. Elsewhere, a value that is
 *     present is exact.
 * @param recentWrites whether the store went back in time: an unknown number of the latest batches, although acknowledged, are missing completely.
 *     A batch that was interrupted by a crash does not count.
 */
public record Loss(List<KeyRange> ranges, List<KeyRange> outdated, boolean recentWrites) {
  public static final Loss NONE = new Loss(List.of(), false);
  public static final Loss RECENT_WRITES = new Loss(List.of(), true);

  /** Anything may be missing or outdated. */
  public static final Loss UNKNOWN = new Loss(List.of(), List.of(KeyRange.ALL), true);

  public Loss {
    ranges = merged(concat(ranges, outdated));
    outdated = merged(outdated);
  }

  /** A loss without outdated values. */
  public Loss(List<KeyRange> ranges, boolean recentWrites) {
    this(ranges, List.of(), recentWrites);
  }

  public static Loss of(KeyRange range) {
    return new Loss(List.of(range), false);
  }

  public boolean isEmpty() {
    return ranges.isEmpty() && !recentWrites;
  }

  /** Returns whether a key is in one of the ranges. Ignores {@link #recentWrites}. */
  public boolean covers(byte[] key) {
    return anyContains(ranges, key);
  }

  /** Returns whether a key is in one of the outdated ranges. Ignores {@link #recentWrites}. */
  public boolean mayBeOutdated(byte[] key) {
    return anyContains(outdated, key);
  }

  private static boolean anyContains(List<KeyRange> ranges, byte[] key) {
    for (KeyRange range : ranges) {
      if (range.contains(key)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether any key of a range is in one of the ranges. Ignores {@link #recentWrites}. */
  public boolean overlaps(KeyRange range) {
    return ranges.stream().anyMatch(range::overlaps);
  }

  public Loss plus(Loss other) {
    return new Loss(
        concat(ranges, other.ranges),
        concat(outdated, other.outdated),
        recentWrites || other.recentWrites);
  }

  private static List<KeyRange> concat(List<KeyRange> first, List<KeyRange> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private static List<KeyRange> merged(List<KeyRange> ranges) {
    List<KeyRange> sorted = new ArrayList<>(ranges);
    sorted.removeIf(KeyRange::isEmpty);
    sorted.sort(Comparator.comparing(KeyRange::from, Arrays::compareUnsigned));
    List<KeyRange> merged = new ArrayList<>();
    for (KeyRange next : sorted) {
      int last = merged.size() - 1;
      byte[] end = last < 0 ? null : merged.get(last).to();
      if (last < 0 || (end != null && Arrays.compareUnsigned(end, next.from()) < 0)) {
        merged.add(next);
      } else if (end != null && next.endsAfter(end)) {
        merged.set(last, KeyRange.of(merged.get(last).from(), next.to()));
      }
    }
    return List.copyOf(merged);
  }
}
