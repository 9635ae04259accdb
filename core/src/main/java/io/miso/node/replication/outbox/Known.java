package io.miso.node.replication.outbox;

import io.miso.node.engine.debounce.Versions;
import io.miso.node.operation.CrdtKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The versions of local replicas that one peer is known to have. It has entries only for tombstones, and
 * for replicas that were created or sent by key since anti-entropy last found them equal. Pure.
 */
public final class Known {

  /** Stands for an unknown time. */
  public static final long SOMETIME = Long.MIN_VALUE;

  /**
   * A version that the peer has.
   *
   * @param asOfMs the peer had the version at this time or later
   */
  public record Has(CrdtKey key, long version, long asOfMs) {
    private Has and(Has other) {
      return version == other.version
          ? new Has(key, version, Math.max(asOfMs, other.asOfMs))
          : version > other.version ? this : other;
    }
  }

  private final Map<CrdtKey, Has> known = new HashMap<>();
  private final Coverage coverage = new Coverage();
  private List<Has> acknowledged = new ArrayList<>();
  private Consumer<CrdtKey> forgotten = key -> {};
  private ToLongFunction<CrdtKey> compared = key -> 0;
  private long losses;
  private boolean isTracking;
  private Runnable forgetCompared = () -> {};

  /** Returns null if nothing is known. */
  @Nullable
  public Has get(CrdtKey key) {
    Has has = known.get(key);
    long equal = compared.applyAsLong(key);
    return equal > 0 && (has == null || has.version() < equal)
        ? new Has(key, equal, SOMETIME)
        : has;
  }

  /** Sets the source of the versions that anti-entropy found equal. It returns 0 if it has none. */
  public void comparedBy(ToLongFunction<CrdtKey> versions, Runnable forgetAll) {
    compared = versions;
    forgetCompared = forgetAll;
  }

  /** Drops the entry that {@link #comparedBy} now replaces. */
  public void compared(CrdtKey key, long version) {
    Has has = isTracking || known.isEmpty() ? null : known.get(key);
    if (has != null && has.version() <= version) {
      known.remove(key);
    }
  }

  /** Returns true if the peer has this version or a later one. */
  public boolean has(CrdtKey key, long version) {
    Has has = get(key);
    return has != null && has.version() >= version;
  }

  /** Returns the version that the peer has, or 0 (the empty state) if none is known. */
  long version(CrdtKey key) {
    Has has = get(key);
    return has == null ? 0 : has.version();
  }

  /** Returns the number of entries. */
  public int size() {
    return known.size();
  }

  /** Notes that the peer's replica equals this version of the local one. */
  public void same(CrdtKey key, long version) {
    if (version != Versions.EVICTED) {
      known.merge(key, new Has(key, version, SOMETIME), Has::and);
    }
  }

  /**
   * Notes that the peer acknowledged a state or delta. A delta advances the known version only if
   * the peer is known to have the preceding one, and does not refresh that version's timestamp.
   *
   * @param sentAtMs when the acknowledged data was sent
   */
  void acknowledged(CrdtKey key, Versions versions, long sentAtMs) {
    Has before = versions.from() == 0 ? new Has(key, 0, sentAtMs) : get(key);
    if (versions.isKnown() && before != null && before.version() >= versions.from()) {
      Has has = new Has(key, versions.to(), Math.min(before.asOfMs(), sentAtMs));
      known.merge(key, has, Has::and);
      acknowledged.add(has);
    }
  }

  /** Returns and clears the versions acknowledged since the last call. */
  public List<Has> takeAcknowledged() {
    List<Has> taken = acknowledged;
    acknowledged = new ArrayList<>();
    return taken;
  }

  /** Sets the listener for CRDTs whose version on the peer becomes unknown. */
  public void whenForgotten(Consumer<CrdtKey> told) {
    forgotten = told;
  }

  /** Notes that the peer may lack any part of a replica. */
  public void forget(CrdtKey key) {
    losses++;
    coverage.end(key.object().function());
    remove(key);
  }

  /** Drops a replica's entry, although the peer has lost no local change. */
  public void remove(CrdtKey key) {
    if (known.remove(key) != null || compared.applyAsLong(key) > 0) {
      forgotten.accept(key);
    }
  }

  /** Returns how often the peer may have lost or refused something. */
  long losses() {
    return losses;
  }

  public Coverage coverage() {
    return coverage;
  }

  /** While the peer catches up, every acknowledged delta advances its replica's entry, and no entry is dropped. */
  public void setTracking(boolean tracking) {
    isTracking = tracking;
  }

  boolean isTracking() {
    return isTracking;
  }

  public void forgetAll() {
    losses++;
    coverage.endIf(function -> true);
    forgetIf(key -> true);
    forgetCompared.run();
  }

  /** Drops entries. It does not affect the versions of {@link #comparedBy}. */
  public void forgetIf(Predicate<CrdtKey> matches) {
    known.keySet().stream().filter(matches).toList().forEach(this::remove);
  }
}
