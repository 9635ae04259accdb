package io.miso.node.engine.object;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.node.engine.loop.Countdowns;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Damage;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.operation.CrdtKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Applies the records of a primary's journal to one object. The records of each name keep their order. */
public final class ObjectReplay {
  private static final int MAX_REMOVED_ON_LOOP = 10_000;

  private final ObjectCore object;
  private final Runnable failed;

  /** Null if a replica that may have lost pages is replaced at once. */
  private final @Nullable Repairs repairs;

  /** Repairs collections that may have lost pages. */
  public interface Repairs {
    /** Runs an action on the object's loop, after one attempt with any result. Call this on that loop. */
    void afterAttempt(CrdtKey key, Runnable action);
  }

  private ObjectReplay(ObjectCore object, Runnable failed, @Nullable Repairs repairs) {
    this.repairs = repairs;
    this.object = object;
    this.failed = failed;
  }

  /**
   * Starts the replay, on the object's loop.
   *
   * @param repairs null if the records need none of the present states
   * @param failed runs before {@code done} if a record could not be applied
   */
  public static void start(
      ObjectCore object,
      List<Incoming> records,
      @Nullable Repairs repairs,
      Runnable failed,
      Runnable done) {
    Map<String, List<Incoming>> byName = new LinkedHashMap<>();
    for (Incoming record : records) {
      byName.computeIfAbsent(record.key().name(), name -> new ArrayList<>(1)).add(record);
    }
    new ObjectReplay(object, failed, repairs).load(List.copyOf(byName.keySet()), byName, done);
  }

  private void load(List<String> names, Map<String, List<Incoming>> records, Runnable done) {
    object.whenLoaded(names, LoadGroup.Purpose.REQUEST, (loaded, rest) -> {
      // The pin keeps the object while its last replica is removed.
      Runnable unpin = object.backlog().pin(Backlog.WHOLE_OBJECT);
      List<List<Incoming>> byName =
          loaded.stream().map(name -> requireNonNull(records.get(name))).toList();
      List<Runnable> unpins = new ArrayList<>(0);
      List<Incoming> removals = new ArrayList<>(0);
      byName.stream()
          .map(own -> own.get(0))
          .filter(first -> removesMany(first) && suspect(first) == null)
          .forEach(removals::add);
      if (!removals.isEmpty()) {
        loaded.forEach(name -> unpins.add(object.backlog().pin(name)));
      }
      LargeJoin.prepare(object, removals, prepared -> {
        Runnable next = Countdowns.of(byName.size() + 1, () -> {
          if (rest.isEmpty()) {
            done.run();
          } else {
            load(rest, records, done);
          }
          unpin.run();
        });
        byName.forEach(own -> applyAll(own, prepared, next));
        unpins.forEach(Runnable::run);
        next.run();
      });
    });
  }

  /** Applies the records of one name. If it may have lost a page, the remaining ones wait for one attempt to repair it. */
  private void applyAll(List<Incoming> own, List<LargeJoin> prepared, Runnable done) {
    for (int i = 0; i < own.size(); i++) {
      Incoming record = own.get(i);
      CrdtKey suspect = repairs == null ? null : suspect(record);
      if (suspect == null && !apply(record, prepared)) {
        suspect = record.key();
      }
      if (suspect != null) {
        List<Incoming> remaining = own.subList(i, own.size());
        requireNonNull(repairs)
            .afterAttempt(suspect, () -> start(object, remaining, null, failed, done));
        return;
      }
    }
    done.run();
  }

  /** Returns the replica under a record's name whose pages are being checked, or null. */
  private @Nullable CrdtKey suspect(Incoming record) {
    String name = record.key().name();
    if (object.backlog().damaged(name) == null) {
      return null;
    }
    return object.ofName(name).stream()
        .filter(each -> each.damage() == Damage.SUSPECTED)
        .map(CrdtHandle::key)
        .findFirst()
        .orElse(null);
  }

  /** Other records stay on the loop, because the primary's replies wait for them. */
  private static boolean removesMany(Incoming record) {
    Crdt<?> delta = record.state();
    return !record.isFull()
        && delta.context().hasMoreDotsThan(2L * delta.entryCount() + MAX_REMOVED_ON_LOOP);
  }

  /** Returns false if the record has met a lost page, and has to wait for the repair. */
  private boolean apply(Incoming record, List<LargeJoin> prepared) {
    if (object.replaceDamaged(record.key().name(), () -> {})) {
      failed.run();
    }
    boolean isRemoval = record.isFull() && record.state().isEmpty();
    Replica known = object.find(record.key());
    if (isRemoval && (known == null || known.state() == LifeCycle.ABSENT)) {
      return true;
    }
    Replica replica = known == null ? object.obtain(record.key(), true) : known;
    try {
      replica
          .updater(record.key().name())
          .replay(
              record.state(),
              record.isFull(),
              own -> LargeJoin.join(replica, own, record, prepared));
    } catch (RuntimeException bug) {
      if (bug instanceof DamagedReplicaException && repairs != null) {
        return false;
      }
      object.failed(replica, bug);
      failed.run();
    }
    if (isRemoval && replica.state() == LifeCycle.TOMBSTONE) {
      object.drop(replica);
    }
    object.reconsider(replica);
    return true;
  }
}
