package io.miso.node.engine.transaction;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.node.engine.object.HiddenValues;
import io.miso.node.engine.object.ObjectCore;
import io.miso.node.engine.object.Replica;
import io.miso.node.engine.object.UnsentChanges;
import io.miso.node.engine.replica.Changes;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.ReplicaUpdater;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The changes that a transaction has made to the replicas of one object. Their names must be in memory. */
public final class UncommittedChanges {

  /** Up to this many parts are found without an index. */
  private static final int MAX_UNINDEXED = 8;

  /** The uncommitted changes of one replica. */
  final class Part implements Changes.Admission {
    final Replica replica;
    final Changes changes;
    private final ReplicaUpdater updater;
    private final boolean wasVisible;
    private final boolean wasHidden;

    private Part(Replica replica, String name) {
      this.replica = replica;
      this.updater = replica.updater(name);
      this.changes = updater.begin(this);
      this.wasVisible = changes.visible().isLive();
      this.wasHidden = wasVisible && !replica.ownsName();
    }

    @Override
    public @Nullable Refused refuseType() {
      Crdt<?> owner =
          replica.namesakes().isEmpty() ? null : lookup(replica.key().name());
      return owner == null ? null : replica.refuseUnlessOwner(owner.type());
    }

    @Override
    public <T> @Nullable T onViewed(Function<Changes, T> action) {
      String name = replica.key().name();
      Crdt<?> state = lookup(name);
      if (state == null || !replica.isViewOf(state)) {
        return null;
      }
      Changes owner = of(name, state.type());
      T result = action.apply(owner);
      count(true, owner);
      return result;
    }

    @Override
    public @Nullable Refused refuseCreation(@Nullable Update update) {
      // A CRDT that the object still counts keeps its place, unless this transaction reused it.
      boolean keepsPlace = replica.hasContent() && (created < 0 || !wasVisible);
      return keepsPlace ? null : object.refuseCreation(replica.key(), update, created);
    }
  }

  public final ObjectCore object;
  private final List<Part> parts = new ArrayList<>(1);
  private boolean isPublished;
  private @Nullable IdentityHashMap<CrdtHandle, Part> index;
  private boolean newNamesAreFetched = true;
  private int created;
  private String lastName = "";
  private @Nullable CrdtHandle lastFound;

  public UncommittedChanges(ObjectCore object) {
    this.object = object;
  }

  /** Sets whether the next name without a replica has had its initial fetch. A blind write leaves the fetch to a later read. */
  public void newNamesAreFetched(boolean fetched) {
    newNamesAreFetched = fetched;
  }

  /** Returns a replica of any type under a name. A command uses its key several times, and no replica leaves memory during a run. */
  @Nullable
  @SuppressWarnings({"ReferenceEquality", "StringEquality"}) // an equal name only costs a lookup
  public CrdtHandle any(String name) {
    if (name != lastName || lastFound == null) {
      lastName = name;
      lastFound = object.any(name);
      // A replica with uncommitted changes must not publish, so only the first use does this.
      if (lastFound != null
          && !lastFound.namesakes().isEmpty()
          && lastFound.namesakes().stream().noneMatch(this::has)) {
        HiddenValues.expireOwnerIfDue(lastFound);
      }
    }
    return lastFound;
  }

  public boolean hasNamesakes(String name) {
    CrdtHandle any = any(name);
    return any != null && !any.namesakes().isEmpty();
  }

  /** Returns the visible state under a name, whatever its type, or null if the name has no content. */
  @Nullable
  public Crdt<?> lookup(String name) {
    CrdtHandle any = any(name);
    if (any == null || any.namesakes().isEmpty()) {
      Crdt<?> visible = any == null ? null : visible(any);
      return visible != null && visible.isLive() ? visible : null;
    }
    List<CrdtHandle> replicas = any.namesakes();
    for (int i = 0; i < replicas.size(); i++) {
      Crdt<?> visible = visible(replicas.get(i));
      if (visible.isLive()) {
        return visible;
      }
    }
    return null;
  }

  /** Like {@code lookup(name) != null}, but decodes no packed state unless it may have expired or has namesakes. */
  public boolean hasContent(String name) {
    CrdtHandle any = any(name);
    if (any == null) {
      return false;
    }
    boolean isCurrent =
        any.namesakes().isEmpty() && !has(any) && any.published().isCurrent(nowMs());
    return isCurrent ? any.hasContent() : lookup(name) != null;
  }

  public Crdt<?> visible(CrdtHandle replica) {
    Part part = find(replica);
    if (part != null) {
      return part.changes.visible();
    }
    return decoded(replica).at(nowMs());
  }

  /** Returns the latest published version of a replica; see {@link Published#decoded}. */
  Published decoded(CrdtHandle replica) {
    return ((Replica) replica).decoded();
  }

  private long nowMs() {
    return object.shard().clock.millis();
  }

  public boolean has(CrdtHandle replica) {
    return find(replica) != null;
  }

  @SuppressWarnings("ReferenceEquality") // a name and type have one replica at a time
  private @Nullable Part find(CrdtHandle replica) {
    if (index != null) {
      return index.get(replica);
    }
    for (int i = 0; i < parts.size(); i++) {
      if (parts.get(i).replica == replica) {
        return parts.get(i);
      }
    }
    return null;
  }

  /** Returns the changes of a replica. After making one, call {@link #count}. */
  public Changes of(String name, CrdtType type) {
    return part(name, type).changes;
  }

  Part part(String name, CrdtType type) {
    CrdtHandle any = any(name);
    Replica replica = any != null && any.type() == type
        ? (Replica) any
        : obtain(new CrdtKey(object.key(), name, type), any);
    Part known = find(replica);
    return known == null ? add(new Part(replica, name)) : known;
  }

  /** @param any the result of {@link #any}, which the new replica may replace */
  private Replica obtain(CrdtKey crdt, @Nullable CrdtHandle any) {
    if (any != null && has(any)) {
      return object.obtainBeside(crdt, any.isFetched());
    }
    lastFound = null;
    return object.obtain(crdt, any == null ? newNamesAreFetched : any.isFetched());
  }

  private Part add(Part part) {
    parts.add(part);
    if (index != null) {
      index.put(part.replica, part);
    } else if (parts.size() > MAX_UNINDEXED) {
      IdentityHashMap<CrdtHandle, Part> all = new IdentityHashMap<>();
      parts.forEach(each -> all.put(each.replica, each));
      index = all;
    }
    return part;
  }

  /** Notes whether a change has created or deleted a CRDT. */
  public void count(boolean wasLive, Changes changes) {
    created += (changes.visible().isLive() ? 1 : 0) - (wasLive ? 1 : 0);
  }

  /** Returns the change in the number of the object's CRDTs. */
  public int created() {
    return created;
  }

  public boolean isOneReplica() {
    return parts.size() == 1;
  }

  public boolean hasChanges() {
    for (int i = 0; i < parts.size(); i++) {
      if (parts.get(i).changes.delta() != null) {
        return true;
      }
    }
    return false;
  }

  /** Publishes the changes, and makes them reach peers in one frame. */
  public void publish() {
    isPublished = true;
    if (parts.size() == 1) {
      parts.get(0).updater.commit(parts.get(0).changes);
      return;
    }
    List<Replica> changed = new ArrayList<>(parts.size());
    // Hidden values first, because their owner's expiry changes them.
    publish(part -> part.wasHidden, changed);
    // Then deletions, so that a name that changes its type never has two.
    publish(part -> !part.wasHidden && !part.changes.visible().isLive(), changed);
    publish(part -> !part.wasHidden && part.changes.visible().isLive(), changed);
    if (changed.size() > 1) {
      UnsentChanges.changedTogether(changed);
    }
  }

  private void publish(Predicate<Part> selected, List<Replica> changed) {
    for (Part part : parts) {
      if (part.changes.delta() != null && selected.test(part)) {
        part.updater.commit(part.changes);
        changed.add(part.replica);
      }
    }
  }

  /** Ends the work on the replicas and the object. */
  public void release() {
    for (int i = 0; i < parts.size(); i++) {
      Replica replica = parts.get(i).replica;
      // Discarded changes of the same transaction may have released the replica already.
      if (object.holds(replica)) {
        object.countUse(replica, 1, isPublished && parts.get(i).changes.delta() != null);
        object.settle(replica);
      }
    }
    object.release();
  }
}
