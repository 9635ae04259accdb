package io.miso.node.engine.types;

import io.miso.crdt.Crdt;
import io.miso.crdt.Document;
import io.miso.crdt.Field;
import io.miso.crdt.ORMap;
import java.util.Map;

/** Decides which changes need more heap. A node with a full heap refuses them. */
public final class Growth {
  private Growth() {}

  /** Returns true if a local update with the given effect enlarged the state. */
  static boolean isOf(Crdt<?> before, Effect effect, Crdt<?> after) {
    return effect.needsHeadroom() && after.weight() > before.weight() && !cannotGrow(before);
  }

  /** Returns true if joining a peer's state would enlarge the content of a replica. The causal context does not count. */
  public static boolean isOf(Crdt<?> before, Crdt<?> theirs) {
    // The edit of a document has no root.
    if (!(theirs instanceof Document ? theirs.entryCount() > 0 : theirs.isLive())
        || (before.isLive() && cannotGrow(before))
        || content(Crdt.join(before, theirs)) <= content(before)) {
      return false;
    }
    return !(before.isLive() && before instanceof ORMap map)
        || anyFieldGrows(map, ((ORMap) theirs).entries())
        || anyFieldGrows(map, ((ORMap) theirs).expiringFields());
  }

  private static boolean anyFieldGrows(ORMap map, Map<Field, Crdt<?>> theirs) {
    return theirs.entrySet().stream()
        .anyMatch(field -> isOf(map.get(field.getKey()), field.getValue()));
  }

  private static long content(Crdt<?> state) {
    return state.weight() - state.context().weight();
  }

  private static boolean cannotGrow(Crdt<?> state) {
    return DataTypes.of(state).hasFixedSize() && !state.isEmpty();
  }
}
