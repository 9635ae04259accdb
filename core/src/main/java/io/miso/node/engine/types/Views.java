package io.miso.node.engine.types;

import io.miso.crdt.CountingMap;
import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.Field;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.ORMap;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.TimedChange;
import io.miso.crdt.Value;
import io.miso.node.operation.TypeViews;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads cell-based states through their {@link TypeViews views}. No method converts more than one value. */
public final class Views {

  /** The writers of the states that this class builds. Those states are never stored or sent. */
  private static final ReplicaId FIRST = new ReplicaId(0, 0, 1);

  private static final ReplicaId SECOND = new ReplicaId(0, 0, 2);

  private static final Pattern INTEGER = Pattern.compile("0|-?[1-9][0-9]{0,18}");

  private Views() {}

  /**
   * Returns the state that a reader of a type gets, or null if that reader cannot read it. {@link ViewReads} answers questions as the listed view, so
   * only the counter view needs another state.
   */
  public static @Nullable Crdt<?> as(CrdtType type, Crdt<?> state) {
    if (type == CrdtType.PNCOUNTER && state instanceof CountingRegister register) {
      return counter(register.value(), state.endMs());
    }
    return TypeViews.reaches(type, state.type()) ? state : null;
  }

  /** Returns true if the state is a map, or has the view of one. */
  public static boolean isMap(Crdt<?> state) {
    return TypeViews.listed(state.type()) == CrdtType.OR_MAP;
  }

  /** Returns the value in a field of a {@linkplain #isMap map}, or null if the key has a value that the field's type cannot show. */
  public static @Nullable Crdt<?> field(Crdt<?> map, Field field) {
    if (map instanceof ORMap real) {
      return real.get(field);
    }
    Value value = get(map, field.key());
    if (value == null) {
      return field.type().empty();
    }
    return switch (field.type()) {
      case LWW_REGISTER -> LWWRegister.empty().assign(FIRST, 0, value).state();
      case PNCOUNTER -> counter(value, Deadlines.NEVER);
      default -> null;
    };
  }

  /** Returns the value of a key in a CountingMap, or the score of a member in a SortedSet; null if it is absent. */
  public static @Nullable Value get(Crdt<?> map, Value key) {
    if (map instanceof ScoredSet set) {
      Double score = set.score(key);
      return score == null ? null : Value.of(score.doubleValue());
    }
    return ((CountingMap) map).get(key);
  }

  /** Returns the number that Redis's {@code INCR} would see, or null if it is not a 64-bit integer. An absent value counts as 0. */
  static @Nullable Long integer(@Nullable Value value) {
    if (value instanceof Value.Text text && INTEGER.matcher(text.value()).matches()) {
      try {
        return Long.valueOf(text.value());
      } catch (NumberFormatException beyond64Bits) {
        return null;
      }
    }
    if (value instanceof Value.Whole whole) {
      return whole.value();
    }
    return value == null ? Long.valueOf(0) : null;
  }

  private static @Nullable Crdt<?> counter(@Nullable Value value, long expiryMs) {
    Long number = integer(value);
    if (value == null || number == null) {
      return value == null ? PNCounter.empty() : null;
    }
    TimedChange<PNCounter> change = TimedChange.of(PNCounter.empty(), TimedChange.Context.at(0));
    // Amounts must be positive, and a counter at 0 must have content too.
    if (number >= 0) {
      change.write(change.visible().add(FIRST, Math.max(1, number)), FIRST);
    } else if (number < -1) {
      change.write(change.visible().subtract(FIRST, -(number + 1)), FIRST);
    }
    if (number <= 0) {
      change.write(change.visible().subtract(SECOND, 1), SECOND);
    }
    if (expiryMs != Deadlines.NEVER) {
      change.expireAt(SECOND, expiryMs);
    }
    return change.visible();
  }
}
