package io.miso.crdt;

import io.miso.crdt.Store.Changes;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The store of a {@link BoundedCounter}: one epoch for each generation ("beginning"), in ascending
 * order. A new generation starts if no trace of a deleted counter remains, or if partitioned nodes
 * each create the counter. Epochs are joined only within a generation, so a tombstone never affects
 * a later generation. The value is the sum over all generations.
 */
final class Escrow extends Store<Escrow> {

  static final Escrow EMPTY = new Escrow(List.of());
  private static final long FRAME_WEIGHT = 4;

  /** Distinguishes the digest of an earlier generation from that of the latest. */
  private static final int EARLIER = 5;

  private final List<EscrowEra> eras;

  private Escrow(List<EscrowEra> eras) {
    this.eras = eras;
  }

  static Escrow of(EscrowEra era) {
    return era.isVoid() ? EMPTY : new Escrow(List.of(era));
  }

  List<EscrowEra> eras() {
    return eras;
  }

  /** Returns the epoch of the latest generation, or an empty epoch 0 if there is none. */
  EscrowEra latest() {
    return eras.isEmpty() ? EscrowEra.empty(0) : eras.get(eras.size() - 1);
  }

  /** Returns a store in which the given epoch replaces that of the same generation. */
  Escrow with(EscrowEra changed) {
    List<EscrowEra> all = new ArrayList<>(eras.size() + 1);
    int place = 0;
    for (EscrowEra era : eras) {
      place += era.beginning() < changed.beginning() ? 1 : 0;
      if (era.beginning() != changed.beginning()) {
        all.add(era);
      }
    }
    all.add(place, changed);
    return new Escrow(Collections.unmodifiableList(all));
  }

  /** Returns the amount that a replica may still spend, which is never negative. */
  BigInteger rights(ReplicaId replica) {
    BigInteger rights = BigInteger.ZERO;
    for (EscrowEra era : eras) {
      rights = rights.add(era.rights(replica));
    }
    return rights;
  }

  /** Returns the amount that all replicas together may still spend. */
  BigInteger value() {
    BigInteger value = BigInteger.ZERO;
    for (EscrowEra era : eras) {
      value = value.add(era.value());
    }
    return value;
  }

  @Override
  Escrow join(CausalContext mine, Escrow theirs, CausalContext theirContext, Changes changes) {
    Escrow joined = this;
    for (EscrowEra their : theirs.eras) {
      EscrowEra known = joined.of(their.beginning());
      EscrowEra both = known == null ? their : known.join(their);
      joined = both.equals(known) ? joined : joined.with(both);
    }
    return joined;
  }

  private @Nullable EscrowEra of(long beginning) {
    for (EscrowEra era : eras) {
      if (era.beginning() == beginning) {
        return era;
      }
    }
    return null;
  }

  /** Ends the epochs of all generations. An untouched counter has nothing to delete. */
  @Override
  Escrow deleted() {
    return each(EscrowEra::deleted);
  }

  private Escrow each(UnaryOperator<EscrowEra> change) {
    return new Escrow(eras.stream().map(change).toList());
  }

  @Override
  Escrow within(CausalContext part) {
    return EMPTY;
  }

  /**
   * Removes nothing: transferred rights involve both replicas, so a bounded counter does not
   * expire.
   */
  @Override
  Escrow without(Set<ReplicaId> replicas, CausalContext rest) {
    return this;
  }

  /**
   * Returns everything, because a subtraction must never be sent without the rights that cover it.
   */
  @Override
  Escrow countersBeyond(Summary peer) {
    return this;
  }

  @Override
  List<Escrow> counterParts(long partWeight) {
    return breadth() == 0 ? List.of() : List.of(this);
  }

  @Override
  boolean isLive() {
    return eras.stream().anyMatch(era -> !era.rows().isEmpty());
  }

  @Override
  DotMap<?> dots() {
    return Dots.empty();
  }

  @Override
  long countersDigest() {
    long sum = latest().digest();
    for (int i = 0; i < eras.size() - 1; i++) {
      sum += Hash.of(EARLIER, eras.get(i).digest());
    }
    return sum;
  }

  @Override
  boolean exceeds(Escrow other, ReplicaId replica) {
    return eras.stream()
        .anyMatch(era -> era.exceeds(
            Objects.requireNonNullElse(other.of(era.beginning()), EscrowEra.empty(0)), replica));
  }

  @Override
  long digestOf(ReplicaId replica) {
    return eras.stream().mapToLong(era -> era.digestOf(replica)).sum();
  }

  @Override
  long weight() {
    return FRAME_WEIGHT + eras.stream().mapToLong(EscrowEra::weight).sum();
  }

  @Override
  int breadth() {
    return eras.stream().mapToInt(EscrowEra::breadth).sum();
  }

  @Override
  public boolean equals(Object other) {
    return this == other || (other instanceof Escrow that && eras.equals(that.eras));
  }

  @Override
  public int hashCode() {
    return eras.hashCode();
  }

  @Override
  public String toString() {
    return eras.toString();
  }
}
