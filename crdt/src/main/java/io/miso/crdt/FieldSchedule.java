package io.miso.crdt;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * An index of a map's {@link ExpiringField}s by the time of their next event, so that an event costs only as much as the fields that it affects. Immutable, and
 * not part of the state.
 *
 * @param timeMs the time for which the fields have computed their visible values
 * @param fields the number of expiring fields
 * @param emptied the number of them that are empty but still have a deadline
 * @param expiries the fields by {@link Store#nextMs}
 * @param purges the fields by {@link Store#purgeDueMs}
 * @param syncedPurges the fields by {@link Store#syncedPurgeDueMs}
 */
record FieldSchedule(
    long timeMs,
    int fields,
    int emptied,
    FieldQueue expiries,
    FieldQueue purges,
    FieldQueue syncedPurges) {

  static final FieldSchedule NONE =
      new FieldSchedule(Long.MIN_VALUE, 0, 0, FieldQueue.NONE, FieldQueue.NONE, FieldQueue.NONE);

  /** Returns the schedule after a field's store was replaced. */
  FieldSchedule with(Field field, Store<?> before, Store<?> after) {
    if (!(before instanceof ExpiringField) && !(after instanceof ExpiringField)) {
      return this;
    }
    int count = fields + expiring(after) - expiring(before);
    return count == 0
        ? NONE
        : new FieldSchedule(
            timeMs,
            count,
            emptied + emptied(after) - emptied(before),
            expiries.moved(field, before.nextMs(), after.nextMs()),
            purges.moved(field, before.purgeDueMs(), after.purgeDueMs()),
            syncedPurges.moved(field, before.syncedPurgeDueMs(), after.syncedPurgeDueMs()));
  }

  private static int expiring(Store<?> store) {
    return store instanceof ExpiringField ? 1 : 0;
  }

  private static int emptied(Store<?> store) {
    return store instanceof ExpiringField field && field.visible().isEmptyWithDeadline() ? 1 : 0;
  }

  FieldSchedule at(long atMs) {
    return new FieldSchedule(atMs, fields, emptied, expiries, purges, syncedPurges);
  }

  /** Returns true if the fields' visible values are valid at the given time. */
  boolean isValidAt(long atMs) {
    return fields == 0 || atMs == timeMs || (atMs > timeMs && atMs < expiries.first());
  }

  /** Returns the fields from which a purge may remove something. */
  List<Field> dueFor(Purge.Scope scope) {
    long dueMs = Purge.afterRetention(scope.cutoffMs());
    Set<Field> due = new LinkedHashSet<>(purges.until(dueMs));
    if (scope.inSync()) {
      due.addAll(syncedPurges.until(dueMs));
    }
    return List.copyOf(due);
  }
}
