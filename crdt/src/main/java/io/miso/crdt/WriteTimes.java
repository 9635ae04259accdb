package io.miso.crdt;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The time of each replica's last write, as Unix time in milliseconds by that replica's clock. Immutable, and joined by maximum.
 *
 * <p>Every state and delta that contains a write also contains its time. The times therefore follow from the content, and are not part of a state's equality or
 * digest. Writes of release 0.2 and earlier have no time.
 */
public final class WriteTimes {
  /** The time of a write that was recorded without one. */
  public static final long UNKNOWN = 0;

  static final WriteTimes NONE = new WriteTimes(new ReplicaId[0], new long[0]);

  // Most states have one writer, so one entry is stored without arrays.
  private final @Nullable ReplicaId onlyReplica;
  private final long onlyTimeMs;
  private final ReplicaId[] replicas; // ascending; empty if there is one entry
  private final long[] times;

  private WriteTimes(ReplicaId replica, long timeMs) {
    this.onlyReplica = replica;
    this.onlyTimeMs = timeMs;
    this.replicas = NONE.replicas;
    this.times = NONE.times;
  }

  private WriteTimes(ReplicaId[] replicas, long[] times) {
    this.onlyReplica = null;
    this.onlyTimeMs = UNKNOWN;
    this.replicas = replicas;
    this.times = times;
  }

  /** Returns the first entries of the arrays, which the caller must not use again. */
  private static WriteTimes of(ReplicaId[] replicas, long[] times, int count) {
    return switch (count) {
      case 0 -> NONE;
      case 1 -> new WriteTimes(replicas[0], times[0]);
      default ->
        count == replicas.length
            ? new WriteTimes(replicas, times)
            : new WriteTimes(Arrays.copyOf(replicas, count), Arrays.copyOf(times, count));
    };
  }

  /** Returns the time of one replica. Ignores a time that is not positive. */
  public static WriteTimes of(ReplicaId replica, long timeMs) {
    return NONE.with(replica, timeMs);
  }

  /**
   * Rebuilds the times from {@link #replica} and {@link #timeMs}.
   *
   * @throws IllegalArgumentException if the replicas are not ascending, or a time is not positive
   */
  public static WriteTimes ofAscending(List<ReplicaId> replicas, long[] times) {
    for (int i = 0; i < replicas.size(); i++) {
      if (times[i] <= UNKNOWN || (i > 0 && replicas.get(i - 1).compareTo(replicas.get(i)) >= 0)) {
        throw new IllegalArgumentException("the write time of " + replicas.get(i) + " is invalid");
      }
    }
    return replicas.size() == 1
        ? new WriteTimes(replicas.get(0), times[0])
        : of(
            replicas.toArray(new ReplicaId[replicas.size()]),
            Arrays.copyOf(times, replicas.size()),
            replicas.size());
  }

  /** Rebuilds the times from {@link #toMap()}. Ignores times that are not positive. */
  public static WriteTimes of(Map<ReplicaId, Long> times) {
    if (times.size() == 1) {
      Map.Entry<ReplicaId, Long> only = times.entrySet().iterator().next();
      return of(only.getKey(), only.getValue());
    }
    SortedMap<ReplicaId, Long> known = new TreeMap<>(times);
    known.values().removeIf(timeMs -> timeMs <= UNKNOWN);
    return of(
        known.keySet().toArray(new ReplicaId[0]),
        known.values().stream().mapToLong(Long::longValue).toArray(),
        known.size());
  }

  /**
   * Returns the write times inside a value of {@link ORMap#entries()}: one per live dot or, for a counter, one per replica, in ascending order. A nested map has
   * none, because its values have their own.
   */
  public static long[] ofMapValue(Crdt<?> value) {
    return ((CausalCrdt<?, ?>) value).store().entryTimes();
  }

  /**
   * Restores the times of {@link #ofMapValue}.
   *
   * @throws IllegalArgumentException if the number of times does not match the value
   */
  public static Crdt<?> intoMapValue(Crdt<?> value, long[] times) {
    if (times.length != ofMapValue(value).length) {
      throw new IllegalArgumentException("a map value has the wrong number of write times");
    }
    return withEntryTimes((CausalCrdt<?, ?>) value, times);
  }

  private static <S extends CausalCrdt<S, T>, T extends Store<T>> Crdt<?> withEntryTimes(
      CausalCrdt<S, T> value, long[] times) {
    return value.create(value.store().withEntryTimes(times), value.context());
  }

  /** Returns the number of replicas with a known time. */
  public int size() {
    return onlyReplica == null ? replicas.length : 1;
  }

  /** Returns one of the {@link #size} replicas, which are in ascending order. */
  public ReplicaId replica(int index) {
    return onlyReplica == null ? replicas[index] : onlyReplica;
  }

  /** Returns the time of the {@link #replica} with an index. */
  public long timeMs(int index) {
    return onlyReplica == null ? times[index] : onlyTimeMs;
  }

  /** Returns the time of a replica's last write, or {@link #UNKNOWN}. */
  public long get(ReplicaId replica) {
    if (onlyReplica != null) {
      return onlyReplica.equals(replica) ? onlyTimeMs : UNKNOWN;
    }
    int index = Arrays.binarySearch(replicas, replica);
    return index < 0 ? UNKNOWN : times[index];
  }

  /** Returns true if some replica's last write precedes a time. */
  public boolean anyBefore(long timeMs) {
    for (int index = 0; index < size(); index++) {
      if (timeMs(index) < timeMs) {
        return true;
      }
    }
    return false;
  }

  public boolean isEmpty() {
    return size() == 0;
  }

  /** Returns null unless exactly one replica has a time. */
  public @Nullable ReplicaId onlyReplica() {
    return onlyReplica;
  }

  /** Returns true if the replica has a time, and no other replica has one. */
  boolean hasOnly(@Nullable ReplicaId replica) {
    return onlyReplica != null && onlyReplica.equals(replica);
  }

  /** Returns the known times, sorted by replica. */
  public SortedMap<ReplicaId, Long> toMap() {
    SortedMap<ReplicaId, Long> map = new TreeMap<>();
    for (int i = 0; i < size(); i++) {
      map.put(replica(i), timeMs(i));
    }
    return Collections.unmodifiableSortedMap(map);
  }

  /** Records a write. Returns this instance if the replica already has a time that is at least as late. */
  WriteTimes with(ReplicaId replica, long timeMs) {
    if (timeMs <= get(replica)) {
      return this;
    }
    WriteTimes written = new WriteTimes(replica, timeMs);
    return isEmpty() || hasOnly(replica) ? written : merge(written);
  }

  /** Returns one of the two instances if it contains the other. */
  WriteTimes join(WriteTimes other) {
    if (contains(other)) {
      return this;
    }
    return other.contains(this) ? other : merge(other);
  }

  private boolean contains(WriteTimes other) {
    if (other.onlyReplica != null) {
      return get(other.onlyReplica) >= other.onlyTimeMs;
    }
    for (int i = 0; i < other.replicas.length; i++) {
      if (get(other.replicas[i]) < other.times[i]) {
        return false;
      }
    }
    return true;
  }

  private WriteTimes merge(WriteTimes other) {
    int known = other.onlyReplica == null ? -1 : Arrays.binarySearch(replicas, other.onlyReplica);
    if (known >= 0) {
      long[] later = times.clone();
      later[known] = Math.max(later[known], other.onlyTimeMs);
      return new WriteTimes(replicas, later);
    }
    ReplicaId[] allReplicas = new ReplicaId[size() + other.size()];
    long[] allTimes = new long[allReplicas.length];
    int count = 0;
    for (int mine = 0, theirs = 0; mine < size() || theirs < other.size(); count++) {
      int order = mine == size()
          ? 1
          : theirs == other.size() ? -1 : replica(mine).compareTo(other.replica(theirs));
      allReplicas[count] = order <= 0 ? replica(mine) : other.replica(theirs);
      allTimes[count] = Math.max(
          order <= 0 ? timeMs(mine++) : UNKNOWN, order >= 0 ? other.timeMs(theirs++) : UNKNOWN);
    }
    return of(allReplicas, allTimes, count);
  }

  /** Returns the times of the replicas that pass the test. */
  WriteTimes filter(Predicate<ReplicaId> test) {
    if (onlyReplica != null) {
      return test.test(onlyReplica) ? this : NONE;
    }
    ReplicaId[] keptReplicas = new ReplicaId[size()];
    long[] keptTimes = new long[size()];
    int count = 0;
    for (int i = 0; i < size(); i++) {
      if (test.test(replica(i))) {
        keptReplicas[count] = replica(i);
        keptTimes[count++] = timeMs(i);
      }
    }
    return count == size() ? this : of(keptReplicas, keptTimes, count);
  }

  @Override
  public String toString() {
    return toMap().toString();
  }
}
