package io.miso.node.engine;

import io.miso.node.engine.debounce.Debounce.Delta;
import io.miso.node.engine.debounce.ReplicationIntervals;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.replica.CrdtCopy;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.Replication;
import io.miso.node.engine.tombstone.Collected;
import io.miso.node.engine.tombstone.TombstoneRule;
import io.miso.node.engine.types.UpdateRules;
import io.miso.node.identity.Births;
import io.miso.node.identity.HybridClock;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What every object and CRDT of a node shares. */
public record ObjectScope(
    NodeSettings settings,
    CrdtTable table,
    CrdtCopy.Scope copies,
    VersionRanges versions,
    Durability durability,
    TombstoneRule leftovers,
    Collected collected,
    Replication replication,
    LimitCounts limits,
    HeapRoom heap,
    Observer observer) {

  /** A peer that said something so many heartbeats ago is as good as there. */
  private static final int HEARTBEATS_THAT_ARE_FRESH = 2;

  /** An actor is made in some microseconds. */
  private static final long ACTOR_KEPT_MS = 2_000;

  /** Creates a scope whose replicas get their first versions from {@link CrdtCopy.Scope#lives} alone. */
  public ObjectScope(
      NodeSettings settings,
      CrdtTable table,
      CrdtCopy.Scope copies,
      Durability durability,
      TombstoneRule leftovers,
      Collected collected,
      Replication replication,
      LimitCounts limits,
      HeapRoom heap,
      Observer observer) {
    this(
        settings,
        table,
        copies,
        new VersionRanges(),
        durability,
        leftovers,
        collected,
        replication,
        limits,
        heap,
        observer);
  }

  public static ObjectScope of(
      NodeSettings settings,
      Births births,
      NodeClock clock,
      CrdtTable table,
      ReplicationIntervals intervals,
      Replication replication,
      Durability durability,
      LimitCounts limits,
      HeapRoom room) {
    VersionRanges versions = new VersionRanges();
    return new ObjectScope(
        settings,
        table,
        new CrdtCopy.Scope(
            births,
            versions::next,
            new UpdateRules(
                settings.limits(),
                stamps(settings, clock, durability),
                limits,
                () -> replication.hasOlderPeers() ? 0 : clock.millis(),
                room),
            intervals,
            settings.peers().heartbeatInterval().multipliedBy(HEARTBEATS_THAT_ARE_FRESH),
            clock,
            durability::refusal,
            replication::allExpire,
            replication::allEndFields),
        versions,
        durability,
        new TombstoneRule(clock, settings.replication().collectAfter(), replication::hasOlderPeers),
        new Collected(clock, settings.replication().collectAfter()),
        replication,
        limits,
        room,
        Observer.NOBODY);
  }

  /** The same, with somebody who is told what becomes of the copies. */
  public ObjectScope observedBy(Observer told) {
    return new ObjectScope(
        settings,
        table,
        copies,
        versions,
        durability,
        leftovers,
        collected,
        replication,
        limits,
        heap,
        told);
  }

  /** Whether nobody has changed a copy with content for so long that it is to go on without an actor, which takes more memory than a small state: at once where memory is tight. */
  boolean mayRest(CrdtHandle copy) {
    return copy.hasContent()
        && isUnchangedFor(
            Math.min(ACTOR_KEPT_MS, settings.functions().idleAfter().toMillis()), copy);
  }

  /** Whether a copy needs an actor again so soon after its last change that it would better have kept the one it had. */
  boolean restedTooSoon(CrdtHandle copy) {
    return copy.hadActor() && copies.clock().steadyMillis() < copy.quietAtMs() + ACTOR_KEPT_MS;
  }

  /** Whether nobody has changed a copy for so long that its state may leave memory: at once where memory is tight. */
  boolean isIdle(CrdtHandle copy) {
    return isUnchangedFor(settings.functions().idleAfter().toMillis(), copy);
  }

  private boolean isUnchangedFor(long ms, CrdtHandle copy) {
    return copies.clock().steadyMillis() >= copy.quietAtMs() + (heap.isTight() ? 0 : ms);
  }

  /**
   * Hands deltas of CRDTs of one object to the peers that run the function. Nobody is told of what a crash of this node could take back: it would write something
   * else under the same names. Nor does anybody need to hear of the deletion of what nobody has heard of.
   */
  void publish(Map<CrdtKey, Delta> deltas) {
    durability.whenSaved(() -> {
      Map<CrdtKey, Delta> news = new LinkedHashMap<>(deltas);
      news.keySet().removeIf(this::isWithheld);
      if (!news.isEmpty()) {
        replication.publish(news);
      }
    });
  }

  private boolean isWithheld(CrdtKey key) {
    @Nullable CrdtHandle copy = table.here(key);
    if (copy == null || !copy.isOnlyHere()) {
      return false;
    }
    copy.withhold();
    return true;
  }

  private static HybridClock stamps(NodeSettings settings, NodeClock clock, Durability durability) {
    return new HybridClock(
        clock, settings.limits().clockSkew(), durability.lastStamp(), durability);
  }

  /** Told what becomes of the copies of a node, by the threads of their objects: it has to be quick. */
  public interface Observer {
    /** Wants to know nothing. */
    Observer NOBODY = new Observer() {};

    default void published(CrdtKey key, Published before, Published after) {}

    /** So many operations wait for one copy. */
    default void waits(int operations) {}

    /** A copy is no more. */
    default void dropped(CrdtKey key, Published last) {}
  }
}
