package io.miso.node.recovery.aside;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.EscrowRow;
import io.miso.crdt.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The changes that restore a BoundedCounter. Each of its epochs becomes a generation with a derived number, in which a donor that is no node grants the amount. A second change gives the donor's rights to this node, which can receive rights only once the counter exists.
 *
 * <p>Unlike an addition, both changes are idempotent. If two nodes take the rights concurrently, they do so in different epochs of that generation, and only the later epoch survives the join.
 *
 * @param grants one state per derived generation
 * @param delta the first change
 */
record RightsRestoration(List<BoundedCounter> grants, BoundedCounter delta) {
  /** The low bits of an epoch's number; see {@code BoundedCounterState} in {@code state.proto}. */
  private static final int EPOCH_BITS = 30;

  private static final long GENERATION = 1L << EPOCH_BITS;

  /** An epoch above those of {@link #giftTo}. A deletion in it also removes the rights that a disconnected node has taken. */
  private static final long AFTER_ALL_GIFTS = GENERATION / 4 * 3;

  /** Derived generations precede those of real counters, which count seconds since 1970. */
  private static final int GENERATION_BITS = 20;

  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  /**
   * Computes the first change.
   *
   * @param current the state under the value's key, including tombstones
   * @param deleted the epochs of deletions that some node applies, and that are not part of the current state
   * @throws NotRestoredException if the amount would count twice, or is too large
   */
  static RightsRestoration of(
      BoundedCounter value, BoundedCounter current, Set<Long> deleted, long nowMs) {
    List<BoundedCounter> grants = new ArrayList<>();
    BoundedCounter delta = BoundedCounter.empty();
    for (BoundedCounter epoch : value.beginnings()) {
      BoundedCounter present = generation(current, epoch.era());
      if (present.isLive() && present.era() == epoch.era()) {
        delta = delta.join(epoch); // it was not deleted
      } else if (epoch.isLive()) {
        BoundedCounter skipped = skippedGenerations(epoch, current, deleted);
        BoundedCounter grant = grant(epoch, current.join(skipped));
        grants.add(grant);
        delta = delta.join(skipped).join(grant);
      }
    }
    if (!current.isLive() || current.era() == 0) {
      // Additions go to the latest generation. In a derived one, a later epoch could replace them.
      long era =
          BoundedCounter.empty().increment(donor(value), 1, nowMs).state().era();
      long afterOriginal = ((value.era() >> EPOCH_BITS) + 1) << EPOCH_BITS;
      delta = delta.join(BoundedCounter.of(Math.max(era, afterOriginal), Map.of()));
    }
    if (value.isSpreading()) {
      delta = delta.join(current.join(delta).setSpreading(true, () -> nowMs).delta());
    }
    return new RightsRestoration(grants, delta);
  }

  /** Returns the second change, which gives a replica the rights that no node has taken yet. */
  BoundedCounter giftTo(ReplicaId receiver, BoundedCounter current) {
    BoundedCounter gifts = BoundedCounter.empty();
    for (BoundedCounter grant : grants) {
      if (generation(current, grant.era()).era() == grant.era() && grant.value() > 0) {
        long era = grant.era() + 1 + hash(receiver.hashCode(), EPOCH_BITS - 1);
        gifts = gifts.join(BoundedCounter.of(era, grant.rows())
            .transfer(grant.rows().firstKey(), receiver, grant.value())
            .orElseThrow()
            .state());
      }
    }
    return gifts;
  }

  boolean isVisibleIn(BoundedCounter state) {
    return state.isLive() && grants.stream().allMatch(grant -> has(state, grant));
  }

  /** Returns the deletion of the derived generations that are used up. It is part of the change, so that a repetition skips them too. */
  private static BoundedCounter skippedGenerations(
      BoundedCounter epoch, BoundedCounter current, Set<Long> deleted) {
    BoundedCounter known = deleted.stream()
        .map(era -> BoundedCounter.of(era, Map.of()))
        .reduce(current, BoundedCounter::join);
    BoundedCounter skipped = BoundedCounter.empty();
    for (long era = firstDerived(epoch); isDeleted(generation(known, era)); era += GENERATION) {
      skipped = skipped.join(BoundedCounter.of(era + AFTER_ALL_GIFTS, Map.of()));
    }
    return skipped;
  }

  private static long firstDerived(BoundedCounter epoch) {
    return (1 + hash(epoch.era(), GENERATION_BITS)) << EPOCH_BITS;
  }

  private static BoundedCounter grant(BoundedCounter epoch, BoundedCounter current) {
    if (epoch.exactValue().bitLength() >= Long.SIZE || epoch.value() < 0) {
      throw new NotRestoredException(
          "its amount is out of range. Add the amount yourself, and discard it");
    }
    long first = firstDerived(epoch);
    long era = first;
    while (isDeleted(generation(current, era))) {
      era += GENERATION;
    }
    long granted = Math.max(1, epoch.value()); // a row cannot be empty
    BoundedCounter grant = BoundedCounter.of(
        era,
        Map.of(donor(epoch), new EscrowRow(granted, granted - epoch.value(), new TreeMap<>())));
    if (generation(current, era).isLive()) {
      if (!has(current, grant)) {
        throw new NotRestoredException(
            "another version of this counter was restored already. Correct the amount yourself, and discard this version");
      }
    } else if (era != first && current.isLive()) {
      throw NotRestoredException.superseded();
    }
    return grant;
  }

  private static boolean has(BoundedCounter state, BoundedCounter grant) {
    EscrowRow row = generation(state, grant.era()).rows().get(grant.rows().firstKey());
    return row != null && row.granted() - row.spent() == grant.value();
  }

  /** The first writer distinguishes counters that were created in the same second. */
  private static ReplicaId donor(BoundedCounter epoch) {
    return SuccessorIds.of(epoch.replicas().first());
  }

  private static boolean isDeleted(BoundedCounter generation) {
    return !generation.isEmpty() && !generation.isLive();
  }

  /** Returns a counter's state in the generation of an epoch, or the empty state. */
  private static BoundedCounter generation(BoundedCounter counter, long era) {
    return counter.beginnings().stream()
        .filter(each -> each.era() >> EPOCH_BITS == era >> EPOCH_BITS)
        .findFirst()
        .orElse(BoundedCounter.empty());
  }

  private static long hash(long number, int bits) {
    return (number * GOLDEN_RATIO) >>> (Long.SIZE - bits);
  }
}
