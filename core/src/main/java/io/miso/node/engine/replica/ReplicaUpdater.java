package io.miso.node.engine.replica;

import io.miso.crdt.AppendLog;
import io.miso.crdt.CountingMap;
import io.miso.crdt.Crdt;
import io.miso.crdt.Document;
import io.miso.crdt.ORMap;
import io.miso.crdt.PagedState;
import io.miso.crdt.PurgedParts;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.node.engine.debounce.ReplicationIntervals;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.heap.Shortage;
import io.miso.node.engine.types.Recipients;
import io.miso.node.engine.types.UpdateRules;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeClock;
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
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes the next state of one replica from local updates, peers' states and expiry. It has no
 * state of its own, so active and passivated replicas run the same code.
 */
public final class ReplicaUpdater {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaUpdater.class);

  /** The replica that is updated. */
  public interface Target extends Changes.Admission {
    CrdtKey key();

    Published published();

    /** Returns the latest version for a caller that reads its state; see {@link Published#decoded}. */
    default Published decoded() {
      return published().decoded();
    }

    /**
     * Makes a state visible.
     *
     * @param key the result of {@link #key}, which a record would have to decode again
     * @param delta the change; null if there is none, or if only the whole state describes it
     */
    void publish(CrdtKey key, Published next, @Nullable Crdt<?> delta);

    /** Queues a local delta for the peers. */
    void replicate(Crdt<?> delta, Versions versions);

    /** Returns the records in which the session's results are stored. */
    SessionRecords recordsFor(SessionId session);

    /** Returns true if the records must reach the disk together with the changes. */
    default boolean storesResults() {
      return false;
    }

    /** Returns the nodes that can receive rights, if this is a bounded counter. */
    default Recipients recipients() {
      return Recipients.NONE;
    }

    /** Returns true if a state has expired and must not be retained, because another type has taken over the name. */
    default boolean isSuperseded(Crdt<?> state) {
      return false;
    }

    /** Announces that expired entries are about to be purged. */
    default void purging(CrdtKey key, AppendLog before, AppendLog after) {}

    /** Returns the removal that a worker has computed for the running request, or null. */
    default @Nullable PreparedRemoval prepared(String name) {
      return null;
    }

    /** Returns true if the state has or may have lost pages, and so must not change. */
    default boolean isDamaged() {
      return false;
    }

    /** Returns true if a peer may have part of this replica. */
    boolean isShared();

    /** Returns true, once, if the tombstone was not sent because no peer had the CRDT. */
    boolean endsWithholding();
  }

  /** What the replicas of a node need to know about the disk and the peers. */
  public interface Environment {
    /** Returns the reason why no write to a CRDT is accepted now. */
    Optional<Refused> writeRefusal(CrdtKey key);

    /** Like {@link #writeRefusal}, for rights that a peer asks for. A function's primary needs those of the other nodes. */
    default Optional<Refused> giftRefusal(CrdtKey key) {
      return writeRefusal(key);
    }

    /** Returns the reason why a function cannot have bounded counters. */
    default Optional<Refused> rightsRefusal(String function) {
      return Optional.empty();
    }

    /** Returns true if all nodes that hold the CRDT have been reachable for a while. */
    boolean peersInSync(CrdtKey key);

    /** Returns why the replica must not grow, or null if it may. */
    default @Nullable Shortage shortage(CrdtKey key) {
      return null;
    }

    /** Returns true if only one node at a time writes the CRDT, because its function has failover. */
    default boolean hasOneWriter(CrdtKey key) {
      return false;
    }

    /** Returns true if the function has a primary, and this node serves as that. */
    default boolean isPrimary(String function) {
      return false;
    }

    /** Returns true if the replica must stay as its function's primary has sent it. */
    default boolean isFrozen(CrdtKey key) {
      return false;
    }
  }

  /**
   * What the replicas of one event loop share.
   *
   * @param firstVersions returns a new replica's first version, far above all earlier versions
   */
  public record Scope(
      Births births,
      LongSupplier firstVersions,
      UpdateRules rules,
      ReplicationIntervals intervals,
      NodeClock clock,
      Environment environment) {

    /** Returns an id for a replica that has none. The key's hash matters only once replicas have been dropped. */
    ReplicaId nextId(CrdtKey key, Crdt<?> state) {
      return births.knowsDropped()
          ? births.next(KeyHash.of(key), key.type(), state::digestOf)
          : births.fresh(state::digestOf);
    }
  }

  private final Target target;
  private final CrdtKey key;
  private final Scope scope;

  public ReplicaUpdater(Target target, Scope scope) {
    this(target, target.key(), scope);
  }

  /** Like the constructor above, for a caller that has the target's key. */
  public ReplicaUpdater(Target target, CrdtKey key, Scope scope) {
    this.target = target;
    this.key = key;
    this.scope = scope;
  }

  public CrdtKey key() {
    return key;
  }

  public Crdt<?> state() {
    return target.decoded().state();
  }

  /** Returns true if the node's certificate or the function's primary forbids writes to this replica, so that it could not use or return rights. */
  public boolean isReadOnly() {
    Optional<Refused> refused = scope.environment().writeRefusal(key());
    return refused.isPresent() && refused.get().reason() == Outcome.Reason.NOT_ALLOWED;
  }

  /** Returns the visible state, or a refusal if the name has another type. */
  public Outcome read() {
    Refused wrongType = target.refuseType();
    if (wrongType == null) {
      return new Done(target.decoded().at(scope.clock().millis()));
    }
    Outcome viewed =
        target.onViewed(owner -> new Done(new ViewChanges(key().type(), owner, scope).visible()));
    return viewed == null ? wrongType : viewed;
  }

  /**
   * Applies an update.
   *
   * @param request recorded if the update changes anything
   */
  public Outcome apply(Update update, @Nullable SessionRequest request) {
    Changes changes = begin(target);
    Outcome outcome = changes.apply(update);
    if (request != null && changes.delta() != null) {
      record(request, List.of(new StepResult.Flag(true)), changes);
    }
    commit(changes);
    return outcome;
  }

  StepResult change(Update update) {
    Changes changes = begin(target);
    StepResult result = changes.change(update);
    commit(changes);
    return result;
  }

  /** Performs the steps of a session. Steps that were applied before return their recorded results. */
  List<StepResult> perform(Steps steps) {
    Changes changes = begin(target);
    if (steps.areLooks()) {
      return changes.perform(steps.steps());
    }
    SessionRecords records = target.recordsFor(steps.session());
    SessionRecords.Performed performed = records.haveSomeOf(steps)
        ? records.perform(steps, changes::perform)
        : new SessionRecords.Performed(steps, changes.perform(steps.steps()));
    markIfViewChanged(changes);
    // Record first: a commit that includes the new state must include its results.
    records.note(performed, minVersionAfter(changes));
    commit(changes);
    return performed.results();
  }

  /** Performs steps. If the request was performed before, returns its recorded results instead. */
  List<StepResult> perform(List<Step> steps, @Nullable SessionRequest request) {
    if (request == null
        && steps.size() == 1
        && steps.get(0) instanceof Step.Change only
        && only.popLimit() == null) {
      return List.of(change(only.update()));
    }
    List<StepResult> recorded = request == null
        ? null
        : target.recordsFor(request.session()).resultsInSequence(request, steps.size());
    if (recorded != null) {
      return SessionRecords.isLostRead(recorded)
          ? List.of(begin(target).perform(Step.Look.LOOK))
          : recorded;
    }
    Changes changes = begin(target);
    List<StepResult> results = changes.perform(steps);
    if (request != null) {
      markIfViewChanged(changes);
      record(request, results, changes);
    }
    commit(changes);
    return results;
  }

  /** The results of a view's steps are recorded with this replica, because a retry names it even if the name has changed its type. */
  private void markIfViewChanged(Changes changes) {
    if (changes.changedViewed() && target.storesResults()) {
      changes.mark();
    }
  }

  /** Begins changes that stay invisible until {@link #commit}. To discard them, do not commit. */
  public Changes begin(Changes.Admission admission) {

    TimedChange.Context context =
        new TimedChange.Context(scope.clock().millis(), target.isShared(), false);
    return new Changes(target, key, admission, scope, target.decoded(), context);
  }

  /** Records a request's results with changes that are about to be committed. */
  public void record(SessionRequest request, List<StepResult> results, Changes changes) {
    target.recordsFor(request.session()).note(request, results, minVersionAfter(changes));
  }

  /** Publishes changes. The replica must not have changed since {@link #begin}. */
  public void commit(Changes changes) {
    Crdt<?> delta = changes.delta();
    if (delta == null) {
      return;
    }
    Published before = target.published();
    Published next = before.after(changes, nextVersion(before), quietAtMs());
    boolean isJoin = true;
    if (next.nextMs() <= changes.nowMs()) {
      Crdt<?> purged = purged(changes.state());
      isJoin = purged.equals(changes.state());
      next = next.next(
          purged,
          changes.nowMs(),
          next.version(),
          next.joinedVersion(),
          replicaIdAfterPurge(changes.replica(), changes.state(), purged),
          next.quietAtMs());
    }
    publish(next, isJoin ? delta : null);
    sendWithheldTombstone(before);
    target.replicate(delta, new Versions(before.version(), next.version()));
    if (!isJoin) {
      sendPurgeDeletions(changes.state());
    }
  }

  /** Joins a peer's state or delta. */
  public void join(Crdt<?> theirs) {
    join(theirs, own -> Crdt.join(own, theirs));
  }

  /** Like {@link #join(Crdt)}, for a caller that computes the join with the latest state. */
  public void join(Crdt<?> theirs, UnaryOperator<Crdt<?>> withTheirs) {
    Published before = target.decoded();
    Crdt<?> all = withTheirs.apply(before.state());
    Crdt<?> joined = purged(all);
    ReplicaId replica = replicaIdAfterPurge(before.replica(), all, joined);
    if (replica != null && Crdt.exceeds(theirs, before.state(), replica)) {
      if (scope.births().valid(replica)) {
        LOG.warn(
            "a peer has updates to {} under this node's replica id that this node did not write; switching to a new replica id",
            key());
      }
      replica = null;
    }
    if (joined.equals(before.state())) {
      return;
    }
    if (before.replica() == null && scope.births().knowsDropped()) {
      replica = scope.births().again(KeyHash.of(key()), key().type(), joined::digestOf);
    } else if (replica != null && restoresPurgedWrites(before.state(), theirs, joined, replica)) {
      replica = null;
    }
    long version = nextVersion(before);
    boolean isJoin = joined.equals(all);
    publish(
        before.next(joined, scope.clock().millis(), version, version, replica, quietAtMs()),
        isJoin ? theirs : null);
    sendWithheldTombstone(before);
    if (!isJoin) {
      sendPurgeDeletions(all);
    }
  }

  /** Applies a record of a primary's journal: a full state replaces this one, and a delta is joined. The next local write takes a new replica id. */
  public void replay(Crdt<?> theirs, boolean isFull, UnaryOperator<Crdt<?>> withTheirs) {
    Published before = target.published();
    Crdt<?> next = isFull ? theirs : withTheirs.apply(target.decoded().state());
    long version = nextVersion(before);
    publish(
        before.next(next, scope.clock().millis(), version, version, null, quietAtMs()),
        isFull ? null : theirs);
  }

  /** Replaces a state that has lost pages. The next local write takes a new replica id. */
  public void replace(Crdt<?> next) {
    replay(next, true, UnaryOperator.identity());
  }

  /** Returns true if a peer sent back writes of this replica to a map field that had been purged here. */
  private static boolean restoresPurgedWrites(
      Crdt<?> before, Crdt<?> theirs, Crdt<?> joined, ReplicaId replica) {
    return theirs.expires()
        && joined instanceof ORMap map
        && map.bringsBack((ORMap) before, (ORMap) theirs, replica);
  }

  /** Publishes a state whose pages were repaired. The delta is what it has gained, and is usually empty. */
  public void repair(Crdt<?> state, Crdt<?> delta) {
    sendAsNextVersion(state, delta, target.published().replica());
  }

  /**
   * Deletes a state that has lost pages, without reading it. Increments of other nodes get no resets. The next local write takes a new replica id.
   *
   * @param unapplied has no content, and has observed the changes that the state lacks because of the loss
   */
  public void deleteUnread(Crdt<?> unapplied) {
    Published before = target.published();
    Crdt<?> hollow = Crdt.join(PagedState.withoutContent(before.state()), unapplied);
    TimedChange<?> deletion = TimedChange.of(
        hollow, hollow, new TimedChange.Context(scope.clock().millis(), target.isShared(), false));
    deletion.delete(hollow.delete());
    long version = nextVersion(before);
    publish(
        before.next(
            deletion.state(),
            scope.clock().millis(),
            version,
            before.joinedVersion(),
            null,
            quietAtMs()),
        null);
    target.replicate(deletion.delta(), new Versions(before.version(), version));
  }

  /** Hides data whose deadline has passed, and purges data that is no longer retained. A replica that has lost a page waits for its repair. */
  public void expire() {
    try {
      if (!target.isDamaged()) {
        publishExpiry();
      }
    } catch (UnavailableException lostPage) {
      LOG.debug("the expiry of {} waits for its repair", key, lostPage);
    }
  }

  private void publishExpiry() {
    Published before = target.decoded();
    Crdt<?> purged = purged(before.state());
    if (!purged.equals(before.state())) {
      publish(
          before.next(
              purged,
              scope.clock().millis(),
              nextVersion(before),
              before.joinedVersion(),
              replicaIdAfterPurge(before.replica(), before.state(), purged),
              before.quietAtMs()),
          null);
      sendPurgeDeletions(before.state());
    } else if (before.nextMs() <= scope.clock().millis()
        || !before.isCurrent(scope.clock().millis())) {
      publish(before.asOf(scope.clock().millis()), null);
    }
  }

  /** Queues the whole state for the peers, after a failure that may have lost a delta. A paged state is left to the next audit. */
  public void resend() {
    Published latest = target.published();
    if (latest.version() > 0 && !latest.isPaged()) {
      target.publish(key, latest, null);
      target.replicate(latest.state(), Versions.upTo(latest.version()));
    }
  }

  /** Returns the id under which the replica writes; null if its next write needs a new one. */
  public @Nullable ReplicaId replica() {
    ReplicaId known = target.published().replica();
    return known != null && scope.births().valid(known, key().type()) ? known : null;
  }

  /** Returns the replica's id, and assigns one if necessary. Peers may learn a new id only after it is on disk. */
  public ReplicaId claim() {
    ReplicaId known = replica();
    if (known != null) {
      return known;
    }
    ReplicaId fresh = scope.nextId(key(), state());
    // An empty delta keeps the versions that peers receive contiguous.
    sendAsNextVersion(state(), key().type().empty(), fresh);
    return fresh;
  }

  /** Purging the fields of a hash, the abandoned cells of a document, or a part of a writer's data is a deletion. A child site never does that, so it needs the delta. */
  private void sendPurgeDeletions(Crdt<?> unpurged) {
    sendPurgedParts(unpurged);
    if (unpurged instanceof Document document
        && document.hasAbandonedCells(scope.clock().millis())) {
      Document delta = ((Document) state()).difference(document.summary(1));
      if (!delta.context().isEmpty()) {
        sendAsNextVersion(state(), delta, target.published().replica());
      }
    }
    if (unpurged instanceof CountingMap hash && hash.hasKeyExpiries()) {
      CountingMap delta = ((CountingMap) state()).purgedSince(hash);
      if (!delta.isEmpty()) {
        sendAsNextVersion(state(), delta, target.published().replica());
      }
    }
  }

  /** A lost page must not fail a commit. */
  private void sendPurgedParts(Crdt<?> unpurged) {
    try {
      Crdt<?> parts = PurgedParts.of(unpurged, state(), scope.clock().millis());
      if (!parts.isEmpty()) {
        sendAsNextVersion(state(), parts, target.published().replica());
      }
    } catch (UnavailableException lostPage) {
      LOG.debug("peers learn of the purge of {} only from an audit", key, lostPage);
    }
  }

  /** @param delta the state already includes it */
  private void sendAsNextVersion(Crdt<?> state, Crdt<?> delta, @Nullable ReplicaId replica) {
    Published before = target.published();
    long version = nextVersion(before);
    publish(
        before.next(
            state, scope.clock().millis(), version, before.joinedVersion(), replica, quietAtMs()),
        delta);
    target.replicate(delta, new Versions(before.version(), version));
  }

  private Crdt<?> purged(Crdt<?> state) {
    try {
      Crdt<?> rest = retained(state);
      if (state instanceof AppendLog log && !rest.context().equals(log.context())) {
        target.purging(key, log, (AppendLog) rest);
      }
      return rest;
    } catch (UnavailableException lostPage) {
      return state; // The purge stays due until the repair, and must not fail a commit.
    }
  }

  private Crdt<?> retained(Crdt<?> state) {
    if (scope.environment().isFrozen(key)) {
      return state;
    }
    if (target.isSuperseded(state)) {
      return state.cleared(scope.clock().millis());
    }
    Crdt<?> rest = state.expires()
        ? ExpiryTimer.purged(
            state, scope.clock().millis(), () -> scope.environment().peersInSync(key()))
        : state;
    return rest instanceof Document document
            && document.hasAbandonedCells(scope.clock().millis())
            && scope.environment().peersInSync(key())
        ? document.withoutAbandonedCells(scope.clock().millis()).state()
        : rest;
  }

  /** Returns null if a purge removed the writes of the id. Peers may still have them, so the id must not be continued. */
  private static @Nullable ReplicaId replicaIdAfterPurge(
      @Nullable ReplicaId replica, Crdt<?> all, Crdt<?> purged) {
    return replica == null || purged.equals(all) || purged.replicas().contains(replica)
        ? replica
        : null;
  }

  /** If a tombstone has content again, peers need the deletion too, or their replicas would differ from this one. */
  private void sendWithheldTombstone(Published before) {
    if (before.isTombstone() && target.published().isLive() && target.endsWithholding()) {
      target.replicate(before.state(), Versions.upTo(before.version()));
    }
  }

  /** Returns a lower bound of the version after the commit. It exceeds the current version if anything changes. */
  private long minVersionAfter(Changes changes) {
    return target.published().version() + (changes.delta() == null ? 0 : 1);
  }

  private long nextVersion(Published before) {
    return before.version() == 0 ? scope.firstVersions().getAsLong() : before.version() + 1;
  }

  private long quietAtMs() {
    return scope.clock().steadyMillis() + 2 * scope.intervals().of(key()).toMillis();
  }

  private void publish(Published next, @Nullable Crdt<?> delta) {
    target.publish(key, next.asOfIfReadable(scope.clock().millis()), delta);
  }
}
