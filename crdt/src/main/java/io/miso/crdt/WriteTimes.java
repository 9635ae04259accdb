package io.miso.crdt;

import io.miso.crdt.CausalCrdt.Causal;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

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

  private final ReplicaId[] replicas; // ascending
  private final long[] times;

  private WriteTimes(ReplicaId[] replicas, long[] times) {
    this.replicas = replicas;
    this.times = times;
  }

  /** Rebuilds the times from {@link #toMap()}. Ignores times that are not positive. */
  public static WriteTimes of(Map<ReplicaId, Long> times) {
    SortedMap<ReplicaId, Long> known = new TreeMap<>(times);
    known.values().removeIf(timeMs -> timeMs <= UNKNOWN);
    return known.isEmpty()
        ? NONE
        : new WriteTimes(
            known.keySet().toArray(new ReplicaId[0]),
            known.values().stream().mapToLong(Long::longValue).toArray());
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
    return value.with(new Causal<>(value.store().withEntryTimes(times), value.context()));
  }

  /** Returns the time of a replica's last write, or {@link #UNKNOWN}. */
  public long get(ReplicaId replica) {
    int index = Arrays.binarySearch(replicas, replica);
    return index < 0 ? UNKNOWN : times[index];
  }

  public boolean isEmpty() {
    return replicas.length == 0;
  }

  /** Returns the known times, sorted by replica. */
  public SortedMap<ReplicaId, Long> toMap() {
    SortedMap<ReplicaId, Long> map = new TreeMap<>();
    for (int i = 0; i < replicas.length; i++) {
      map.put(replicas[i], times[i]);
    }
    return Collections.unmodifiableSortedMap(map);
  }

  /** Records a write. Returns this instance if the replica already has a time that is at least as late. */
  WriteTimes with(ReplicaId replica, long timeMs) {
    int index = Arrays.binarySearch(replicas, replica);
    if (timeMs <= (index < 0 ? UNKNOWN : times[index])) {
      return this;
    }
    if (index >= 0) {
      long[] later = times.clone();
      later[index] = timeMs;
      return new WriteTimes(replicas, later);
    }
    int at = -index - 1;
    ReplicaId[] moreReplicas = Arrays.copyOf(replicas, replicas.length + 1);
    long[] moreTimes = Arrays.copyOf(times, times.length + 1);
    System.arraycopy(replicas, at, moreReplicas, at + 1, replicas.length - at);
    System.arraycopy(times, at, moreTimes, at + 1, times.length - at);
    moreReplicas[at] = replica;
    moreTimes[at] = timeMs;
    return new WriteTimes(moreReplicas, moreTimes);
  }

  /** Returns one of the two instances if it contains the other. */
  WriteTimes join(WriteTimes other) {
    if (contains(other)) {
      return this;
    }
    if (other.contains(this)) {
      return other;
    }
    if (other.replicas.length == 1) {
      return with(other.replicas[0], other.times[0]);
    }
    Map<ReplicaId, Long> both = new TreeMap<>(toMap());
    other.toMap().forEach((replica, timeMs) -> both.merge(replica, timeMs, Math::max));
    return of(both);
  }

  private boolean contains(WriteTimes other) {
    for (int i = 0; i < other.replicas.length; i++) {
      if (get(other.replicas[i]) < other.times[i]) {
        return false;
      }
    }
    return true;
  }

  /** Returns the times of the replicas that pass the test. */
  WriteTimes filter(Predicate<ReplicaId> test) {
    ReplicaId[] keptReplicas = new ReplicaId[replicas.length];
    long[] keptTimes = new long[times.length];
    int count = 0;
    for (int i = 0; i < replicas.length; i++) {
      if (test.test(replicas[i])) {
        keptReplicas[count] = replicas[i];
        keptTimes[count++] = times[i];
      }
    }
    return count == replicas.length
        ? this
        : new WriteTimes(Arrays.copyOf(keptReplicas, count), Arrays.copyOf(keptTimes, count));
  }

  @Override
  public String toString() {
    return toMap().toString();
  }
}
