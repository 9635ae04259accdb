package io.miso.crdt;

import java.util.Collections;
import org.jspecify.annotations.Nullable;

/** Determines whether the content of a state is still visible after a join, or whether other writes have won over it. */
public final class Precedence {
  private Precedence() {}

  /**
   * Returns true if no write in {@code joined} removes or hides content of {@code part}. Additions to a number hide nothing. Both states must have the same type, which is not {@link BoundedCounter}, and be {@link Crdt#at} the same time.
   */
  public static boolean shows(Crdt<?> joined, Crdt<?> part) {
    return switch (part.type()) {
      case GCOUNTER, PNCOUNTER -> joined.writers().containsAll(part.writers());
      case MV_REGISTER -> ((MVRegister) joined).values().containsAll(((MVRegister) part).values());
      case LWW_REGISTER -> ((LWWRegister) joined).value().equals(((LWWRegister) part).value());
      case MAX_REGISTER -> ((MaxRegister) joined).value().equals(((MaxRegister) part).value());
      case MIN_REGISTER -> ((MinRegister) joined).value().equals(((MinRegister) part).value());
      case EW_FLAG -> ((EWFlag) joined).value() == ((EWFlag) part).value();
      case DW_FLAG -> joined.isLive() && ((DWFlag) joined).value() == ((DWFlag) part).value();
      case GSET -> ((GSet) part).elements().stream().allMatch(((GSet) joined)::contains);
      case OR_SET -> ((ORSet) part).elements().stream().allMatch(((ORSet) joined)::contains);
      case RW_SET -> ((RWSet) part).elements().stream().allMatch(((RWSet) joined)::contains);
      case OR_MAP -> showsFields((ORMap) joined, (ORMap) part);
      case COUNTING_REGISTER, COUNTING_MAP, SORTED_SET, LIST, LOG, HYPER_LOG_LOG ->
        showsKeys((CellCrdt<?>) joined, (CellCrdt<?>) part);
      case DOCUMENT -> ((Document) joined).shows((Document) part);
      case BOUNDED_COUNTER ->
        throw new IllegalArgumentException("a BoundedCounter has no separable writes");
    };
  }

  private static boolean showsFields(ORMap joined, ORMap part) {
    return part.fields().stream().allMatch(field -> shows(joined.get(field), part.get(field)));
  }

  private static boolean showsKeys(CellCrdt<?> joined, CellCrdt<?> part) {
    boolean mergesAssignments = part instanceof AppendLog || part instanceof HyperLogLog;
    for (Value key : part.storedKeys()) {
      Slot own = visible(part, key);
      Slot all = visible(joined, key);
      if (own != null && (all == null || !(mergesAssignments || showsValue(all, own)))) {
        return false;
      }
    }
    return !Collections.disjoint(joined.writers(), part.writers());
  }

  private static @Nullable Slot visible(CellCrdt<?> state, Value key) {
    Slot slot = state.store().slot(key);
    return slot == null || !slot.isVisible() ? null : slot.shown();
  }

  private static boolean showsValue(Slot joined, Slot part) {
    Cell winner = joined.assignment();
    Cell own = part.assignment();
    if (own != null) {
      return winner != null && winner.value().equals(own.value());
    }
    return !joined.shares().isEmpty() && (winner == null || Amounts.isNumber(winner.value()));
  }
}
