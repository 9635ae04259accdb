package io.miso.node.engine.object;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.node.engine.table.Intake.Incoming;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Applies the records of a primary's journal to one object. The records of each name keep their order. */
public final class ObjectReplay {
  private static final int MAX_REMOVED_ON_LOOP = 10_000;

  private final ObjectCore object;
  private final Runnable failed;

  private ObjectReplay(ObjectCore object, Runnable failed) {
    this.object = object;
    this.failed = failed;
  }

  /**
   * Starts the replay, on the object's loop.
   *
   * @param failed runs before {@code done} if a record could not be applied
   */
  public static void start(
      ObjectCore object, List<Incoming> records, Runnable failed, Runnable done) {
    Map<String, List<Incoming>> byName = new LinkedHashMap<>();
    for (Incoming record : records) {
      byName.computeIfAbsent(record.key().name(), name -> new ArrayList<>(1)).add(record);
    }
    new ObjectReplay(object, failed).load(List.copyOf(byName.keySet()), byName, done);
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
          .filter(ObjectReplay::removesMany)
          .forEach(removals::add);
      if (!removals.isEmpty()) {
        loaded.forEach(name -> unpins.add(object.backlog().pin(name)));
      }
      LargeJoin.prepare(object, removals, prepared -> {
        byName.forEach(own -> own.forEach(record -> apply(record, prepared)));
        unpins.forEach(Runnable::run);
        if (rest.isEmpty()) {
          done.run();
        } else {
          load(rest, records, done);
        }
        unpin.run();
      });
    });
  }

  /** Other records stay on the loop, because the primary's replies wait for them. */
  private static boolean removesMany(Incoming record) {
    Crdt<?> delta = record.state();
    return !record.isFull()
        && delta.context().hasMoreDotsThan(2L * delta.entryCount() + MAX_REMOVED_ON_LOOP);
  }

  private void apply(Incoming record, List<LargeJoin> prepared) {
    if (object.replaceDamaged(record.key().name(), () -> {})) {
      failed.run();
    }
    boolean isRemoval = record.isFull() && record.state().isEmpty();
    Replica known = object.find(record.key());
    if (isRemoval && (known == null || known.state() == LifeCycle.ABSENT)) {
      return;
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
      object.failed(replica, bug);
      failed.run();
    }
    if (isRemoval && replica.state() == LifeCycle.TOMBSTONE) {
      object.drop(replica);
    }
    object.reconsider(replica);
  }
}
