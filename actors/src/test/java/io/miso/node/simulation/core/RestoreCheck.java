package io.miso.node.simulation.core;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Done;
import io.miso.node.operation.RestoreMode;
import io.miso.node.replication.fetch.FetchTarget;
import java.util.ArrayList;
import java.util.List;

/**
 * The rule of a restore: the first operation on a copy sees all of what one holder had when it was asked for, as long as nothing keeps the
 * holders from answering.
 */
final class RestoreCheck {
  private final World world;
  private final NodeLife life;
  private final CrdtKey key;
  private final List<Crdt<?>> held;
  private final long disturbances;

  private RestoreCheck(World world, NodeLife life, CrdtKey key, List<Crdt<?>> held) {
    this.world = world;
    this.life = life;
    this.key = key;
    this.held = held;
    this.disturbances = world.disturbances();
  }

  /** Before an operation. */
  static RestoreCheck begin(World world, NodeLife life, CrdtKey key) {
    return new RestoreCheck(world, life, key, expected(world, life, key));
  }

  /** The operation was answered. */
  void answered(Outcome outcome) {
    if (held.isEmpty() || disturbances != world.disturbances() || !(outcome instanceof Done done)) {
      return;
    }
    world.report().restoresChecked++;
    Violation.unless(
        held.stream().anyMatch(state -> Crdt.join(done.state(), state).equals(done.state())),
        "{}: the first operation on {} went on without what holders have",
        life,
        key);
  }

  /**
   * What restored copies elsewhere hold, what a deletion left included, where all holders can be asked; else nothing is expected. The answer
   * of any of them is enough.
   */
  private static List<Crdt<?>> expected(World world, NodeLife life, CrdtKey key) {
    var own = life.table().get(key);
    if (!life.isFirstRoundOver()
        || life.isAsking(key.object())
        || (own != null && own.isFetched())) {
      return List.of();
    }
    if (!asksAllHolders(world, life, key)) {
      return List.of();
    }
    List<Crdt<?>> held = new ArrayList<>();
    List<Crdt<?>> unsaved = new ArrayList<>();
    for (NodeId holder : life.view().holdingPeers(key.object().function())) {
      NodeLife other = world.healthy(life, holder);
      if (other == null) {
        return List.of();
      }
      var theirs = other.table().get(key);
      if (theirs != null
          && theirs.isOfCurrentEra()
          && theirs.durable().restored()
          && !theirs.durable().state().isEmpty()) {
        held.add(theirs.durable().state());
      } else if (theirs != null && theirs.isFetched() && theirs.hasContent()) {
        unsaved.add(theirs.published().state());
      }
    }
    if (!held.isEmpty()) {
      // Such a holder answers after its commit, and may still be the first.
      held.addAll(unsaved);
    }
    // What a deletion left may be dropped there before it is asked for, or here already: then the
    // answer brings nothing.
    return held.stream().allMatch(Crdt::isLive) ? held : List.of();
  }

  /** Returns true if the node's mode requires it to ask every holder. {@link FetchChecks} checks when a node counts as caught up. */
  private static boolean asksAllHolders(World world, NodeLife life, CrdtKey key) {
    RestoreMode mode = world.settings().restore().mode();
    if (mode == RestoreMode.ALWAYS || key.type() == CrdtType.BOUNDED_COUNTER) {
      return true;
    }
    String function = key.object().function();
    boolean isNew = life.table().get(key) == null;
    boolean isBehind = false;
    boolean allNear = true;
    for (NodeId holder : life.view().holdingPeers(function)) {
      FetchTarget peer = life.peers().fetchTarget(holder);
      NodeLife other = world.healthy(life, holder);
      if (peer == null || other == null) {
        return false;
      }
      isBehind |= !peer.isCaughtUp(function);
      allNear &= peer.isNearAndResponsive()
          && world.direction(life.place(), other.place()).isQuick()
          && world.direction(other.place(), life.place()).isQuick();
    }
    // An evicted replica is loaded first, and the node may catch up meanwhile.
    return (isBehind && !life.table().isEvicted(key))
        || (mode == RestoreMode.NEAR && isNew && allNear);
  }
}
