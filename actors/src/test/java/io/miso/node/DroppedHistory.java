package io.miso.node;

import io.miso.crdt.CausalContext;
import io.miso.crdt.Crdt;
import io.miso.crdt.Dot;
import io.miso.crdt.EWFlag;
import io.miso.crdt.GSet;
import io.miso.crdt.MVRegister;
import io.miso.crdt.ORSet;
import io.miso.node.codec.record.PackedState;
import io.miso.node.operation.CrdtKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The dots of former tombstones. If a name is written again after only some nodes have dropped its tombstone, only the others keep those dots. */
final class DroppedHistory {
  private final Map<CrdtKey, Crdt<?>> joined = new HashMap<>();
  private final Map<CrdtKey, CausalContext> tombstones = new HashMap<>();

  /** Notes a node's state after an update. */
  void add(CrdtKey key, Crdt<?> state) {
    // The pages of a state do not outlive its node.
    Crdt<?> copy = PackedState.of(state).decode();
    for (Crdt<?> each : List.of(state, joined.merge(key, copy, Crdt::join))) {
      if (!each.isLive()) {
        tombstones.merge(key, each.context(), CausalContext::join);
      }
    }
  }

  /** Returns the part of a state that is equal on all nodes. That includes every live write, so a lost deletion shows. */
  Object without(CrdtKey key, Crdt<?> state) {
    Map<Dot, Object> live = new HashMap<>();
    if (state instanceof EWFlag flag) {
      flag.forEachLive(live::put);
    } else if (state instanceof MVRegister register) {
      register.forEachLive(live::put);
    } else if (state instanceof ORSet set) {
      set.forEachLive(live::put);
    } else if (state instanceof GSet set) {
      set.forEachLive(live::put);
    } else {
      return state;
    }
    CausalContext dropped = tombstones.getOrDefault(key, CausalContext.empty());
    return List.of(live, state.context().minus(dropped), state.deadlines());
  }
}
