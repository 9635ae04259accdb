package io.miso.node.simulation.core;

import io.miso.crdt.Crdt;
import io.miso.crdt.EWFlag;
import io.miso.crdt.MVRegister;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The rule of a sync: a peer that is said to have acknowledged has what the object held when it was called. */
final class SyncCheck {
  private SyncCheck() {}

  static void begin(World world, NodeLife life, ObjectKey object) {
    Map<CrdtKey, Crdt<?>> due = new LinkedHashMap<>();
    life.table()
        .ofObject(object)
        .forEach(handle -> due.put(handle.key(), handle.published().state()));
    world.trace().note(() -> life + " syncs " + object.function());
    life.sync(object, (node, had) -> {
      world
          .trace()
          .note(() -> life + " is told that " + node + " has " + object.function() + ": " + had);
      // A peer that is restored from a backup loses what it has acknowledged on an earlier stream.
      if (had && (!world.variant().startsFromBackup() || world.healthy(life, node) != null)) {
        world.report().syncsChecked++;
        check(world.lastLife(node), due, life, node);
      }
    });
  }

  private static Object shown(Crdt<?> state) {
    if (state instanceof PNCounter counter) {
      return counter.value();
    }
    if (state instanceof ORSet set) {
      return Set.copyOf(set.elements());
    }
    if (state instanceof MVRegister register) {
      return Set.copyOf(register.values());
    }
    // A peer may have purged the expired lifetimes of a field, so only the readings must match.
    if (state instanceof ORMap map && map.expires()) {
      return map.fields().stream()
          .map(field -> List.of(field, shown(map.get(field)), map.endMs(field)))
          .toList();
    }
    return state instanceof EWFlag flag ? flag.value() : state;
  }

  private static void check(NodeLife peer, Map<CrdtKey, Crdt<?>> due, NodeLife life, NodeId node) {
    due.forEach((key, state) -> {
      if (!state.isLive() || !peer.wants(key.object().function())) {
        return; // may have been dropped since
      }
      Crdt<?> theirs = peer.hasHad(key);
      long timeMs = peer.latestTimeMs();
      // What only tells of deletions it may have dropped, as everybody knew of them.
      Violation.unless(
          shown(Crdt.join(theirs, state).at(timeMs)).equals(shown(theirs.at(timeMs))),
          "{}: sync says that {} has {}, which it has not",
          life,
          node,
          key);
    });
  }
}
