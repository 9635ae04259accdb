package io.miso.node.engine.object;

import static java.util.Objects.requireNonNull;

import io.miso.node.engine.table.Intake.Incoming;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Applies the records of a primary's journal to one object. The records of each name keep their order. */
public final class ObjectReplay {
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
      loaded.forEach(name -> requireNonNull(records.get(name)).forEach(this::apply));
      if (rest.isEmpty()) {
        done.run();
      } else {
        load(rest, records, done);
      }
      unpin.run();
    });
  }

  private void apply(Incoming record) {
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
      replica.updater(record.key().name()).replay(record.state(), record.isFull());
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
