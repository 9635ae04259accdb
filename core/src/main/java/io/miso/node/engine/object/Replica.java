package io.miso.node.engine.object;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.AppendLog;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.object.LifeCycle.Event;
import io.miso.node.engine.replica.Changes;
import io.miso.node.engine.replica.PreparedRemoval;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.ReplicaUpdater;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.table.ChangeListeners;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Damage;
import io.miso.node.engine.table.SavedCrdt;
import io.miso.node.engine.types.NameFields;
import io.miso.node.engine.types.Recipients;
import io.miso.node.engine.types.Views;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.TypeViews;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One CRDT in memory, with the state that only its event loop uses.
 *
 * <p>Invariants, which {@link #isConsistent} checks: a replica has an actor exactly if it is active.
 * Only written replicas have pending deltas. Passivated replicas have content; tombstones have none.
 */
public final class Replica extends CrdtHandle implements ReplicaUpdater.Target {
  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

  private static final LifeCycle[] STATES = LifeCycle.values();

  /** What only a changing or active replica has. As fields, these would make each replica 8 bytes larger. */
  private record Work(
      @Nullable PendingDelta pending, @Nullable CrdtCore actor) {}

  /** An ordinal, which makes each replica 8 bytes smaller than a reference would. */
  private byte state;

  /** The low bits of the era to which the fetch status refers. All 32 would make each replica 8 bytes larger. */
  private volatile short era;

  /** See {@code Usage}. */
  int usage;

  /** The position in the {@link ExpiryQueue}; negative if it is not queued. */
  int expiryIndex = -1;

  @SuppressWarnings("EnumOrdinal") // never stored or sent
  Replica(ObjectCore object, CrdtKey key, Published initial, LifeCycle state) {
    // Shares the object's key, because a request brings strings of its own.
    super(
        object,
        new CrdtKey(object.key(), key.name(), key.type()),
        object.hash(key.name()),
        initial);
    this.state = (byte) state.ordinal();
    this.era = (short) object.function.era;
  }

  public ObjectCore object() {
    return (ObjectCore) owner();
  }

  /** Returns the local changes that have not been handed to replication. */
  @Nullable
  public PendingDelta pending() {
    return attachment() instanceof Work work ? work.pending() : null;
  }

  @Nullable
  public CrdtCore actor() {
    return attachment() instanceof Work work ? work.actor() : null;
  }

  void setPending(@Nullable PendingDelta pending) {
    setWork(pending, actor());
  }

  void setActor(@Nullable CrdtCore actor) {
    setWork(pending(), actor);
  }

  private void setWork(@Nullable PendingDelta pending, @Nullable CrdtCore actor) {
    attach(pending == null && actor == null ? null : new Work(pending, actor));
  }

  public LifeCycle state() {
    return STATES[state];
  }

  @SuppressWarnings("EnumOrdinal") // never stored or sent
  void on(Event event) {
    LifeCycle before = state();
    state = (byte) before.after(event).ordinal();
    if (state() == LifeCycle.TOMBSTONE) {
      object().function.collectable.add(this);
    } else if (before == LifeCycle.TOMBSTONE || before == LifeCycle.ABSENT) {
      object().function.collectable.remove(this);
    }
  }

  boolean isConsistent() {
    return (actor() != null) == (state() == LifeCycle.ACTIVE)
        && switch (state()) {
          case ABSENT -> published().version() == 0 && pending() == null;
          case PASSIVATED -> hasContent();
          case ACTIVE -> published().version() > 0;
          case TOMBSTONE -> isTombstone();
          case EVICTED -> pending() == null && expiryIndex < 0;
        };
  }

  public ReplicaUpdater updater() {
    return new ReplicaUpdater(this, object().shard().updates);
  }

  @Override
  public @Nullable PreparedRemoval prepared(String name) {
    return object().isPinned(name) ? object().backlog().prepared(name) : null;
  }

  /** Like {@link #updater()}, for a caller that knows the name. */
  public ReplicaUpdater updater(String name) {
    return new ReplicaUpdater(this, key(name), object().shard().updates);
  }

  @Override
  public void publish(CrdtKey key, Published next, @Nullable Crdt<?> delta) {
    Published before = published();
    if (before.isLive() && !next.isLive()) {
      HiddenValues.beforeEmptied(this, next);
      if (type() == CrdtType.LOG) {
        UnsentLogs.beforeEmptied(this, key, before);
      }
    }
    ChangeListeners listeners = object().scope().table().listeners();
    boolean isAnnounced = listeners.hasAny()
        && listeners.publishing(this, key, before, next, object().shard().clock.millis());
    boolean isChange = next.version() != before.version() || (before.isLive() && !next.isLive());
    if (isChange && !object().scope().durability().keeps()) {
      setNumber(object().scope().table().numbers().open(), next);
    }
    Shard shard = object().shard();
    super.publish(key, actor() == null ? shard.records.encode(key, hashCode(), next) : next, delta);
    if (isAnnounced) {
      listeners.changed(key);
    }
    if (next.version() == 0) {
      return;
    }
    if (before.version() > 0) {
      object().replicas.function().heap.changed(before, next);
    }
    if (!shard.largeJoins.isEmpty() && next.version() != before.version()) {
      shard.largeJoins.forEach(join -> join.published(this, delta));
    }
    if (before.version() == 0 || before.isLive() != next.isLive()) {
      on(next.isLive() ? Event.FILL : Event.EMPTY);
      object().contentChanged(this, before);
      if (next.isLive()) {
        // Readers on other threads must not take an expired namesake for the name's owner.
        HiddenValues.expireOwnerIfDue(this);
        warnOfConflict();
      }
    }
    if (next.nextMs() < before.nextMs() || (expiryIndex < 0 && next.expires())) {
      shard.expiries.schedule(this);
    }
    if (shard.scope.heap().isFull() && (!next.isLive() || next.weight() < before.weight())) {
      shard.scope.heap().left();
    }
    if (type() == CrdtType.BOUNDED_COUNTER && next.version() != before.version()) {
      shard.balancer.changed(this);
    }
    shard.published(this, before, next);
    shard.scope.observer().published(key, before, next);
  }

  /** Completes a replica whose initial state was read from disk. */
  void loadedFrom(SavedCrdt saved) {
    saved.loaded().accept(this);
    setNumber(saved.number(), durable());
    packIfSmall();
  }

  /** Returns true if the disk lacks the latest change. */
  public boolean isUnsaved() {
    return published().version() != durable().version();
  }

  /** Keeps a small state as a record. The replica must not be active. */
  void packIfSmall() {
    represent(object().shard().records.encode(key(), hashCode(), published()));
  }

  /** Keeps the state decoded, because the replica has become active. */
  void unpack() {
    represent(decoded());
  }

  @Override
  public Published decoded() {
    return object().shard().records.decode(hashCode(), published());
  }

  @Override
  public void setNumber(long next, Published state) {
    object().replicas.function().lastNumbers.noteChange(next, state.isTombstone());
    super.setNumber(next, state);
  }

  @Override
  public boolean isDamaged() {
    return damage() != Damage.NONE;
  }

  @Override
  public boolean isSuperseded(Crdt<?> state) {
    return HiddenValues.isSuperseded(this, state);
  }

  @Override
  public void purging(CrdtKey key, AppendLog before, AppendLog after) {
    UnsentLogs.purging(object().scope(), key, before, after);
    object().scope().table().listeners().purging(this, key, before, after);
  }

  private void warnOfConflict() {
    if (namesakes().isEmpty() || object().isFrozen()) {
      return;
    }
    List<String> types = namesakes().stream()
        .filter(CrdtHandle::hasContent)
        .map(each -> each.type().label())
        .toList();
    if (types.size() > 1) {
      LOG.warn(
          "type conflict: '{}' of {} was created concurrently on different nodes as {}. "
              + "Every node serves operations on the {} and rejects the others. Deleting the name removes all of the types.",
          key().name(),
          key().object(),
          String.join(" and ", types),
          types.get(0));
    }
  }

  @Override
  public boolean isOfCurrentEra() {
    return era == (short) object().function.era;
  }

  /** Withdraws a fetch of an earlier era, so that peers see the next one only once its states are on disk. */
  void enterCurrentEra() {
    if (!isOfCurrentEra()) {
      setFetched(false);
      era = (short) object().function.era;
    }
  }

  /** Marks the replica as fetched from peers. */
  void setFetched() {
    enterCurrentEra();
    setFetched(true);
  }

  /** Has the next request ask the peers again. */
  void forgetFetch() {
    setFetched(false);
  }

  private void setFetched(boolean fetched) {
    Published latest = published();
    if (latest.restored() != fetched) {
      super.publish(key(), latest.restored(fetched), null);
    }
  }

  @Override
  public void replicate(Crdt<?> delta, Versions versions) {
    if (isReplicated()) {
      requireNonNull(pending()).add(delta, versions);
    } else {
      var unused = withholdIfOnlyHere();
    }
  }

  /** Returns true if peers need the next delta. The replica then waits for a debouncer. */
  private boolean isReplicated() {
    if (pending() == null && object().needsDeltas(this)) {
      UnsentChanges.add(this);
    }
    return pending() != null;
  }

  /** Peers need not learn of the deletion of a CRDT that they never had. Returns true in that case. Thread-safe. */
  boolean withholdIfOnlyHere() {
    boolean isOnlyHere = isOnlyHere();
    if (isOnlyHere) {
      withhold();
    }
    return isOnlyHere;
  }

  @Override
  public Recipients recipients() {
    return CrdtCore.recipients(this);
  }

  @Override
  public SessionRecords recordsFor(SessionId session) {
    return object().shard().sessions.recordsFor(this, session);
  }

  @Override
  public @Nullable Refused refuseType() {
    List<CrdtHandle> all = namesakes();
    for (int i = 0; i < all.size(); i++) {
      CrdtHandle each = all.get(i);
      if (each.published().asOf(object().shard().clock.millis()).isLive()) {
        return refuseUnlessOwner(each.type());
      }
    }
    return null;
  }

  @Override
  public <T> @Nullable T onViewed(Function<Changes, T> action) {
    Replica owner = viewed();
    if (owner == null) {
      return null;
    }
    Changes changes = owner.updater().begin(owner);
    T result = action.apply(changes);
    owner.updater().commit(changes);
    return result;
  }

  /** Returns the replica that owns the name, if this replica's type is one of its views. */
  @Nullable
  Replica viewed() {
    for (CrdtHandle each : namesakes()) {
      Published latest = each.published().asOfIfReadable(object().shard().clock.millis());
      if (latest.isLive()) {
        return each.type().isCellBased() && isViewOf(latest.shown()) ? (Replica) each : null;
      }
    }
    return null;
  }

  public boolean isViewOf(Crdt<?> owner) {
    return owner.type() != type() && Views.as(type(), owner) != null;
  }

  @Override
  public boolean storesResults() {
    return object().scope().durability().isStrict();
  }

  @Nullable
  public Refused refuseUnlessOwner(CrdtType owner) {
    return owner == type()
        ? null
        : new Refused(
            Reason.WRONG_TYPE,
            NameFields.CRDT,
            "'" + key().name() + "' is of type " + owner.label() + ", not "
                + type().label() + viewHint(owner));
  }

  private static String viewHint(CrdtType owner) {
    if (!owner.isCellBased()) {
      return "";
    }
    if (TypeViews.isCollection(owner)) {
      return "; an SDK without that type can use it as an "
          + TypeViews.listed(owner).label();
    }
    return "; use it as an " + TypeViews.listed(owner).label()
        + (owner == CrdtType.COUNTING_REGISTER
            ? ", or as a PNCounter if its value is a 64-bit integer"
            : "");
  }

  @Override
  public @Nullable Refused refuseCreation(@Nullable Update update) {
    return hasContent() ? null : object().refuseCreation(key(), update, 0);
  }
}
