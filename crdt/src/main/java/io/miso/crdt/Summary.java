package io.miso.crdt;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A summary of a replica, from which a peer computes the delta that the replica lacks. It contains
 * both the causal context and hashes of the live dots. The context alone is not enough, because
 * deltas are joined out of order: it can cover a dot whose write never arrived, or a dot that is
 * live here but was removed elsewhere.
 *
 * @param type the type of the state
 * @param digest the state's {@link Crdt#digest}
 * @param context all observed dots
 * @param live hashes of the live dots in non-overlapping runs; no dot outside them is live
 * @param counters the state's counter totals
 */
public record Summary(
    CrdtType type, long digest, CausalContext context, List<LiveRange> live, Counters counters) {

  /** Copies the runs. */
  public Summary {
    live = List.copyOf(live);
  }

  /**
   * The sum of the hashes of all live dots in a run.
   */
  public record LiveRange(DotRange range, long digest) {}

  /**
   * The sum of the hashes of all counters whose field hashes lie in a range.
   *
   * @param first the lowest hash, unsigned
   * @param last the highest hash, unsigned and inclusive
   */
  public record FieldRange(long first, long last, long digest) {}

  /**
   * The entries of a counter, or hashes of the counters in a map.
   *
   * @param fields ascending, non-overlapping ranges; there are no counters outside them
   */
  public record Counters(
      List<CounterEntry> additions, List<CounterEntry> subtractions, List<FieldRange> fields) {

    /** Creates an empty instance. */
    public Counters() {
      this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }

    /** The range that a hash is in. */
    @Nullable
    FieldRange rangeOf(long hash) {
      int low = 0;
      int high = fields.size() - 1;
      while (low <= high) {
        int middle = (low + high) >>> 1;
        FieldRange range = fields.get(middle);
        if (Long.compareUnsigned(hash, range.first()) < 0) {
          high = middle - 1;
        } else if (Long.compareUnsigned(hash, range.last()) > 0) {
          low = middle + 1;
        } else {
          return range;
        }
      }
      return null;
    }
  }
}
