package io.miso.node.engine.replica;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ORMap;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.node.engine.debounce.Bundle;
import io.miso.node.engine.debounce.Debounce;
import io.miso.node.engine.debounce.Debounce.Delta.Versions;
import io.miso.node.engine.debounce.ReplicationIntervals;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.engine.tombstone.PeersWithCopy;
import io.miso.node.engine.types.UpdateRules;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Done;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.operation.Update;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One copy of one CRDT: pure, state and input in, state and effects out. It answers operations once peers were asked what they hold, joins what
 * they send, and gathers its own changes until the debounce interval that the first of them started is over.
 */
public final class CrdtCopy {

  private final CrdtKey key;
  private final NameSlot slot;
  private final SessionRecords sessions;
  private final Scope scope;
  private final Effects effects;
  private Published latest;
  private final PeersWithCopy peersWithCopy;
  private final Debounce debounce;
  private boolean asking;
  private boolean leftover;

  /** A copy that goes on from what was published before it, if anything was; see {@link #resume}. */
  public CrdtCopy(
      CrdtKey key,
      NameSlot slot,
      SessionRecords sessions,
      Scope scope,
      Published before,
      Effects effects) {
    this.key = key;
    this.slot = slot;
    this.sessions = sessions;
    this.scope = scope;
    this.latest = before;
    this.effects = effects;
    this.peersWithCopy = new PeersWithCopy(scope.fresh());
    this.debounce = new Debounce(key, scope.intervals(), scope.clock(), effects);
    this.leftover = before.isTombstone();
  }

  /** Takes the place of a copy that failed: what was pending of that is lost, and the whole state says at least as much. */
  public void resume() {
    effects.publish(latest, null);
    if (latest.version() > 0) {
      debounce.add(latest.state(), Versions.upTo(latest.version()));
    }
  }

  /** Whether operations may go on. Where not, peers are asked, once, and {@link #restored} tells when to come again. */
  public boolean ready() {
    if (!latest.restored() && !asking) {
      asking = true;
      effects.askPeers();
    }
    return latest.restored();
  }

  /** Applies a local update to a copy that is {@link #ready}. */
  public Outcome apply(Update update) {
    return apply(update, null);
  }

  /**
   * As above.
   *
   * @param request recorded where anything changes: that there was something; null where nobody asks again
   */
  Outcome apply(Update update, @Nullable SessionRequest request) {
    Changes changes = changes();
    Outcome outcome = changes.apply(update);
    if (request != null && changes.delta() != null) {
      note(request, List.of(new StepResult.Flag(true)), changes);
    }
    publish(changes);
    return outcome;
  }

  /** A request is done with these changes, which are about to be published; called from any thread, while this copy does nothing else. */
  public void note(SessionRequest request, List<StepResult> answer, Changes changes) {
    sessions.note(request, answer, versionWith(changes));
  }

  /** Answers steps of a session on a copy that is {@link #ready}. */
  List<StepResult> perform(Steps steps) {
    Changes changes = changes();
    SessionRecords.Performed performed = sessions.haveSomeOf(steps)
        ? sessions.perform(steps, changes::perform)
        : new SessionRecords.Performed(steps, changes.perform(steps.steps()));
    // First: where the disk is written in between, it has neither.
    sessions.note(performed, versionWith(changes));
    publish(changes);
    return performed.results();
  }

  /** Answers steps that nobody asks for again, on a copy that is {@link #ready}. */
  List<StepResult> perform(List<Step> steps) {
    Changes changes = changes();
    List<StepResult> results = changes.perform(steps);
    publish(changes);
    return results;
  }

  /** A session has the results up to a number. */
  public void confirmed(SessionId session, long number) {
    sessions.confirmed(session, number);
  }

  public void sessionOver(SessionId session) {
    sessions.remove(session);
  }

  /** Reads a copy that is {@link #ready}. */
  public Outcome read() {
    return slot.answersFor(key.type())
        ? new Done(latest.expires() ? latest.at(scope.clock().millis()) : latest.state())
        : slot.otherType(key);
  }

  /** Joins a state or delta of a peer. */
  public void join(Crdt<?> theirs) {
    Published before = latest;
    Crdt<?> all = Crdt.join(before.state(), theirs);
    Crdt<?> joined = purged(all);
    ReplicaId replica = own(before.replica(), all, joined);
    if (replica != null && Crdt.exceeds(theirs, before.state(), replica)) {
      effects.impersonated();
      replica = null;
    }
    if (!joined.equals(before.state())) {
      long version = versionAfter(before);
      if (before.replica() == null && scope.births().knowsDropped()) {
        replica = scope.births().again(KeyHash.of(key), joined::digestOf);
      } else if (replica != null && restoresPurgedWrites(before.state(), theirs, joined, replica)) {
        replica = null;
      }
      publish(
          new Published(joined, before.restored(), version, version, replica, quietAtMs()), theirs);
      tellWithheld(before);
    }
  }

  /** Returns true if a peer sent back writes of this replica to a map field that had been purged here. */
  private static boolean restoresPurgedWrites(
      Crdt<?> before, Crdt<?> theirs, Crdt<?> joined, ReplicaId replica) {
    return theirs.expires()
        && joined instanceof ORMap map
        && map.bringsBack((ORMap) before, (ORMap) theirs, replica);
  }

  /** Handles the timer of {@link ExpiryTimer}: a deadline has passed, or a purge is due. */
  public void expired() {
    Published before = latest;
    Crdt<?> left = purged(before.state());
    if (!left.equals(before.state())) {
      publish(
          new Published(
              left,
              before.restored(),
              versionAfter(before),
              before.joinedVersion(),
              own(before.replica(), before.state(), left),
              before.quietAtMs()),
          null);
    } else {
      publish(before, null);
    }
  }

  private Crdt<?> purged(Crdt<?> state) {
    return state.expires()
        ? ExpiryTimer.purged(state, scope.clock().millis(), effects::peersInSync)
        : state;
  }

  /** Returns null if a purge removed the writes of the id. Peers may still have them, so the id must not be continued. */
  private static @Nullable ReplicaId own(@Nullable ReplicaId replica, Crdt<?> all, Crdt<?> left) {
    return replica == null || left.equals(all) || left.replicas().contains(replica)
        ? replica
        : null;
  }

  /** Changes to this copy, which is {@link #ready}, that nobody sees unless {@link #apply(Changes, boolean)} follows. */
  public Changes changes() {
    return new Changes(
        key,
        slot,
        scope,
        latest,
        new TimedChange.Context(
            scope.clock().millis(), effects.isShared(), effects.hasLegacyExpiryPeers()));
  }

  /**
   * Applies changes; there were no others since they were begun.
   *
   * @param joint whether they leave with those of other copies
   */
  public void apply(Changes changes, boolean joint) {
    publish(changes);
    if (joint && changes.delta() != null) {
      debounce.bind();
    }
  }

  /** Changes will be applied: {@link #apply(Changes, boolean)} follows. Called from any thread, while this copy does nothing else. */
  public void decided(Changes changes) {
    if (changes.delta() != null) {
      effects.decided(changes.state(), changes.replica());
    }
  }

  public CrdtKey key() {
    return key;
  }

  public Crdt<?> state() {
    return latest.state();
  }

  /** Under which this copy writes; null before its first write, and where it may write under its last one no more. */
  @Nullable
  public ReplicaId replica() {
    ReplicaId known = latest.replica();
    return known != null && scope.births().valid(known) ? known : null;
  }

  /** The id under which this copy writes; a fresh one where it has none, which others may hear of once it is on disk. */
  public ReplicaId claim() {
    ReplicaId known = replica();
    if (known != null) {
      return known;
    }
    Published before = latest;
    ReplicaId fresh = scope.births().next(KeyHash.of(key), before.state()::digestOf);
    long version = versionAfter(before);
    // Says nothing, and closes the gap between the versions before and after it.
    Crdt<?> nothing = key.type().empty();
    publish(
        new Published(
            before.state(), before.restored(), version, before.joinedVersion(), fresh, quietAtMs()),
        nothing);
    debounce.add(nothing, new Versions(before.version(), version));
    return fresh;
  }

  /** Hands pending changes on now; the action runs once they are. */
  public void flush(Runnable flushed) {
    debounce.flush(flushed);
  }

  /** Hands pending changes over, to leave with those of other copies. */
  public void joinIn(Bundle bundle) {
    debounce.joinIn(bundle);
  }

  public void debounceElapsed() {
    debounce.elapsed();
  }

  public void intervalChanged() {
    debounce.intervalChanged();
  }

  /** A peer is known to have had the state of this version at that time, by the steady clock, or later. */
  public void acknowledged(NodeId peer, long version, long asOfMs) {
    if (version == latest.version()) {
      peersWithCopy().add(peer, asOfMs);
    }
  }

  /** Whether a deletion left all there is of this copy, and nothing of it is under way: then it needs no actor. */
  public boolean mayRest() {
    return leftover && isQuiet();
  }

  /** Whether nothing of this copy is under way, and nobody was asked for it to go. */
  public boolean isQuiet() {
    return !asking && debounce.isEmpty() && !isLeaving();
  }

  /**
   * Whether this copy, of which there is more than what a deletion left, is needed no more, as the function is not wanted here: once somebody who
   * wants it says that it has all of it. Has somebody asked where nobody said so just now; {@link #isLeaving} then tells to come again.
   */
  public boolean collect(Holders holders) {
    if (asking || !debounce.isEmpty()) {
      return false;
    }
    if (latest.version() == 0) { // started for an operation that was refused, or was done before
      return true;
    }
    if (leftover || holders.wantedHere() || !sessions.isEmpty()) {
      return false;
    }
    long nowMs = scope.clock().steadyMillis();
    boolean safe = peersWithCopy().haveOneNow(holders.wanting(), nowMs);
    if (!safe) {
      peersWithCopy().toAsk(holders.wanting(), nowMs).ifPresent(effects::confirm);
    }
    return safe;
  }

  /** Whether somebody was asked, so that this copy may go. */
  public boolean isLeaving() {
    return peersWithCopy().areAsked(scope.clock().steadyMillis());
  }

  /** Peers were asked about the name. */
  public void restored() {
    asking = false;
    publish(latest.restored(true), null);
  }

  /** The copy is no longer refreshed by peers: they are asked before the next operation. */
  public void unrestore() {
    publish(latest.restored(false), null);
  }

  private void publish(Changes changes) {
    Published before = latest;
    Crdt<?> delta = changes.delta();
    if (delta != null) {
      Published next =
          Published.of(changes, versionAfter(before), before.joinedVersion(), quietAtMs());
      if (next.nextMs() <= changes.nowMs()) {
        Crdt<?> left = purged(changes.state());
        next = new Published(
            left,
            true,
            next.version(),
            next.joinedVersion(),
            own(changes.replica(), changes.state(), left),
            next.quietAtMs());
      }
      publish(next, delta);
      tellWithheld(before);
      debounce.add(delta, new Versions(before.version(), latest.version()));
    }
  }

  /** There is more again than what a deletion left: whoever has the rest is told of that too, or the copies would differ until they are compared. */
  private void tellWithheld(Published before) {
    if (before.isTombstone() && latest.isLive() && effects.endsWithholding()) {
      debounce.add(before.state(), Versions.upTo(before.version()));
    }
  }

  /** At most what the version will be; more than it is now, where there are changes. */
  private long versionWith(Changes changes) {
    return latest.version() + (changes.delta() == null ? 0 : 1);
  }

  private long versionAfter(Published before) {
    return before.version() == 0 ? scope.lives().getAsLong() : before.version() + 1;
  }

  private PeersWithCopy peersWithCopy() {
    return peersWithCopy.of(latest.version());
  }

  private long quietAtMs() {
    return scope.clock().steadyMillis() + 2 * debounce.interval().toMillis();
  }

  private void publish(Published told, @Nullable Crdt<?> delta) {
    Published next = told.expires() ? told.asOf(scope.clock().millis()) : told;
    boolean first = latest.version() == 0 && next.version() > 0;
    latest = next;
    effects.publish(next, delta);
    if (first) {
      effects.held();
    }
    boolean isLive = next.isLive();
    if (slot.note(key.type(), isLive)) {
      effects.conflict(slot.types());
    }
    if (leftover == isLive && next.version() > 0) {
      leftover = !isLive;
      effects.leftover(leftover);
    }
  }

  /** What follows from an input; called while it is handled, in order. */
  public interface Effects extends Debounce.Effects {

    /**
     * The state and what is known of it, for everybody to see; before any acknowledgement of it.
     *
     * @param delta what changed; null where only more is known of the same state
     */
    void publish(Published latest, @Nullable Crdt<?> delta);

    /** This state is about to be published, with those of other copies; called from any thread. */
    void decided(Crdt<?> state, @Nullable ReplicaId replica);

    /** From now on a deletion left all there is of this copy, or there is more again. */
    default void leftover(boolean isTombstone) {}

    /** Whether nobody was told of what a deletion left; from now on somebody is. */
    default boolean endsWithholding() {
      return false;
    }

    /** Whether another node may have something of this copy. */
    default boolean isShared() {
      return true;
    }

    /** Returns true if a peer applies deadlines by the rules of release 0.2. */
    default boolean hasLegacyExpiryPeers() {
      return false;
    }

    /** Returns true if all peers that hold the function have been reachable for a while. */
    default boolean peersInSync() {
      return true;
    }

    /** The first state of this copy came into being. */
    void held();

    /** Asks peers what they hold under the name; ends with {@link CrdtCopy#restored}. */
    void askPeers();

    /** Has a peer asked whether it has all of the copy; it ends with {@link CrdtCopy#acknowledged} where the peer does. */
    void confirm(NodeId peer);

    /** The name belongs to several types now, the one that it answers for first. */
    void conflict(List<CrdtType> types);

    /** A peer knows events under this copy's replica id that the copy never wrote. */
    void impersonated();
  }

  /**
   * What the copies of a node share.
   *
   * @param births gives out the replica ids of the node
   * @param lives gives out the first versions of copies, each far above those of all copies before, so that what is known of one is never
   *     taken for known of another
   * @param refusal why nothing may be changed now
   * @param fresh how old what a peer said may be for a live copy to go because of it
   * @param allExpire true if all peers support expiry
   * @param allEndFields true if all peers support the expiry of map fields
   */
  public record Scope(
      Births births,
      LongSupplier lives,
      UpdateRules rules,
      ReplicationIntervals intervals,
      Duration fresh,
      NodeClock clock,
      Supplier<Optional<Refused>> refusal,
      BooleanSupplier allExpire,
      BooleanSupplier allEndFields) {

    /** As above, where all peers are of this release. */
    public Scope(
        Births births,
        LongSupplier lives,
        UpdateRules rules,
        ReplicationIntervals intervals,
        Duration fresh,
        NodeClock clock,
        Supplier<Optional<Refused>> refusal) {
      this(births, lives, rules, intervals, fresh, clock, refusal, () -> true, () -> true);
    }
  }
}
