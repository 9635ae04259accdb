package io.miso.node.engine.table;

import io.miso.crdt.Crdt;
import io.miso.crdt.Deadlines;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.replica.CrdtCommand;
import io.miso.node.engine.replica.ExpiryTimer;
import io.miso.node.engine.replica.NameSlot;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.table.Unsaved.ToSave;
import io.miso.node.engine.tombstone.TombstoneRule;
import io.miso.node.engine.watch.Marks;
import io.miso.node.engine.watch.Watchable;
import io.miso.node.function.FunctionUse;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.replication.digest.CopyDigest;
import io.miso.node.replication.digest.DigestIndex;
import io.miso.node.runtime.Mailbox;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One CRDT of this node as other threads see it: whom to ask, and the latest acknowledged state. States are immutable, so whoever reads
 * one has a consistent snapshot for free. Only the CRDT's actor publishes.
 */
public final class CrdtHandle implements DigestIndex.Source, Watchable, TombstoneRule.Copy {

  private record Having(long version, Set<NodeId> peers) {
    private static final Having NOBODY = new Having(0, Set.of());
  }

  @SuppressWarnings("rawtypes") // as the class of the field is
  private static final AtomicReferenceFieldUpdater<CrdtHandle, Consumer> WATCHER =
      AtomicReferenceFieldUpdater.newUpdater(CrdtHandle.class, Consumer.class, "watcher");

  private final CrdtKey key;
  private final NameSlot slot;
  private final FunctionUse use;
  private final long keyHash;
  private volatile SessionRecords sessions = new SessionRecords();
  private final Durability durability;
  private final Unsaved unsaved = new Unsaved();
  private volatile Published published;
  private volatile Published durable;
  private volatile @Nullable Mailbox<CrdtCommand> actor;
  private volatile boolean hadActor;
  private volatile boolean ending;

  /** Whether another node may have something of it that was written here. */
  private volatile boolean shared;

  /** Whether nobody was told of what a deletion left. */
  private volatile boolean withheld;

  /** Of which version of what a deletion left peers are known to have it, however long ago they said so. */
  private volatile Having having = Having.NOBODY;

  /** Told of the next change; null where none is to be told, or is told already. */
  private volatile @Nullable Consumer<CrdtKey> watcher;

  /** Null where nobody has watched it. */
  private volatile @Nullable Marks marks;

  /** A copy that nobody has written. */
  public CrdtHandle(
      CrdtKey key, NameSlot slot, FunctionUse use, Durability durability, boolean restored) {
    this(key, slot, use, durability, Published.empty(key.type(), restored));
  }

  /** A copy that is on disk in a state. */
  public CrdtHandle(
      CrdtKey key, NameSlot slot, FunctionUse use, Durability durability, Published saved) {
    this.key = key;
    this.slot = slot;
    this.use = use;
    this.keyHash = KeyHash.of(key);
    this.durability = durability;
    this.published = saved;
    this.durable = saved;
  }

  /** From now on operations and joins go straight to the actor. */
  public void startedAs(Mailbox<CrdtCommand> ref) {
    actor = ref;
  }

  /** From now on it needs no actor; {@link #startedAs} may follow. */
  public void rests() {
    actor = null;
    hadActor = true;
  }

  /** Its actor has asked its object to end it, or the object has decided. */
  public void ending(boolean isAsked) {
    ending = isAsked;
  }

  /** Whether a message would keep its actor from {@link #ending}. */
  public boolean isEnding() {
    return ending;
  }

  /** Whether it {@link #rests} since it came into memory. */
  public boolean hadActor() {
    return hadActor;
  }

  @Override
  public CrdtKey key() {
    return key;
  }

  /** See {@link KeyHash}. */
  public long keyHash() {
    return keyHash;
  }

  /** Outlive a restart of the actor, as the state does. */
  public SessionRecords sessions() {
    return sessions;
  }

  /** Goes on from what sessions did to a copy before this one. */
  public void goOnFrom(SessionRecords before) {
    sessions = before;
  }

  /** Whether a session did something here that may have to be told again. */
  public boolean hasSessions() {
    return !sessions.isEmpty();
  }

  public NameSlot slot() {
    return slot;
  }

  public FunctionUse use() {
    return use;
  }

  /** Whether there is an actor; none is needed for a copy that nobody has written, that nobody changes, or of which a deletion left all there is. */
  public boolean isStarted() {
    return actor != null;
  }

  /** The actor as it is now; null where there is none. */
  public @Nullable Mailbox<CrdtCommand> actorOrNull() {
    return actor;
  }

  /** Tells the actor something; false where there is none. */
  public boolean tell(CrdtCommand command) {
    Mailbox<CrdtCommand> now = actor;
    return now != null && now.offer(command);
  }

  /**
   * Runs an action, which must only send a message, once other nodes can be told of all that this copy has now.
   *
   * @return false where that is so already: the action does not run then
   */
  public boolean flush(Runnable flushed) {
    if (tell(new CrdtCommand.Flush(flushed))) {
      return true;
    }
    // Its object may have joined something to it.
    if (isSaved()) {
      return false;
    }
    durability.whenSaved(flushed);
    return true;
  }

  /**
   * Another node may get something of this copy. To be called before its state is read for that: so whoever drops a copy because nobody else has any of it
   * either sees this, or has deleted what is read.
   */
  public void share() {
    if (!shared) {
      shared = true;
    }
  }

  /** Whether another node may have something of it. */
  public boolean isShared() {
    return shared || published.joinedVersion() > 0;
  }

  @Override
  public boolean isOnlyHere() {
    // In this order: whoever shares it from now on sees no more than what is left.
    return isLeft() && !isShared();
  }

  /** Nobody is told of what a deletion left here, as nobody else has anything of the CRDT. */
  public void withhold() {
    withheld = true;
  }

  /** Whether nobody was told of what a deletion left; from now on somebody is. */
  public boolean endsWithholding() {
    boolean before = withheld;
    withheld = false;
    return before;
  }

  /** Whether there is more than what a deletion left. */
  public boolean hasContent() {
    return published.isLive();
  }

  /** Whether a deletion left all there is. */
  public boolean isTombstone() {
    return published.isTombstone();
  }

  /** By its key, so that whoever goes through a set of copies meets them in the same order in each process. */
  @Override
  public int hashCode() {
    return Long.hashCode(keyHash);
  }

  /** A peer has a version of the copy, which counts where a deletion left all there is. */
  public synchronized void isWith(NodeId peer, long version) {
    Set<NodeId> before = having.version() == version ? having.peers() : Set.of();
    if (version == published.version() && isTombstone() && !before.contains(peer)) {
      Set<NodeId> peers = new HashSet<>(before);
      peers.add(peer);
      having = new Having(version, Set.copyOf(peers));
    }
  }

  @Override
  public boolean isLeft() {
    Published latest = published;
    return latest.isTombstone()
        && !latest.isEmptyWithDeadline()
        && durable.version() == latest.version();
  }

  @Override
  public long quietAtMs() {
    return published.quietAtMs();
  }

  @Override
  public boolean isWithAll(Collection<NodeId> holders) {
    Having now = having;
    return holders.isEmpty()
        || (now.version() == published.version() && now.peers().containsAll(holders));
  }

  /**
   * Whether this copy without an actor may go on on disk alone: it is all there, nobody waits for what sessions did to it, and nobody watches it.
   */
  public boolean mayLeave() {
    Published latest = published;
    return durability.keeps()
        && actor == null
        && latest == durable
        && !isWatched()
        && !sessions.areAwaited()
        && EvictedReplicas.mayHave(key.type(), latest);
  }

  private boolean isWatched() {
    @Nullable Marks now = marks;
    return now != null && !now.isEmpty();
  }

  /** Whether the state is in little memory already. */
  public boolean isPacked() {
    return published.isPacked();
  }

  /** Whether nobody asked for the state since this was called last, so that it may leave memory, or be packed. */
  public boolean endsUse() {
    return published.endsUse();
  }

  /**
   * Keeps a state that nobody uses in less memory; called by the object of a copy without an actor. Watches tell by the very state whether it changed, so theirs
   * stays.
   */
  public void pack() {
    Published latest = published;
    if (!latest.isPacked()
        && latest == durable
        && !isWatched()
        && latest.state().weight() <= EvictedReplicas.MOST_BYTES) {
      latest.pack();
    }
  }

  /** The latest, which a crash may take back. */
  public Published published() {
    return published;
  }

  /** The latest that a crash cannot take back more than anything else here: all that other nodes are told of. */
  public Published durable() {
    return durable;
  }

  /**
   * The copy has another state, or more is known of it.
   *
   * @param delta what changed; null where the state is the same, or less as some of it is over
   */
  public void publish(Published latest, @Nullable Crdt<?> delta) {
    long before = published.version();
    published = latest;
    if (!durability.keeps()) {
      durable = latest;
      tellOthers();
      tellWatches();
      return;
    }
    if (delta == null && latest.version() != before) {
      // Nobody is told what was cleared: what was gathered does not lead there.
      unsaved.lost();
    }
    if (unsaved.add(delta, before, latest)) {
      durability.changed(this);
    }
    if (!durability.isStrict()) {
      tellWatches();
    }
  }

  /** Peers were asked about a copy that has no actor, or have to be asked again; called by its object. */
  public void restored(boolean asked) {
    Published latest = published;
    if (latest.restored() != asked) {
      publish(latest.restored(asked), null);
    }
  }

  /** Hides the expired data of a replica that has no actor; called by its object. */
  public void expired(long nowMs) {
    Published latest = published;
    Published now = latest.asOf(nowMs);
    if (!latest.equals(now)) {
      publish(now, null);
    }
  }

  /** Returns true if a purge would remove expired data now. */
  public boolean isPurgeDue(long nowMs, BooleanSupplier peersInSync) {
    Published latest = published;
    return latest.expires()
        && !ExpiryTimer.purged(latest.state(), nowMs, peersInSync).equals(latest.state());
  }

  @Override
  public boolean isOver(long nowMs) {
    Published latest = published;
    return latest.isTombstone()
        // Without an id or deadlines, an empty state is the result of a purge.
        && (latest.expires() || latest.replica() == null)
        && latest.state().cleared(nowMs - Deadlines.RETENTION_MS).isEmpty();
  }

  /** A batch is decided, and will have this state published: what is written from now on has it. */
  public void decided(Crdt<?> state, @Nullable ReplicaId replica) {
    if (durability.keeps() && unsaved.decide(state, replica)) {
      durability.changed(this);
    }
  }

  /** For the storage, which writes it and then tells {@link #saved} or {@link #notSaved}. */
  public ToSave takeUnsaved() {
    return unsaved.take(durable.version(), this::published);
  }

  /** What was taken is on disk. */
  public void saved(Published latest) {
    durable = latest;
    tellOthers();
    if (durability.isStrict()) {
      tellWatches();
    }
  }

  /** What was taken could not be written. */
  public void notSaved() {
    unsaved.lost();
  }

  /** Looks for those to be told only after the state can be seen: see {@link io.miso.node.replication.digest.DigestIndex}. */
  private void tellOthers() {
    Consumer<CrdtKey> told = watcher;
    if (told != null && WATCHER.compareAndSet(this, told, null)) {
      told.accept(key);
    }
  }

  /** What other nodes are told of. */
  @Override
  public @Nullable CopyDigest digest(Consumer<CrdtKey> whenChanged) {
    watcher = whenChanged;
    return CopyDigest.of(key, keyHash, durable);
  }

  @Override
  public synchronized Marks marks() {
    if (marks == null) {
      marks = new Marks();
    }
    return marks;
  }

  private void tellWatches() {
    @Nullable Marks watched = marks;
    if (watched != null) {
      watched.set();
    }
  }

  /** The latest that lists and watches tell functions of. */
  @Override
  public Crdt<?> visible() {
    return (durability.isStrict() && durability.refusal().isEmpty() ? durable : published).shown();
  }

  /** For operations on a name that answers for another type. */
  public Refused otherType() {
    return slot.otherType(key);
  }

  /** Whether the name answers for this type and the state carries content. */
  public boolean listed() {
    return visible().isLive() && slot.answersFor(key.type());
  }

  /**
   * The state for a read that need not wait: restored, and of the type the name answers for. Where functions are told only of what is on disk,
   * all of it has to be.
   *
   * @param clock for what may be over
   */
  public Optional<Crdt<?>> readable(NodeClock clock) {
    Published latest = published;
    boolean tellable = !durability.isStrict() || latest.version() == durable.version();
    return latest.restored() && tellable && slot.answersFor(key.type())
        ? Optional.of(latest.expires() ? latest.at(clock.millis()) : latest.state())
        : Optional.empty();
  }

  /** Whether other nodes may be told of the latest state, and all that is known of it. */
  public boolean isSaved() {
    Published latest = published;
    Published saved = durable;
    return latest.version() == saved.version() && latest.restored() == saved.restored();
  }
}
