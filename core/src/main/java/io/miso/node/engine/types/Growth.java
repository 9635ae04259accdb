package io.miso.node.engine.types;

import io.miso.crdt.Crdt;
import io.miso.crdt.Field;
import io.miso.crdt.ORMap;
import io.miso.node.operation.Update;
import java.util.Map;

/** Which updates take memory for good: they are refused where there is none. */
public final class Growth {
  private Growth() {}

  /** Whether an update that leads from one state to another makes what is held grow. */
  public static boolean isOf(Crdt<?> before, Update update, Crdt<?> after) {
    return after.weight() > before.weight() && !removes(update) && !isBounded(before);
  }

  /** Whether a copy that exists would grow by what a peer sent of it; what it remembers of the order of changes does not count. */
  public static boolean isOf(Crdt<?> before, Crdt<?> theirs) {
    if (!theirs.isLive()
        || (before.isLive() && isBounded(before))
        || content(Crdt.join(before, theirs)) <= content(before)) {
      return false;
    }
    return !(before.isLive() && before instanceof ORMap map)
        || areOf(map, ((ORMap) theirs).entries())
        || areOf(map, ((ORMap) theirs).expiringFields());
  }

  private static boolean areOf(ORMap map, Map<Field, Crdt<?>> theirs) {
    return theirs.entrySet().stream()
        .anyMatch(field -> isOf(map.get(field.getKey()), field.getValue()));
  }

  private static long content(Crdt<?> state) {
    return state.weight() - state.context().weight();
  }

  /** What takes something away may write all the same, as in an RWSet: it draws on the reserve, or a full node could not be emptied. */
  private static boolean removes(Update update) {
    if (update instanceof Update.MapUpdate inner) {
      return removes(inner.update());
    }
    if (update instanceof Update.Lasting lasting) {
      return removes(lasting.update());
    }
    return update instanceof Update.SetRemove
        || update instanceof Update.MapRemove
        || update instanceof Update.MapClear
        || update instanceof Update.Delete
        || (update instanceof Update.FlagAssign assign && !assign.value());
  }

  /** Counters and flags that exist grow by a few bytes for each node that writes them, and no further. */
  private static boolean isBounded(Crdt<?> state) {
    return switch (state.type()) {
      case GCOUNTER, PNCOUNTER, BOUNDED_COUNTER, EW_FLAG, DW_FLAG -> !state.isEmpty();
      case GSET, OR_SET, RW_SET, MV_REGISTER, LWW_REGISTER, MAX_REGISTER, MIN_REGISTER, OR_MAP ->
        false;
    };
  }
}
