package io.miso.node.engine.eviction;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.object.CrdtCore;
import io.miso.node.engine.object.EngineScope;
import io.miso.node.engine.object.Eviction;
import io.miso.node.engine.object.LifeCycle;
import io.miso.node.engine.object.LoadGroup.Purpose;
import io.miso.node.engine.object.ObjectCore;
import io.miso.node.engine.object.Replica;
import io.miso.node.engine.object.Shard;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.engine.tombstone.Handover;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.identity.NodeId;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Visits all replicas of a shard, a slice per message so that operations continue. It drops or evicts
 * tombstones, evicts or packs idle replicas, and hands over those of functions that left this node.
 */
public final class Sweeper implements Eviction {
  /** The replicas and objects visited per message, which takes about as long as a batch of operations. */
  private static final int SLICE = 200;

  /** Evicting or packing a replica counts as this many visits. */
  private static final int SHRINK_COST = 20;

  /** Per pass and function, this many evicted replicas are loaded to be handed over. */
  private static final int MAX_HANDED_OVER = 1_000;

  /** A state with more heap is slow to load, and a paged one would lose its cache. Memory pressure evicts them only if they are idle, or other loads are waiting. */
  private static final long MAX_QUICKLY_LOADED = 12 << 20;

  private final Shard shard;
  private final EngineScope scope;
  private final Evictor evictor;
  /** The functions that have state here, but are no longer wanted. */
  private final Map<String, Handover> handovers = new HashMap<>();

  private Iterator<Shard.Function> functions = Collections.emptyIterator();
  private Iterator<ObjectCore> objects = Collections.emptyIterator();
  private Iterator<CrdtHandle> names = Collections.emptyIterator();
  private Iterator<CrdtHandle> collectable = Collections.emptyIterator();
  private boolean walksNames;
  private @Nullable ObjectCore object;
  private String functionName = "";
  private Holders holders = new Holders(true, List.of(), List.of());

  /** For each function, the replicas that the latest pass kept in memory to hand them over. */
  private final Map<String, Integer> offered = new HashMap<>();

  private int visitsLeft;

  /** True if this pass leaves idle replicas alone, and so need not walk all names. */
  private boolean skipsIdle;

  private long lastFullPassMs;
  private boolean running;
  private boolean startRequested;

  /** True while the pass waits for checkpoints. */
  private boolean paused;

  public Sweeper(Shard shard) {
    this.evictor = new Evictor(shard, this);
    this.shard = shard;
    this.scope = shard.scope;
    this.lastFullPassMs = shard.clock.steadyMillis();
  }

  /** Starts a pass after the current message, unless one is running. */
  void startSoon() {
    if (!running && !startRequested) {
      startRequested = true;
      shard.actor.tell(() -> {
        startRequested = false;
        start();
      });
    }
  }

  /** Continues a pass that waits for checkpoints. */
  void resume() {
    if (paused) {
      paused = false;
      nextSlice();
    }
  }

  @Override
  public void entered() {
    evictor.entered();
  }

  @Override
  public boolean isBehind() {
    return evictor.isBehind();
  }

  @Override
  public void start() {
    scope.tombstones().noteNumber(scope.table().numbers().cut());
    if (running) {
      return;
    }
    running = true;
    long nowMs = shard.clock.steadyMillis();
    skipsIdle = nowMs - lastFullPassMs < (idleAfterMs() - shortestIdleAfterMs()) / 2;
    if (!skipsIdle) {
      lastFullPassMs = nowMs;
    }
    Set<String> all = scope.table().functions();

    for (String function : all) {
      Holders now = scope.replication().holders(function);
      if (now.wantedHere()) {
        handovers.remove(function);
      } else {
        askPeers(function, now.wanting(), nowMs);
      }
      if (isOffered(now)
          && offered.getOrDefault(function, 0) < MAX_HANDED_OVER
          && scope.heap().admitsLoads()) {
        loadSome(function);
      }
    }
    handovers.keySet().retainAll(all);
    offered.clear();
    functions = shard.functions().iterator();
    slice();
  }

  /** Returns true if the function left this node, and peers want its replicas. They are offered from memory. */
  private static boolean isOffered(Holders holders) {
    return !holders.wantedHere() && !holders.wanting().isEmpty();
  }

  private void askPeers(String function, Collection<NodeId> peers, long nowMs) {
    Handover handover = handovers.computeIfAbsent(
        function,
        same -> new Handover(
            nowMs + scope.settings().functions().dropAfter().toMillis(),
            scope.settings().peers().heartbeatInterval()));
    for (NodeId peer : peers) {
      if (handover.isDue(nowMs)) {
        scope
            .replication()
            .confirm(
                peer,
                function,
                number -> shard.tell(() -> {
                  handover.confirmed(peer, number, nowMs);
                  shard.walk(
                      function,
                      each -> handover.isFresh(peer, shard.clock.steadyMillis()),
                      slice -> handOver(function, slice),
                      () -> {});
                }));
      }
    }
  }

  private void loadSome(String function) {
    shard.offload(
        shard.workers.scanner(),
        () -> scope.table().scans().someEvicted(function, shard::owns, MAX_HANDED_OVER),
        some -> some.forEach((key, evicted) ->
            shard.open(key).whenLoaded(evicted, Purpose.BACKGROUND, (loaded, rest) -> {})));
  }

  private void slice() {
    for (visitsLeft = SLICE; visitsLeft > 0; visitsLeft--) {
      ObjectCore current = object;
      if (evictor.isSaturated()) {
        paused = true;
        return;
      } else if (collectable.hasNext()) {
        visitCollectable((Replica) collectable.next());
      } else if (current != null && names.hasNext()) {
        visitName((Replica) names.next());
        current.release();
      } else if (objects.hasNext()) {
        object = objects.next();
        object.forgetObjectFetch();
        names = walksNames ? object.replicas.onePerName() : Collections.emptyIterator();
      } else if (functions.hasNext()) {
        Shard.Function function = functions.next();
        functionName = function.name;
        holders = scope.replication().holders(functionName);
        objects = function.objects();
        collectable = function.collectable.iterator();
        walksNames = !skipsIdle || isOffered(holders);

      } else {
        forgetPosition();
        end();
        return;
      }
    }
    nextSlice();
  }

  /** An exhausted iterator still refers to its replicas, whose pages would stay on disk after a deletion. */
  private void forgetPosition() {
    object = null;
    functions = Collections.emptyIterator();
    objects = Collections.emptyIterator();
    names = Collections.emptyIterator();
    collectable = Collections.emptyIterator();
  }

  /** Ends the pass once its last evictions are done. */
  private void end() {
    evictor.flush();
    paused = !evictor.isIdle();
    if (!paused) {
      running = false;
      evictor.sweepEnded();
    }
  }

  private void nextSlice() {
    // The holders may change before the next slice, and a tombstone must not be dropped without a
    // new holder's acknowledgement.
    shard.actor.tell(() -> {
      holders = scope.replication().holders(functionName);
      slice();
    });
  }

  /** The iterator may return a replica that has left memory, but that one is not passivated. */
  private void visitName(Replica any) {
    for (CrdtHandle each : any.namesakes().isEmpty() ? List.of(any) : any.namesakes()) {
      Replica replica = (Replica) each;
      if (replica.state() == LifeCycle.PASSIVATED) {
        visitPassivated(replica);
      } else if (replica.state() == LifeCycle.ABSENT) {
        replica.object().reconsider(replica);
      }
    }
  }

  private void visitCollectable(Replica replica) {
    if (replica.state() == LifeCycle.TOMBSTONE) {
      try {
        visitTombstone(replica);
      } catch (DamagedReplicaException lostPage) {
        // The replica has expired, and still has its pages. It stays until their repair.
      }
      replica.object().release();
    } else {
      replica.object().reconsider(replica);
    }
  }

  private void visitTombstone(Replica replica) {
    if (replica.isDamaged()) {
      return;
    }
    if (scope.tombstones().mayGo(replica, holders) && replica.object().mayDrop(replica)) {
      replica.object().drop(replica);
    } else if (shouldEvict(replica)) {
      visitsLeft -= SHRINK_COST;
      evictor.shrink(replica);
    } else if (replica.published().mayNeedPurge(shard.clock.millis())
        || (replica.published().expires() && !replica.namesakes().isEmpty())) {
      // A purge may have been waiting for the peers to be in sync.
      replica.updater().expire();
    }
  }

  private boolean shouldEvict(Replica tombstone) {
    return (scope.heap().isTight() || scope.tombstones().isOverdue(tombstone.tombstoneNumber()))
        && tombstone.pending() == null
        && tombstone.namesakes().isEmpty()
        && tombstone.mayLeave()
        && !tombstone.object().isPinned(tombstone);
  }

  private long idleAfterMs() {
    return scope.heap().isAmple()
        ? scope.settings().functions().idleAfterWithFreeHeap().toMillis()
        : shortestIdleAfterMs();
  }

  private long shortestIdleAfterMs() {
    return scope.settings().functions().idleAfter().toMillis();
  }

  private void visitPassivated(Replica replica) {
    if (replica.pending() != null || replica.object().isPinned(replica)) {
      return;
    }
    boolean tight = scope.heap().isTight()
        && ((replica.published().heapBytes() <= MAX_QUICKLY_LOADED
                && !replica.published().isPaged())
            || !scope.heap().admitsLoads());
    long idleMs = tight ? 0 : idleAfterMs();
    long quietMs = shard.clock.steadyMillis() - replica.quietAtMs();
    boolean unchanged = quietMs >= idleMs;
    if (quietMs >= Math.min(idleMs, shortestIdleAfterMs()) && !replica.hasUnconfirmedResults()) {
      shard.sessions.forget(replica);
    }

    if (isOffered(holders)) {
      // Bounded counters are never evicted, and may have to stay for their rights.
      offered.merge(functionName, replica.type() == CrdtType.BOUNDED_COUNTER ? 0 : 1, Integer::sum);

    } else if ((unchanged
            && replica.published().endsUse()
            && (replica.mayLeave() || replica.mayPack()))
        || (tight && replica.mayLeave())) {
      visitsLeft -= SHRINK_COST;
      evictor.shrink(replica);
    }
  }

  /** Drops the replicas of a function that left this node, if a peer has just confirmed that it has all of them. */
  private void handOver(String function, List<Replica> slice) {
    Holders now = scope.replication().holders(function);
    Handover handover = handovers.get(function);
    long nowMs = shard.clock.steadyMillis();
    if (now.wantedHere() || handover == null) {
      return;
    }
    for (Replica replica : slice) {
      if (mayHandOver(replica, now)
          && handover.isWithPeer(replica.number(), now.wanting(), nowMs)) {
        scope.replication().losesData(function);
        replica.object().drop(replica);
        replica.object().release();
      }
    }
  }

  private static boolean mayHandOver(Replica replica, Holders now) {
    if (replica.state() != LifeCycle.PASSIVATED
        || replica.pending() != null
        || !replica.isSaved()
        || replica.object().isPinned(replica)) {
      return false;
    }
    CrdtCore counter = CrdtCore.withRights(replica);
    return !replica.hasUnconfirmedResults() && (counter == null || !counter.keepsRights(now));
  }
}
