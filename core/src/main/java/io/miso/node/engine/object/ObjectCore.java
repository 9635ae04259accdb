package io.miso.node.engine.object;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.ExpiryConflict;
import io.miso.crdt.Removals;
import io.miso.crdt.page.PageLimits;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.heap.Shortage;
import io.miso.node.engine.loop.Countdowns;
import io.miso.node.engine.loop.Usage;
import io.miso.node.engine.object.LifeCycle.Event;
import io.miso.node.engine.object.LoadGroup.Purpose;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.replica.PreparedRemoval;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.ChangeListeners;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Damage;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.HeapEstimate;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.LocalChange;
import io.miso.node.engine.table.ObjectReplicas;
import io.miso.node.engine.table.SavedCrdt;
import io.miso.node.engine.table.StoredName;
import io.miso.node.engine.table.StoredReplicas.Digest;
import io.miso.node.engine.types.NameFields;
import io.miso.node.engine.types.RangeRemoval;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.RestoreMode;
import io.miso.node.operation.Update;
import io.miso.node.settings.Limit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One Stateful Object: applies operations and peers' states to its replicas, and enforces its
 * limits. The same code runs whether the object and the CRDT are active or passivated.
 *
 * <p><b>An operation</b> runs at once if its replica is in memory and fetched, and memory is not short. Otherwise it waits in the {@link Backlog}, behind the earlier
 * requests for its name. The replica's updater computes and publishes the next state. That queues the replica for the next commit, and its delta in
 * {@link UnsentChanges}. A peer's state takes the same path, but waits only for a load.
 *
 * <p><b>Memory.</b> Whoever obtains a replica calls {@link #settle} afterwards, and whoever opens an object calls {@link #release}. These remove what nothing needs any
 * more. The {@code Sweeper} evicts idle replicas, and drops tombstones.
 *
 * <p><b>Threads.</b> Only the shard's event loop calls this class. Other threads read its {@link ObjectReplicas}.
 *
 * <p>Invariant: the replicas of one name are all in memory, or all evicted.
 */
public final class ObjectCore implements CrdtHandle.Owner {
  private static final Logger LOG = LoggerFactory.getLogger(ObjectCore.class);

  final Shard.Function function;
  public final ObjectReplicas replicas;

  /** See {@link Usage}. */
  int usage;

  @Nullable
  UnsentChanges unsent;

  /** The number of CRDTs with content, including evicted ones once their number is known. */
  private int crdts;

  /** True while the function counts this object as occupied. */
  private boolean occupied;

  /** The era in which peers were asked for all names of the object; negative if they were not. */
  private int fetchedInEra = -1;

  /** True if the latest fetch of the whole object ended without an answer. */
  public boolean wasObjectFetchLate;

  private @Nullable ActiveObject actor;
  private @Nullable Backlog backlog;

  ObjectCore(Shard.Function function, ObjectKey key) {
    this.function = function;
    this.replicas = scope().table().open(key, this);
  }

  @Override
  public ObjectKey key() {
    return replicas.key();
  }

  @Override
  public Durability durability() {
    return scope().durability();
  }

  public Shard shard() {
    return function.shard;
  }

  public EngineScope scope() {
    return function.shard.scope;
  }

  /** Returns false if only the function's primary may drop a tombstone, or if a listener still needs it. */
  public boolean mayDrop(Replica replica) {
    if (isFrozen()) {
      return replica.published().transientState().isEmpty();
    }
    ChangeListeners listeners = scope().table().listeners();
    return !listeners.hasAny()
        || !(listeners.need(replica.key(), replica.tombstoneNumber()) || mayReturn(replica));
  }

  /** An offline site may still send a purged log. The tombstone keeps the trigger's receipt, which shows the delivered entries. */
  private boolean mayReturn(Replica replica) {
    return isAwaitedLog(replica.key())
        && replica.isOver(shard().clock.millis())
        && !scope()
            .tombstones()
            .mayGo(
                replica.key(),
                replica.tombstoneNumber(),
                scope().replication().holders(function.name));
  }

  private boolean isAwaitedLog(CrdtKey crdt) {
    return crdt.type() == CrdtType.LOG && scope().table().listeners().need(crdt, Long.MAX_VALUE);
  }

  /** See {@link io.miso.node.engine.table.OrderedCopies#isFrozen}. */
  boolean isFrozen() {
    return scope().table().ordered().isFrozen(function.name);
  }

  /** Returns null if the object is passivated. */
  @Nullable
  ActiveObject actor() {
    return actor;
  }

  @Nullable
  public Replica find(CrdtKey crdt) {
    return (Replica) replicas.get(crdt.name(), crdt.type(), hash(crdt.name()));
  }

  /** Returns a replica of any type under a name. */
  public @Nullable CrdtHandle any(String name) {
    return replicas.any(name, hash(name));
  }

  /** Returns the replicas of all types under a name, by type number. */
  public List<CrdtHandle> ofName(String name) {
    return ObjectReplicas.withNamesakes(any(name));
  }

  int hash(String name) {
    return shard().hasher.hash(replicas, name);
  }

  /**
   * Returns the replica of a name that is not evicted, and creates an absent one if necessary. {@link #settle} must follow.
   *
   * <p>In a database, a new replica replaces one of another type that only remembers the name's fetch. As a namesake, that one would keep it from ever becoming a record.
   */
  public Replica obtain(CrdtKey crdt, boolean isFetched) {
    Replica first = (Replica) any(crdt.name());
    if (first == null) {
      return addAbsent(crdt, isFetched);
    }
    if (first.type() == crdt.type()) {
      return first;
    }
    if (!onlyRemembersFetch(first)) {
      return obtainBeside(crdt, isFetched);
    }
    Replica successor = newAbsent(crdt, isFetched);
    replicas.replace(first, successor);
    function.collectable.remove(first);
    shard().absent.remove(first);
    shard().absent.add(successor);
    return successor;
  }

  /** Like {@link #obtain}, but replaces no replica, because the caller may have uncommitted changes to it. */
  public Replica obtainBeside(CrdtKey crdt, boolean isFetched) {
    Replica known = find(crdt);
    return known == null ? addAbsent(crdt, isFetched) : known;
  }

  /**
   * Outside databases, reads have a type, and other threads answer them from its absent replica. A transaction keeps its bounded counters to ask for rights, even if it has
   * discarded its changes.
   */
  private boolean onlyRemembersFetch(Replica replica) {
    return key().isDatabase()
        && replica.type() != CrdtType.BOUNDED_COUNTER
        && shard().absent.contains(replica)
        && replica.sessions() == null
        && !replica.hasEverHadNamesakes();
  }

  private Replica addAbsent(CrdtKey crdt, boolean isFetched) {
    Replica replica = newAbsent(crdt, isFetched);
    replicas.add(replica);
    return replica;
  }

  private Replica newAbsent(CrdtKey crdt, boolean isFetched) {
    return new Replica(this, crdt, Published.empty(crdt.type(), isFetched), LifeCycle.ABSENT);
  }

  public Backlog backlog() {
    if (backlog == null) {
      backlog = new Backlog(this);
    }
    return backlog;
  }

  /** Returns true if a request waits for the name, so that its replicas must stay in memory. */
  public boolean isPinned(String name) {
    return backlog != null && backlog.has(name);
  }

  /** Like {@link #isPinned(String)}, but decodes the name only if any is pinned. */
  public boolean isPinned(Replica replica) {
    return backlog != null && !backlog.isEmpty() && backlog.has(replica.key().name());
  }

  public void apply(Request.OnCrdt request) {
    CrdtKey crdt = request.key();
    Replica replica = (Replica) replicas.get(crdt.name(), crdt.type(), request.hash());
    boolean writes = request.operation().mayBeThrottled();
    if (replica == null || !isReady(replica, writes, false)) {
      if (!backlog().admit(crdt.name(), request, writes)) {
        release();
        return;
      }
      replica = obtain(crdt, !backlog().defersFetch(crdt.name(), request));
    }
    if (crdt.type() != CrdtType.LOG || !awaitsTrim(replica, request)) {
      applyAdmitted(replica, request);
    }
  }

  private boolean awaitsTrim(Replica log, Request.OnCrdt request) {
    if (log.published().weight() <= PageLimits.PAGED_WEIGHT) {
      return false;
    }
    List<Update> updates = request.operation().updates();
    return !updates.isEmpty()
        && awaitsTrim(
            log,
            updates.get(0),
            request.running(same -> applyAdmitted(obtain(request.key(), true), request)));
  }

  /** Returns true if an update trims so much of an admitted log that a worker does it. The request that has the update runs afterwards. */
  public boolean awaitsTrim(Replica log, Update update, Request request) {
    PreparedRemoval prepared;
    try {
      RangeRemoval trim =
          RangeRemoval.before(update, log.published().at(shard().clock.millis()));
      prepared = trim == null || !trim.isSlowIn(log.published().state())
          ? null
          : log.updater().begin(log).prepare(trim);
    } catch (DamagedReplicaException lostPage) {
      return false; // The update meets the loss too, and is refused.
    }
    return prepared != null && backlog().prepare(log.key().name(), prepared, request);
  }

  private void applyAdmitted(Replica replica, Request.OnCrdt request) {
    long version = replica.published().version();
    applyNow(replica, request);
    countUse(replica, request.steps(), replica.published().version() != version);
    settle(replica);
  }

  /** The quick check for the common case; {@link Backlog#admit} decides all others. */
  public boolean isReady(Replica replica, boolean writes, boolean isBlind) {
    return (replica.isFetched() || (isBlind && acceptsBlindWrites()))
        && !isPinned(replica)
        && !Backlog.isSlowToUse(replica.published())
        && !(writes && shard().throttle.mayHold());
  }

  /** Like {@link #isReady}, for a blind write to a name without a replica in memory. */
  public boolean isReadyToCreate(String name) {
    return acceptsBlindWrites()
        && !isPinned(name)
        && !shard().throttle.mayHold()
        && !scope().table().needsDisk(replicas, name);
  }

  private boolean acceptsBlindWrites() {
    return !scope().durability().isIncomplete()
        && scope().replication().restoresAtOnce(function.name, RestoreMode.READS);
  }

  /** Applies an operation whose replica is in memory and fetched. */
  void applyNow(Replica replica, Request.OnCrdt request) {
    if (request.operation().deadline().isPast(shard().clock)) {
      request.refuse(new Refused(
          Reason.LATE,
          "",
          "the deadline passed before the operation started; nothing was applied"));
      return;
    }
    HiddenValues.expireOwnerIfDue(replica);
    if (replica.type() == CrdtType.BOUNDED_COUNTER && !replica.hasContent()) {
      CrdtCore.createForPeers(replica, request.operation().updates());
    }
    CrdtCore withRights = CrdtCore.withRights(replica);
    Replica viewed = replica.viewed();
    if (viewed != null) {
      performOnView(replica, viewed, request.operation());
    } else if (withRights == null) {
      perform(replica, request.operation());
    } else {
      withRights.applyWithRights(request);
    }
  }

  /** The addressed replica has the session's records and the viewed one has the changes, so one commit must include both. */
  private void performOnView(Replica addressed, Replica viewed, Operation operation) {
    Durability durability = scope().durability();
    List<Consumer<Boolean>> responses = new ArrayList<>(1);
    durability.atOnce(() -> {
      try {
        responses.add(operation.applyTo(addressed.updater()));
      } catch (RuntimeException bug) {
        failed(viewed, operation, bug);
      }
    });
    for (Consumer<Boolean> respond : responses) {
      if (durability.isStrict() && (viewed.isUnsaved() || addressed.isUnsaved())) {
        durability.whenSafeToAnswer(respond);
      } else {
        respond.accept(true);
      }
    }
    countUse(viewed, 1, false);
    settle(viewed);
  }

  void perform(Replica replica, Operation operation) {
    Consumer<Boolean> respond;
    try {
      respond = operation.applyTo(replica.updater());
    } catch (RuntimeException bug) {
      failed(replica, operation, bug);
      return;
    }
    if (scope().durability().isStrict() && replica.isUnsaved()) {
      scope().durability().whenSafeToAnswer(respond);
    } else {
      respond.accept(true);
    }
  }

  private void failed(Replica replica, Operation operation, RuntimeException failure) {
    failed(replica, failure);
    if (failure instanceof DamagedReplicaException lostPage) {
      operation.refuse(lostPage.refusal());
    } else {
      operation.fail(failure);
    }
  }

  /** States are immutable, so a failed operation leaves a valid state. It may have published it without queueing the delta. */
  void failed(Replica replica, RuntimeException bug) {
    if (bug instanceof DamagedReplicaException) {
      return; // Storage has reported the page, and a repair follows.
    }
    LOG.error("an operation on {} failed; this is a bug", replica.key(), bug);
    scope().observer().failed(bug);
    replica.updater().resend();
  }

  /**
   * Joins states of a peer. Neither a transaction nor a commit has only some of them, unless their evicted replicas do not fit into memory together. The callbacks
   * are those of {@code Engine.join}.
   */
  public void join(List<Incoming> states, JoinReport report, Runnable joined) {
    List<String> names = new ArrayList<>(states.size());
    for (Incoming state : states) {
      names.add(state.key().name());
    }
    whenLoaded(names, Purpose.REQUEST, (loaded, rest) -> {
      if (rest.isEmpty()) {
        joinLoaded(states, report, joined);
      } else {
        Runnable next = Countdowns.of(2, joined);
        joinLoaded(withNames(states, loaded), report, next);
        join(withNames(states, rest), report, next);
      }
    });
  }

  private static List<Incoming> withNames(List<Incoming> states, List<String> names) {
    Set<String> wanted = new HashSet<>(names);
    return states.stream().filter(state -> wanted.contains(state.key().name())).toList();
  }

  private void joinLoaded(List<Incoming> states, JoinReport report, Runnable joined) {
    LargeJoin.prepare(this, states, prepared -> {
      scope().durability().atOnce(() -> joinAll(states, prepared, report));
      joined.run();
    });
  }

  private void joinAll(List<Incoming> states, List<LargeJoin> prepared, JoinReport report) {

    if (isFrozen()) {
      states.forEach(state -> report.damaged().accept(state.key()));
      return;
    }
    List<Incoming> expired = new ArrayList<>(0);
    for (Incoming state : states) {
      joinNow(state, prepared, report);
      if (state.state().expires() && isAbsent(find(state.key()))) {
        expired.add(state);
      }
    }
    // An expired state creates no replica, but a later state may have renewed it.
    for (Incoming state : expired) {
      if (!isAbsent(find(state.key()))) {
        joinNow(state, prepared, report);
      }
    }
  }

  private void joinNow(Incoming theirs, List<LargeJoin> prepared, JoinReport report) {
    StoredName damaged = backlog == null ? null : backlog.damaged(theirs.key().name());
    if (damaged == null) {
      joinIntact(theirs, prepared, report);
      return;
    }
    // A delta is not the value, so only a full state repairs the replica.

    Replica own = find(theirs.key());
    boolean isLost =
        damaged.keys().contains(theirs.key()) || (own != null && own.damage() == Damage.LOST);
    if (theirs.isFull() && isLost) {
      replaceDamaged(
          theirs.key().name(),
          each -> each.updater()
              .replace(each.equals(own) ? theirs.state() : each.type().empty()),
          () -> joinIntact(theirs, prepared, report));
    } else {
      report.damaged().accept(theirs.key());
    }
  }

  /**
   * Removes the damaged replicas of a pinned name, in one commit with the changes of an action. A
   * successor writes under a new replica id. Returns false if the name is not damaged.
   */
  public boolean replaceDamaged(String name, Runnable successor) {
    return replaceDamaged(name, each -> each.updater().replace(each.type().empty()), successor);
  }

  /** Like {@link #replaceDamaged}. A replica in memory still has its causal context, so its deletion reaches the peers. */
  public boolean deleteDamaged(String name) {
    return replaceDamaged(
        name,
        each -> each.updater()
            .deleteUnread(durability().stored().lostPages().takeUnappliedContext(each.key())),
        () -> {});
  }

  /** @param inMemory gives a damaged replica in memory its next state */
  private boolean replaceDamaged(String name, Consumer<Replica> inMemory, Runnable successor) {
    StoredName damaged = backlog().damaged(name);
    if (damaged == null) {
      return false;
    }
    backlog().repaired(name);
    scope().replication().losesData(function.name);
    discardEvicted(damaged.digests(), () -> {
      PageRepair.replaceAll(this, name, inMemory);
      successor.run();
    });
    return true;
  }

  /** Removes evicted replicas without loading them, in one commit with the changes of an action. */
  void discardEvicted(List<Digest> evicted, Runnable successor) {
    scope().durability().atOnce(() -> {
      for (Digest each : evicted) {
        replicas.hide(each.key());
        scope().durability().stored().discard(each.key());
      }
      successor.run();
    });
    for (Digest each : evicted) {
      forgetEvicted(each);
      shard().dropped.add(this, each.key());
      scope().table().listeners().changed(each.key());
    }
  }

  private void forgetEvicted(Digest replica) {
    crdts -= replica.isTombstone() ? 0 : 1;
    if (scope().table().forgetEvicted(replicas, replica)) {
      scope().replication().released(key().function());
    }
  }

  private void joinIntact(Incoming theirs, List<LargeJoin> prepared, JoinReport report) {
    Replica known = find(theirs.key());
    if (isAbsent(known)) {
      Crdt<?> dropped = scope().collected().recent(theirs.key()).orElse(null);
      boolean addsNothing =
          dropped != null && Crdt.join(dropped, theirs.state()).equals(dropped);
      if (dropped != null && (addsNothing || removesPartOf(dropped, theirs.state()))) {
        repeatDeletion(known, theirs, dropped, report);
        known = find(theirs.key());
      }
      if (addsNothing || isLongExpired(theirs)) {
        return;
      }
    }
    joinInto(known, theirs, prepared, report);
  }

  /** A bounded counter that was restored from a file can reuse a deleted generation, so its parts are no evidence of a revival. */
  private static boolean removesPartOf(Crdt<?> tombstone, Crdt<?> state) {
    return state.type() != CrdtType.BOUNDED_COUNTER && Removals.affect(tombstone, state);
  }

  /** Restores a dropped tombstone and sends it again, because a peer has some of its writes. */
  private void repeatDeletion(
      @Nullable Replica known, Incoming theirs, Crdt<?> tombstone, JoinReport report) {
    JoinReport.Revivals revivals = report.revivals();
    if (revivals != null && isVisible(theirs) && scope().collected().isRestorable(theirs.key())) {
      joinInto(
          known,
          new Incoming(theirs.key(), tombstone, true),
          List.of(),
          new JoinReport(report.damaged(), revivals.removals(), report.conflicted(), null));
    }
  }

  private void joinInto(
      @Nullable Replica known, Incoming theirs, List<LargeJoin> prepared, JoinReport report) {
    CrdtKey crdt = theirs.key();
    JoinReport.Revivals revivals =
        known != null && mayRevive(known, theirs, report.revivals()) ? report.revivals() : null;
    Replica replica = known == null ? obtain(crdt, isFetched(crdt.name())) : known;
    replica.enterCurrentEra();
    HiddenValues.expireOwnerIfDue(replica);
    long before = replica.published().version();
    try {
      Consumer<LocalChange> changed = report.changed();
      Crdt<?>[] forwarded = {theirs.state()};
      boolean[] isRevival = {false};
      @Nullable ExpiryConflict[] conflict = {null};
      replica.updater(crdt.name()).join(theirs.state(), own -> {
        Crdt<?> joined = LargeJoin.join(replica, own, theirs, prepared);
        isRevival[0] = revivals != null && Removals.affect(own, theirs.state());
        if (changed != null || isRevival[0]) {
          forwarded[0] = Removals.apply(own, theirs.state());
        }
        if (joined.expires()) {
          conflict[0] =
              ExpiryConflict.find(own, theirs.state(), joined, shard().clock.millis());
        }
        return joined;
      });
      HiddenValues.afterJoin(replica);
      long after = replica.published().version();
      if (changed != null && after != before) {
        changed.accept(changeOf(replica, forwarded[0], new Versions(before, after)));
      }
      if (revivals != null && isRevival[0]) {
        revivals.removals().accept(changeOf(replica, forwarded[0], new Versions(after, after)));
      }
      // A join whose data is purged at once changes no version. Otherwise nodes would send each
      // other the conflict forever.
      ExpiryConflict found = conflict[0];
      if (found != null && after != before) {
        Versions versions = found.isWhole() ? Versions.upTo(after) : new Versions(after, after);
        report.conflicted().accept(changeOf(replica, found.state(), versions));
      }
    } catch (RuntimeException bug) {
      failed(replica, bug);
      report.damaged().accept(crdt);
    } finally {
      settle(replica);
    }
  }

  /** Returns true if a state has writes that are old enough for a dropped tombstone, and its sender has confirmed all removals of the replica. */
  private boolean mayRevive(
      Replica replica, Incoming theirs, JoinReport.@Nullable Revivals revivals) {
    return revivals != null
        && theirs
            .state()
            .writeTimes()
            .anyBefore(shard().clock.millis() - scope().tombstones().restMs())
        && replica.number() <= revivals.confirmed().applyAsLong(function.name)
        && isVisible(theirs);
  }

  /** The tombstone of an expired value still has its writes. */
  private boolean isVisible(Incoming theirs) {
    return theirs.state().at(shard().clock.millis()).isLive();
  }

  private LocalChange changeOf(Replica replica, Crdt<?> state, Versions versions) {
    Delta delta = new Delta(state, shard().clock.steadyMillis(), versions);
    return new LocalChange(replica, delta, replica.published(), false);
  }

  private static boolean isAbsent(@Nullable Replica replica) {
    return replica == null || replica.state() == LifeCycle.ABSENT;
  }

  /** Returns true if the state expired so long ago that no renewal is still on its way. A trigger counts a log of any age. */
  private boolean isLongExpired(Incoming theirs) {
    Crdt<?> state = theirs.state();
    return state.expires()
        && !isAwaitedLog(theirs.key())
        && state.cleared(shard().clock.millis() - graceMs(theirs)).isEmpty();
  }

  /** Returns for how long after its expiry a state is accepted. A trigger in the parent site delivers a log's entries until they are purged. */
  private long graceMs(Incoming theirs) {
    boolean isAwaited = theirs.key().type() == CrdtType.LOG
        && scope().replication().parentSite(theirs.key()) != null;
    return Math.max(scope().tombstones().restMs(), isAwaited ? Deadlines.RETENTION_MS : 0);
  }

  /** Runs an action once the replicas of the names are in memory, or as many of them as fit. */
  public void whenLoaded(List<String> names, Purpose purpose, LoadGroup.Action action) {
    if (areLoaded(names)) {
      action.run(names, List.of());
    } else {
      new LoadGroup(this, names, purpose, action).start();
    }
    release();
  }

  /** Loads names in the background, and passes them to an action in groups that fit into memory. */
  public void loadAll(List<String> names, Consumer<List<String>> action, Runnable done) {
    whenLoaded(names, Purpose.BACKGROUND, (loaded, rest) -> {
      action.accept(loaded);
      if (rest.isEmpty()) {
        done.run();
      } else {
        loadAll(rest, action, done);
      }
    });
  }

  private boolean areLoaded(List<String> names) {
    for (String name : names) {
      if ((backlog != null && backlog.isLoadingOrDamaged(name)) || Backlog.isOffHeap(this, name)) {
        return false;
      }
    }
    return true;
  }

  /** Sets the number of evicted replicas that was read from disk, unless it is known already. */
  public void countEvicted(int evicted) {
    if (!replicas.knowsEvicted()) {
      replicas.setEvicted(evicted);
      crdts = evicted;
      occupied = evicted > 0;
    }
  }

  /** Takes over the replicas of a name that were read from disk. */
  void install(StoredName stored) {
    expire(load(stored));
  }

  private List<Replica> load(StoredName stored) {
    if (stored.replicas().isEmpty()) {
      return List.of();
    }
    List<Replica> loaded = new ArrayList<>(stored.replicas().size());
    for (int i = 0; i < stored.replicas().size(); i++) {
      SavedCrdt saved = stored.replicas().get(i);
      boolean isFetched =
          scope().table().wasFetched(replicas, stored.digests().get(i), function.era);
      boolean isUnseen = shard().unseen.contains(saved.key(), saved.replica());
      Published state = withNewVersion(saved, isFetched, isUnseen);
      Replica replica = new Replica(
          this,
          saved.key(),
          saved.isTombstone() ? state.asOfIfReadable(shard().clock.millis()) : state,
          LifeCycle.EVICTED);
      replica.on(Event.LOAD);
      if (!replica.hasContent()) {
        replica.on(Event.EMPTY);
      } else if (saved.isTombstone()) {
        // The clock was set back.
        countContent(1);
      }
      replica.loadedFrom(saved);
      loaded.add(replica);

      shard().eviction.entered();
    }
    scope().table().loaded(replicas, loaded, stored.digests());
    for (Replica replica : loaded) {
      // A stream may have opened meanwhile, and its actor may have read the checkpoint.
      if (!shard().unseen.contains(replica.key(), replica.published().replica())) {
        replica.share();
      }
    }
    shard().conflicts.update(loaded.get(0));
    return loaded;
  }

  private static void expire(List<Replica> loaded) {
    for (Replica replica : loaded) {
      if (replica.published().expires()) {
        replica.updater().expire();
      }
    }
  }

  /** The disk does not say what peers have sent or received, so the state counts as joined from a peer unless it is {@linkplain UnseenReplicas unseen}. */
  private Published withNewVersion(SavedCrdt saved, boolean isFetched, boolean isUnseen) {
    long version = scope().versions().next();
    return Published.of(
        saved.state(),
        isFetched,
        version,
        isUnseen ? 0 : version,
        saved.replica(),
        shard().clock.steadyMillis());
  }

  /**
   * Takes over the replicas of a name that storage read at startup. They still need their initial fetch.
   *
   * @param stored the indexed checkpoints under the name; older states of these replicas, or other types
   */
  public void installAtStartup(List<SavedCrdt> saved, StoredName stored) {
    if (stored.damage() == null) {
      List<CrdtKey> keys = saved.stream().map(SavedCrdt::key).toList();
      List<Replica> loaded = load(stored.without(keys));
      saved.forEach(this::installAtStartup);
      stored.digests().stream()
          .filter(each -> keys.contains(each.key()))
          .forEach(this::forgetEvicted);
      HiddenValues.afterStartup(replicas.ofName(keys.get(0).name()));
      expire(loaded);
    } else {
      saved.forEach(this::installAtStartup);
      backlog().keepDamaged(saved.get(0).key().name(), stored);
    }
  }

  private void installAtStartup(SavedCrdt saved) {
    Published state =
        withNewVersion(saved, false, false).asOfIfReadable(shard().clock.millis());
    Replica replica = new Replica(this, saved.key(), state, LifeCycle.ABSENT);
    replica.on(state.isLive() ? Event.FILL : Event.EMPTY);
    replica.loadedFrom(saved);
    shard().sessions.load(replica, saved.sessions());
    replicas.add(replica);
    if (replica.isDamaged()) {
      PageRepair.block(replica, replica.damage());
    }
    contentChanged(replica, Published.empty(saved.key().type(), false));
    if (state.expires()) {
      // A deadline may have passed while the node was down.
      scope().table().listeners().announce(replica, saved.key(), ChangeListeners.Cause.UNNUMBERED);
    }
    shard().expiries.schedule(replica);
    if (saved.key().type() == CrdtType.BOUNDED_COUNTER) {
      shard().balancer.changed(replica);
    }
  }

  public boolean isFetched(String name) {
    if (name.equals(Backlog.WHOLE_OBJECT)) {
      return fetchedInEra == function.era;
    }
    Replica replica = (Replica) any(name);
    if (replica == null) {
      return backlog != null && backlog.wasFetched(name);
    }
    replica.enterCurrentEra();
    return replica.isFetched();
  }

  void fetched(String name) {
    if (name.equals(Backlog.WHOLE_OBJECT)) {
      fetchedInEra = function.era;
      // Until the walk reaches a replica, an operation on it fetches its name again.
      walk(
          same -> isFetched(Backlog.WHOLE_OBJECT),
          slice -> slice.forEach(Replica::setFetched),
          () -> {});
    } else {
      ofName(name).forEach(replica -> ((Replica) replica).setFetched());
    }
  }

  /** Visits the replicas in memory; see {@link ReplicaWalk}. */
  public void walk(Predicate<ObjectCore> isWanted, Consumer<List<Replica>> visitor, Runnable done) {
    new ReplicaWalk(shard(), List.of(this).iterator(), isWanted, visitor, done).run();
  }

  /** Lets an object without replicas in memory go, although it remembers a fetch of all names. */
  public void forgetObjectFetch() {
    if (replicas.isEmpty()) {
      fetchedInEra = -1;
      release();
    }
  }

  /** @param wasFetched true if peers were just asked for the name */
  void noLongerWaiting(String name, boolean wasFetched) {
    if (wasFetched && !name.equals(Backlog.WHOLE_OBJECT) && any(name) == null) {
      // A lookup has no type. An absent replica of any type remembers the fetch of the name.
      obtain(new CrdtKey(key(), name, CrdtType.PNCOUNTER), true);
    }
    for (CrdtHandle each : ofName(name)) {
      if (wasFetched && ((Replica) each).state() == LifeCycle.ABSENT) {
        shard().absent.add((Replica) each);
      }
      reconsider((Replica) each);
    }
    release();
  }

  /** Counts operations, and activates the object and the CRDT if the {@link ActorBudget} allows it. */
  public void countUse(Replica replica, int operations, boolean wasWritten) {
    Shard shard = shard();
    usage = Usage.plus(usage, operations, shard.clock.steadyMillis());
    replica.usage = Usage.plus(replica.usage, operations, shard.clock.steadyMillis());
    if (shard.scope.heap().isTight()) {
      return;
    }
    if (replica.state() == LifeCycle.PASSIVATED
        && (shard.budget.admitsBusy(replica.usage) || (wasWritten && activatesOnWrite(replica)))) {
      new CrdtCore(replica).activate();
      if (unsent != null) {
        unsent.activated(replica);
      }
    } else if (actor == null && crdts > 0 && shard.budget.admitsBusy(usage)) {
      activate();
    }
  }

  /** Redis keys need continuous use, because a database has many that are written once. */
  private boolean activatesOnWrite(Replica replica) {
    return !key().isOnDatabaseLoop()
        && shard()
            .budget
            .admitsWritten(replica.usage, actor == null ? 2 : 1, shard().clock.steadyMillis());
  }

  ActiveObject activate() {
    if (actor == null) {
      actor = new ActiveObject(this);
      usage = Usage.plus(usage, 0, shard().clock.steadyMillis());
    }
    return actor;
  }

  void passivated() {
    actor = null;
    release();
  }

  /**
   * Returns false if no peer needs the replica's latest delta. A peer that appears later gets a scan. With storage, a tombstone goes through the debouncer in any
   * case, which drops it once it is on disk.
   */
  boolean needsDeltas(Replica replica) {
    return scope().replication().hasTargets(function.name)
        || (scope().durability().keeps() && replica.isTombstone());
  }

  /** Returns the innermost debouncer that has an actor: the CRDT's, the object's or the shard's. */
  Debouncer debouncerFor(Replica replica, Duration interval) {
    if (replica.actor() != null) {
      return replica.actor().debouncer(interval);
    }
    Debouncer own = actor == null ? null : actor.debouncer(interval);
    return own != null ? own : shard().debouncer(interval);
  }

  /** Sends the pending changes of one CRDT, or all if the key is null. */
  public void flush(@Nullable CrdtKey crdt) {
    if (crdt == null) {
      UnsentChanges.sendAll(this);
    } else {
      UnsentChanges.send(shard(), Optional.ofNullable(find(crdt)).stream().toList());
    }
  }

  /** Returns the states under a name, and sends the pending changes of other names that they may not overtake. */
  public Map<CrdtKey, Published> flushName(String name) {
    List<Replica> ofName = ofName(name).stream().map(Replica.class::cast).toList();
    if (unsent != null && unsent.hasOtherNames(name)) {
      UnsentChanges.send(shard(), ofName);
    }
    Map<CrdtKey, Published> states = new HashMap<>();
    for (Replica replica : ofName) {
      replica.share();
      Published latest = replica.published();
      states.put(replica.key(), replica.isFetched() ? latest : latest.restored(false));
    }
    return states;
  }

  /** Returns the number of CRDTs with content. */
  public int crdts() {
    return crdts;
  }

  public boolean hasUnsent() {
    return unsent != null;
  }

  /**
   * Returns a refusal if a limit does not allow another CRDT.
   *
   * @param update null if the caller checks the heap itself
   * @param uncommitted the change in the number of CRDTs that a transaction has made so far
   */
  @Nullable
  public Refused refuseCreation(CrdtKey crdt, @Nullable Update update, int uncommitted) {
    EngineScope scope = scope();
    Shortage shortage = scope.shortage(function.name);
    if (update != null && shortage != null) {
      Optional<Refused> full = scope.rules().during(shortage).refusal(crdt.type(), update);
      if (full.isPresent()) {
        return full.get();
      }
    }
    if (crdts + uncommitted >= scope.settings().limits().crdtsPerObject()) {
      return new Refused(
          Reason.LIMIT,
          NameFields.CRDT,
          "CRDT limit reached: the object has " + (crdts + uncommitted) + " CRDTs "
              + scope.limits().refusedBy(Limit.CRDTS_PER_OBJECT));
    }
    occupied =
        occupied || replicas.function().tryOccupy(scope.settings().limits().objectsPerFunction());
    return occupied
        ? null
        : new Refused(
            Reason.LIMIT,
            NameFields.OBJECT,
            "object limit reached: function '" + key().function() + "' has "
                + replicas.function().occupiedObjects() + " objects "
                + scope.limits().refusedBy(Limit.OBJECTS_PER_FUNCTION));
  }

  /** Updates the counts after a replica's first state, or after it gained or lost its content. */
  void contentChanged(Replica replica, Published before) {
    countContent((replica.hasContent() ? 1 : 0) - (before.isLive() ? 1 : 0));
    if (before.version() == 0) {

      shard().absent.remove(replica);
      shard().eviction.entered();
      shard().unseen.refresh();
      if (scope().table().created(replicas, replica)) {
        scope().replication().held(key().function());
      }
    }
  }

  private void countContent(int change) {
    crdts += change;
    if (crdts > 0 && !occupied) {
      occupied = true;
      replicas.function().addOccupied(1);
    }
  }

  /** Like {@link #settle}, for a replica that may have left memory meanwhile. */
  public void reconsider(Replica replica) {
    if (holds(replica)) {
      settle(replica);
    }
  }

  /** Returns false if the replica has left memory. */
  @SuppressWarnings("ReferenceEquality") // a later replica may have the same key
  public boolean holds(Replica replica) {
    if (replica.state() != LifeCycle.ABSENT) {
      return replica.state() != LifeCycle.EVICTED;
    }
    CrdtKey crdt = replica.key();
    return replicas.get(crdt.name(), crdt.type(), replica.hashCode()) == replica;
  }

  /** Ends work on a replica: removes it if nothing needs it, and then the object as well. */
  public void settle(Replica replica) {
    assert replica.isConsistent() : replica.key() + " is not " + replica.state();
    if (replica.state() == LifeCycle.ABSENT) {
      if (!shard().absent.contains(replica)) {
        forget(replica);
      }
    } else if (replica.state() == LifeCycle.TOMBSTONE && replica.isOnlyHere()) {
      drop(replica);
    }
    release();
  }

  /** Removes an absent replica, unless a request or a session still needs it. */
  void forget(Replica replica) {
    shard().absent.remove(replica);
    if (!isPinned(replica) && !replica.hasUnconfirmedResults()) {
      shard().sessions.forget(replica);
      replicas.remove(replica);
      function.collectable.remove(replica);
    }
  }

  /** Removes a replica without an actor from memory and disk, unless it has unsent changes or results that must stay on disk. */
  public void drop(Replica replica) {
    boolean hasResults = replica.hasUnconfirmedResults();
    if (replica.pending() != null || (hasResults && scope().durability().isStrict())) {
      return;
    }
    if (!mayDrop(replica)) {
      return;
    }
    replica.on(Event.DROP);
    CrdtKey crdt = replica.key();
    Published last = replica.published();
    crdts -= last.isLive() ? 1 : 0;
    shard().conflicts.dropped(replica);
    scope().heap().unloaded(HeapEstimate.of(last));
    boolean mayBeStored = scope().durability().keeps();
    if (mayBeStored) {
      replicas.hide(crdt);
    }
    boolean wasLast = scope().table().drop(replicas, replica);
    shard().expiries.remove(replica);
    shard().balancer.remove(replica);
    if (backlog != null) {
      backlog.removed(replica);
    }
    if (hasResults) {
      shard().sessions.move(replica, obtainBeside(crdt, replica.isFetched()));
    } else {
      shard().sessions.forget(replica);
    }
    scope().dropped(crdt, replica);
    if (mayBeStored) {
      shard().dropped.add(this, crdt);
    }
    if (wasLast) {
      scope().replication().released(crdt.object().function());
    }
  }

  /** Moves a passivated replica or a tombstone without pending changes to disk. Returns false if it has to stay. */
  public boolean evict(Replica replica) {
    int era = replica.isFetched() ? function.era : function.era - 1;
    if (isPinned(Backlog.WHOLE_OBJECT) || !scope().table().evict(replicas, replica, era)) {
      return false;
    }
    assert replica.isSaved() && replica.pending() == null
        : replica.key() + " is evicted with unsaved or unsent changes";
    shard().expiries.remove(replica);
    shard().sessions.forget(replica);
    shard().unseen.evicted(replica);
    scope().versions().dropped(replica.published().version());
    replica.on(Event.EVICT);
    scope().heap().unloaded(HeapEstimate.of(replica.published()));
    return true;
  }

  /** Frees what the object no longer needs. An object with nothing in memory is removed. */
  public void release() {
    if (crdts == 0 && occupied) {
      occupied = false;
      replicas.function().addOccupied(-1);
    }
    // An active object keeps its backlog, which each new name would otherwise allocate.
    if (backlog != null && actor == null && backlog.isEmpty()) {
      backlog = null;
    }
    if (backlog == null
        && actor == null
        && !isFetched(Backlog.WHOLE_OBJECT)
        && replicas.isEmpty()
        && !replicas.hidesAny()) {
      shard().remove(this);
    }
  }
}
