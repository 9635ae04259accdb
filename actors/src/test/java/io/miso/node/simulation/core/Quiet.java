package io.miso.node.simulation.core;

import io.miso.crdt.Crdt;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** What has to hold some time after all was put right. */
final class Quiet {
  private final World world;
  private final List<CrdtKey> keys;

  Quiet(World world, List<CrdtKey> keys) {
    this.world = world;
    this.keys = keys;
  }

  /** What does not hold yet; empty where all does. */
  Optional<String> missing() {
    List<NodeLife> lives = lives();
    for (CrdtKey key : keys) {
      List<NodeLife> lagging = lagging(lives, key);
      if (!lagging.isEmpty()) {
        return Optional.of(lagging + " lack some of " + key);
      }
    }
    for (String function : Workload.FUNCTIONS) {
      Optional<String> wrong = wrongTargets(lives, function);
      if (wrong.isPresent()) {
        return wrong;
      }
    }
    for (NodeLife life : lives) {
      Optional<String> left = life.peers().leftOver();
      if (left.isPresent()) {
        return left.map(what -> life + " for " + what);
      }
    }
    return Optional.empty();
  }

  /**
   * What deletions left and is still there, though everybody can be reached; empty where nothing is. A holder that lost its disk is waited for as long as nobody
   * lives who had met it before another node took its place.
   *
   * @param dueMs how long it may stay; where a clock was set, the end of what expires may have come just now
   */
  Optional<String> left(long dueMs) {
    List<NodeLife> lives = lives();
    for (NodeLife life : lives) {
      for (String function : life.table().functions()) {
        if (!ids(lives).containsAll(life.view().holdingPeers(function))) {
          continue;
        }
        for (CrdtHandle copy : life.table().ofFunction(function)) {
          if (copy.isTombstone()
              && !copy.published().state().at(life.timeMs() - dueMs).isLive()) {
            return Optional.of(life + " keeps the tombstone of " + copy.key());
          }
        }
      }
    }
    return Optional.empty();
  }

  /** Fails if a tombstone is {@linkplain #left left}. */
  void checkCollected(long dueMs) {
    left(dueMs).ifPresent(what -> {
      throw Violation.of("{} long after all was put right", what);
    });
  }

  /** Returns the largest difference between the clocks of two nodes. */
  long clockSpreadMs() {
    LongSummaryStatistics times = lives().stream().mapToLong(NodeLife::timeMs).summaryStatistics();
    return times.getMax() - times.getMin();
  }

  /** Fails where something does not hold now. */
  void check() {
    missing().ifPresent(what -> {
      throw Violation.of("{} long after all was put right", what);
    });
    for (CrdtKey key : keys) {
      checkValue(key);
    }
  }

  private List<NodeLife> lives() {
    return world.places().stream().map(Place::life).filter(Objects::nonNull).toList();
  }

  /** Nodes that want the function and do not have all that there is. Of what was deleted some may have dropped the rest. */
  private List<NodeLife> lagging(List<NodeLife> lives, CrdtKey key) {
    Crdt<?> union = comparable(key, world.union(key));
    return wanting(lives, key.object().function()).stream()
        .filter(life -> {
          Crdt<?> state = comparable(key, Workload.state(life, key));
          return state.digest() != union.digest() && (state.isLive() || union.isLive());
        })
        .toList();
  }

  /** If a name is used again after only some nodes have collected its tombstone, only an audit makes the tombstones equal. */
  private Crdt<?> comparable(CrdtKey key, Crdt<?> state) {
    Crdt<?> collected = world.collected().get(key);
    return collected == null ? state : Crdt.join(state, collected);
  }

  private static List<NodeLife> wanting(List<NodeLife> lives, String function) {
    return lives.stream().filter(life -> life.wants(function)).toList();
  }

  /** All know who runs and keeps the function, and as many keep it as have to. */
  private Optional<String> wrongTargets(List<NodeLife> lives, String function) {
    List<NodeLife> wanting = wanting(lives, function);
    long running = lives.stream().filter(life -> life.view().runsHere(function)).count();
    long due = Math.max(running, Math.min(world.settings().functions().minCopies(), lives.size()));
    if (wanting.size() != due) {
      return Optional.of(function + " is run or kept by " + wanting + ", not by " + due);
    }
    Set<NodeId> there = ids(lives);
    for (NodeLife life : lives) {
      Set<NodeId> expected = ids(wanting);
      expected.remove(life.identity().id());
      Set<NodeId> targets = new HashSet<>(life.view().interestedPeers(function));
      targets.retainAll(there);
      if (!targets.equals(expected)) {
        return Optional.of(life + " sends " + function + " to " + targets + ", not " + expected);
      }
    }
    return Optional.empty();
  }

  private static Set<NodeId> ids(List<NodeLife> lives) {
    Set<NodeId> ids = new HashSet<>();
    lives.forEach(life -> ids.add(life.identity().id()));
    return ids;
  }

  private void checkValue(CrdtKey key) {
    List<NodeLife> wanting = new ArrayList<>(wanting(lives(), key.object().function()));
    if (wanting.isEmpty()) {
      return;
    }
    Crdt<?> state = Workload.state(wanting.get(0), key);
    for (NodeLife life : wanting) {
      Violation.unless(
          !state.isLive()
              || comparable(key, Workload.state(life, key)).equals(comparable(key, state)),
          "{} has another {} of equal digest",
          life,
          key);
    }
    if (world.ledger().check(key, state)) {
      world.report().valuesChecked++;
    }
  }
}
