package io.miso.node.engine.object;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.debounce.ReplicationIntervals;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.heap.Shortage;
import io.miso.node.engine.loop.LoopClock;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.ReplicaUpdater;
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
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Primaries;
import io.miso.node.primary.Route;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What all objects of a node share. Every part is thread-safe. */
public record EngineScope(
    NodeSettings settings,
    CrdtTable table,
    Births births,
    NodeClock clock,
    UpdateRules rules,
    ReplicationIntervals intervals,
    VersionRanges versions,
    FencingTokens fencingTokens,
    Durability durability,
    TombstoneRule tombstones,
    Collected collected,
    Replication replication,
    LimitCounts limits,
    HeapRoom heap,
    ReadOnlyObjects readOnly,
    Supplier<Primaries> primaries,
    Observer observer) {

  public static EngineScope of(
      NodeSettings settings,
      Births births,
      NodeClock clock,
      CrdtTable table,
      ReplicationIntervals intervals,
      Replication replication,
      Durability durability,
      LimitCounts limits,
      HeapRoom heap,
      ReadOnlyObjects readOnly,
      Supplier<Primaries> primaries,
      Observer observer) {
    HybridClock stamps =
        new HybridClock(clock, settings.limits().clockSkew(), durability.lastStamp(), durability);
    Duration retention = settings.replication().collectAfter();
    return new EngineScope(
        settings,
        table,
        births,
        clock,
        new UpdateRules(settings.limits(), stamps, limits, clock::millis),
        intervals,
        new VersionRanges(),
        new FencingTokens(clock),
        durability,
        new TombstoneRule(clock, retention, replication.relayedTombstones()),
        new Collected(clock, retention),
        replication,
        limits,
        heap,
        readOnly,
        primaries,
        observer);
  }

  /** The first document of a function with failover would disqualify a standby of release 0.5, and so could stop the function. */
  private Optional<Refused> refuseFirstDocument(String function) {
    if (!table.ordered().contains(function) || table.mayHaveDocuments(function)) {
      return Optional.empty();
    }
    return primaries.get().links().stream()
        .map(PeerLink::identity)
        .filter(peer -> peer.durable() && !peer.knowsDocuments())
        .findFirst()
        .map(peer -> new Refused(
            Reason.INVALID,
            "",
            "a function with failover can have documents only once all nodes know them; upgrade '"
                + peer.name() + "'"));
  }

  ReplicaUpdater.Scope forLoop(LoopClock loopClock) {
    return new ReplicaUpdater.Scope(
        births, versions::next, rules, intervals, loopClock, new ReplicaUpdater.Environment() {
          @Override
          public Optional<Refused> writeRefusal(CrdtKey key) {
            Optional<Refused> refused =
                primaries.get().route(key.object().function()).refusal();
            if (refused.isEmpty() && key.type() == CrdtType.DOCUMENT) {
              refused = refuseFirstDocument(key.object().function());
            }
            return refused.isPresent() ? refused : giftRefusal(key);
          }

          @Override
          public Optional<Refused> giftRefusal(CrdtKey key) {
            Optional<Refused> refused = readOnly.refusal(key);
            return refused.isPresent() ? refused : durability.refusal();
          }

          @Override
          public Optional<Refused> rightsRefusal(String function) {
            return primaries.get().route(function).rightsRefusal();
          }

          @Override
          public boolean peersInSync(CrdtKey key) {
            return replication.holdersInSync(key);
          }

          @Override
          public @Nullable Shortage shortage(CrdtKey key) {
            return EngineScope.this.shortage(key.object().function());
          }

          @Override
          public boolean hasOneWriter(CrdtKey key) {
            return table.ordered().contains(key.object().function());
          }

          @Override
          public boolean isPrimary(String function) {
            return primaries.get().route(function).kind() == Route.Kind.SERVING;
          }

          @Override
          public boolean isFrozen(CrdtKey key) {
            return table.ordered().isFrozen(key.object().function());
          }
        });
  }

  /** Returns why a function must not grow, here or on a node that follows its commits; null if it may. */
  @Nullable
  Shortage shortage(String function) {
    return table.ordered().shortage(function, heap.functions().shortage(function));
  }

  public Duration sweepInterval() {
    return TombstoneRule.interval(
        settings.replication().collectAfter(), settings.replication().repairInterval());
  }

  Refused queueFull(int waiting, String waitingFor) {
    return new Refused(
        Reason.BUSY,
        "",
        "queue limit reached: " + waiting + " operations are waiting for " + waitingFor + " "
            + limits.refusedBy(Limit.STASHED_OPERATIONS) + "; try again");
  }

  /** Removes a dropped replica from disk, and remembers what is needed in case a peer sends it again. */
  void dropped(CrdtKey key, CrdtHandle replica) {
    Published last = replica.published();
    durability.dropped(replica);
    versions.dropped(last.version());
    ReplicaId id = last.isLive() ? last.replica() : null;
    if (id != null) {
      Crdt<?> state = last.state();
      // An id that only set a deadline is not continued: its later writes would expire with it.
      if (!state.expires() || state.replicas().contains(id)) {
        births.dropped(KeyHash.of(key), id, births.digest(id, key.type(), state::digestOf));
      }
    }
    if (replica.isShared() && !table.ordered().contains(key.object().function())) {
      collected.dropped(key, last, replication.mayMissRootSite(key));
    }
    heap.left();
    table.listeners().dropped(key);
    observer.dropped(key, last);
  }

  /** Receives the events that a simulation checks. It runs on the event loops, so it must be quick. */
  public interface Observer {
    Observer NOBODY = new Observer() {};

    default void published(CrdtKey key, Published before, Published after) {}

    /** Reports the number of operations that wait for one CRDT. */
    default void waits(int operations) {}

    default void dropped(CrdtKey key, Published last) {}

    /** Reports a bug that failed one operation. It has been logged. */
    default void failed(RuntimeException bug) {}
  }
}
