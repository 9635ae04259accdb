package io.miso.node.replication.exchange;

import io.miso.crdt.CrdtType;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Damage;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.engine.table.LastNumbers;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.outbox.DueStates;
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.site.Prefixes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of a {@link CrdtTable} as peers may see them. A damaged replica has no state to send,
 * so a sync that covers it fails.
 */
sealed class TableCopies implements Copies permits UplinkCopies {
  final CrdtTable table;

  private final BooleanSupplier knowsDocuments;

  TableCopies(CrdtTable table, BooleanSupplier knowsDocuments) {
    this.table = table;
    this.knowsDocuments = knowsDocuments;
  }

  @Override
  public @Nullable Copy of(CrdtKey key) {
    try {
      CrdtHandle handle = table.get(key);
      return handle == null ? null : copy(handle);
    } catch (DamagedReplicaException damage) {
      return null;
    }
  }

  @Override
  public boolean maySend(ObjectKey object, String name) {
    return isReplicated(object.function());
  }

  @Override
  public boolean maySend(CrdtKey key) {
    return isReplicated(key.object().function()) && isOfKnownType(key);
  }

  private boolean isOfKnownType(CrdtKey key) {
    return key.type() != CrdtType.DOCUMENT || knowsDocuments.getAsBoolean();
  }

  @Override
  public boolean withholdsTypes(String function) {
    return !knowsDocuments.getAsBoolean() && table.mayHaveDocuments(function);
  }

  @Override
  public boolean withholdsTypes(Covered covered) {
    ObjectKey object = covered.object();
    CrdtKey crdt = covered.crdt();
    if (crdt != null) {
      return !isOfKnownType(crdt);
    }
    return withholdsTypes(object.function())
        && ((table.evictedTypes(object.function()).contains(CrdtType.DOCUMENT)
                && table.mayHaveStored(object))
            || table.here(object).stream()
                .anyMatch(
                    each -> each.type() == CrdtType.DOCUMENT && each.published().isLive()));
  }

  /** A function with failover travels only in its primary's feed. */
  final boolean isReplicated(String function) {
    return !table.ordered().contains(function);
  }

  @Override
  public Outbox.@Nullable Snapshot snapshot(CrdtKey key) {
    return maySend(key) ? Copies.super.snapshot(key) : Outbox.Snapshot.nothing(key);
  }

  @Override
  public List<Copy> ofObject(ObjectKey object) {
    return table.here(object).stream()
        .filter(replica -> maySend(replica.key()) && replica.damage() != Damage.LOST)
        .map(TableCopies::copy)
        .toList();
  }

  @Override
  public boolean isHere(CrdtKey key) {
    CrdtHandle handle = table.here(key);
    return handle != null && handle.durable().version() > 0;
  }

  @Override
  public List<Copy> asked(CrdtAddress address) {
    ObjectKey object = Frames.object(address);
    if (!maySend(object, address.getName())) {
      return List.of();
    }
    if (address.getName().isEmpty()) {
      return ofObject(object);
    }
    try {
      List<Copy> copies = new ArrayList<>(1);
      for (CrdtHandle replica : table.ofName(object, address.getName())) {
        if (isOfKnownType(replica.key())) {
          copies.add(copy(replica));
        }
      }
      return copies;
    } catch (DamagedReplicaException damage) {
      return List.of();
    }
  }

  @Override
  public boolean isCheapToRead(ObjectKey object, String name) {
    if (name.isEmpty()) {
      return false;
    }
    List<CrdtHandle> replicas = table.here(object, name);
    for (CrdtHandle replica : replicas) {
      if (replica.durable().weight() > DueStates.DIRECT_BYTES) {
        return false;
      }
    }
    return !replicas.isEmpty()
        || !table.mayHaveStored(object)
        || !table.stored().mayContain(object, name);
  }

  @Override
  public boolean areSaved(CrdtAddress asked) {
    ObjectKey object = Frames.object(asked);
    return (asked.getName().isEmpty() ? table.here(object) : table.here(object, asked.getName()))
        .stream().allMatch(CrdtHandle::isSaved);
  }

  @Override
  public boolean areOwnChangesSaved(CrdtAddress asked) {
    return !anyChangedHere(asked, replica -> !replica.isSaved());
  }

  @Override
  public boolean isRecent(CrdtAddress asked, long nowMs) {
    return anyChangedHere(asked, replica -> nowMs < replica.quietAtMs() || !replica.isSaved());
  }

  private boolean anyChangedHere(CrdtAddress asked, Predicate<CrdtHandle> test) {
    for (CrdtHandle replica : table.here(Frames.object(asked), asked.getName())) {
      if (replica.published().hasLocalChanges() && test.test(replica)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean isTombstone(CrdtKey key) {
    CrdtHandle handle = table.here(key);
    if (handle != null || table.countEvictedTombstones(key.object().function()) == 0) {
      return handle != null && handle.isTombstone();
    }
    return table.read(key.object(), key.name()).digests().stream()
        .anyMatch(each -> each.isTombstone() && each.key().equals(key));
  }

  @Override
  public List<CrdtKey> predecessors(CrdtKey key) {
    CrdtHandle handle = table.here(key);
    return handle == null || handle.namesakes().isEmpty() || !handle.hasContent()
        ? List.of()
        : handle.namesakes().stream()
            .filter(CrdtHandle::isTombstone)
            .map(CrdtHandle::key)
            .toList();
  }

  @Override
  public @Nullable Published peek(CrdtKey key) {
    CrdtHandle handle = table.here(key);
    return handle == null ? null : handle.published();
  }

  @Override
  public long count(String function) {
    return table.count(function);
  }

  @Override
  public LastNumbers lastNumbers(String function) {
    return table.lastNumbers(function);
  }

  @Override
  public boolean mayHaveChanged(CrdtKey key, long number) {
    return isNewerInMemory(key, number)
        || (lastNumbers(key.object().function()).ofEvicted() > number && table.isEvicted(key));
  }

  private boolean isNewerInMemory(CrdtKey key, long number) {
    CrdtHandle handle = table.here(key);
    return handle != null
        && handle.number() > number
        && handle.durable().version() > 0
        && !handle.isOnlyHere();
  }

  @Override
  public ChangeCursor changes(String function, ChangeCursor.Selection selection, long nowMs) {
    return ChangeCursor.of(table, function, outgoing(function), selection, nowMs);
  }

  /** Returns the part of a function that the peer may receive. */
  Prefixes outgoing(String function) {
    return isReplicated(function) ? Prefixes.ALL : Prefixes.NONE;
  }

  @Override
  public ChangeCursor changes(ObjectKey object, long above, long nowMs) {
    return ChangeCursor.of(table, object, outgoing(object.function()), above, nowMs);
  }

  @Override
  public Optional<ChangeCursor> evictedChanges(ObjectKey object, long above, long nowMs) {
    return maySend(object, "")
            && lastNumbers(object.function()).ofEvicted() > above
            && table.mayHaveStored(object)
        ? Optional.of(
            ChangeCursor.ofEvicted(table, object, outgoing(object.function()), above, nowMs))
        : Optional.empty();
  }

  private static Copy copy(CrdtHandle handle) {
    handle.share();
    boolean isCurrent = handle.isOfCurrentEra();
    Published saved = handle.durable();
    return new Copy(handle.key(), isCurrent || !saved.restored() ? saved : saved.restored(false));
  }
}
