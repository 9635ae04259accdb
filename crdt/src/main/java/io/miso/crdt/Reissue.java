package io.miso.crdt;

import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Adjusts a state whose writes are issued again under other replica ids, so that their tombstone does not remove them. Not for a {@link BoundedCounter}. */
public final class Reissue {
  private Reissue() {}

  /** Returns true if two states have different writes under one dot. The time is proportional to the size of the first. Counters and maps are not compared. */
  public static boolean collides(Crdt<?> state, Crdt<?> current) {
    if (((CausalCrdt<?, ?>) state).store() instanceof LiveStore<?, ?> own
        && ((CausalCrdt<?, ?>) current).store() instanceof LiveStore<?, ?> others) {
      for (Live<?> live : own.dots()) {
        Live<?> other = others.dots().get(live.dot());
        if (other != null && !other.write().equals(live.write())) {
          return true;
        }
      }
    }
    return false;
  }

  /** Adds the later edits of a document that still has the same root. They depend on that root, and would otherwise be deleted with it. */
  public static Crdt<?> withDependents(Crdt<?> state, Crdt<?> current) {
    return state instanceof Document document
            && current instanceof Document later
            && !Collections.disjoint(document.store().roots(), later.store().roots())
        ? document.join(later)
        : state;
  }

  /** Forgets the replicas whose writes were all removed. Under other ids, those removals could hit writes that were reissued earlier. */
  public static Crdt<?> withoutRemovedReplicas(Crdt<?> state) {
    CausalCrdt<?, ?> causal = (CausalCrdt<?, ?>) state;
    Set<ReplicaId> removed = new HashSet<>(state.replicas());
    removed.removeAll(state.writers());
    causal.store().dots().replicas().forEach(removed::remove);
    return causal.without(removed);
  }

  /** Makes the consumer groups of a log count the entries that they have read as read under the new ids too. */
  public static AppendLog withCursorsFor(AppendLog log, UnaryOperator<ReplicaId> newId) {
    Map<Dot, Cell> cells = new LinkedHashMap<>();
    log.forEachLive((dot, cell) -> cells.put(dot, withCursorFor(cell, newId)));
    return log.rebuilt(cells, log.context()).withMetadata(log.deadlines(), log.writeTimes());
  }

  private static Cell withCursorFor(Cell cell, UnaryOperator<ReplicaId> newId) {
    LogKey key = LogKey.decode(cell.key());
    if (key == null
        || (key.section() != LogKey.Section.GROUP && key.section() != LogKey.Section.CURSOR)) {
      return cell;
    }
    LogCursor old = Objects.requireNonNull(LogCursor.decode(cell.value()));
    CausalContext renamed = CausalContext.ofRanges(old.passed().ranges().stream()
        .map(range -> new DotRange(newId.apply(range.replica()), range.first(), range.last()))
        .toList());
    LogCursor cursor = new LogCursor(
        old.creation(),
        old.epoch(),
        old.floor(),
        old.last(),
        old.entriesRead(),
        old.passed().join(renamed));
    return new Cell(cell.kind(), cell.key(), cell.stamp(), cursor.encode(), null);
  }

  /**
   * Prepares a state for a join with a later use of its name. Its deadlines do not apply to the content of that use, and the passed deadlines of that use do not apply to its writes.
   *
   * @param state the state {@link Crdt#at} the given time
   * @param current the later use at the same time
   */
  public static Crdt<?> beside(Crdt<?> state, Crdt<?> current, long nowMs) {
    WriteTimes times = state.writeTimes();
    for (ReplicaId replica : state.replicas()) {
      if (times.get(replica) != WriteTimes.UNKNOWN) {
        times = times.with(replica, nowMs);
      }
    }
    Crdt<?> content =
        state instanceof ORMap map && map.expires() ? fieldsBeside(map, (ORMap) current) : state;
    return content.withMetadata(confined(state.deadlines(), state, current), times);
  }

  private static ORMap fieldsBeside(ORMap map, ORMap current) {
    Map<Field, Crdt<?>> expiring = map.expiringFields();
    expiring.replaceAll((field, own) -> own.withMetadata(
        confined(own.deadlines(), map.get(field), current.get(field)), own.writeTimes()));
    return ORMap.of(map.entries(), expiring, map.context());
  }

  /** A deleted lifetime applies only to its members, so the writers that expire with it become members. */
  private static Deadlines confined(Deadlines deadlines, Crdt<?> value, Crdt<?> current) {
    if (deadlines.isEmpty() || value.writers().containsAll(current.writers())) {
      return deadlines;
    }
    Expiration<?, ?> expiration = ((CausalCrdt<?, ?>) value).expiration();
    return deadlines
        .map(lifetime -> lifetime
            .withMembers(value.writers().stream()
                .filter(writer -> expiration.deadlineOf(writer) == lifetime.deadlineMs())
                .toList())
            .deleted())
        .withObserved(deadlines.observed().orElse(null));
  }
}
