package io.miso.node.trigger;

import io.miso.crdt.AppendLog;
import io.miso.crdt.CrdtType;
import io.miso.crdt.LogProgress;
import io.miso.node.engine.loop.Countdowns;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of one key as they are on this node's disk. A receiver, like a peer, must not see what a crash could undo.
 *
 * @param values the states of all types but the log, by type number
 * @param log includes the entries that have expired and are still retained
 * @param number the commit of the last change
 * @param isLatest false if later changes wait for their commit
 */
record Snapshot(
    List<Published> values,
    @Nullable Published log,
    long number,
    boolean isLatest,
    boolean isDamaged) {
  /** A read stops at this weight, because the states that it holds cannot be evicted. */
  private static final long MAX_READ_WEIGHT = 1 << 20;

  private static final Snapshot DAMAGED =
      new Snapshot(List.of(), null, ChangeNumbers.NONE, true, true);

  /** Reads at least one of some keys, and passes the result to the actor. */
  static void read(
      TriggerScope scope,
      String function,
      Collection<Key> keys,
      Consumer<Map<Key, Snapshot>> then) {
    Map<ObjectKey, List<String>> byObject = new LinkedHashMap<>();
    keys.forEach(key -> byObject
        .computeIfAbsent(key.object(function), same -> new ArrayList<>())
        .add(key.name()));
    Map<Key, Snapshot> found = new ConcurrentHashMap<>();
    AtomicLong weight = new AtomicLong();
    Runnable next = Countdowns.of(byObject.size(), scope.inActor(() -> then.accept(found)));
    byObject.forEach((object, names) -> scope
        .host
        .engine()
        .visit(
            object,
            names,
            loaded -> {
              for (String name : loaded.names()) {
                if (weight.get() >= MAX_READ_WEIGHT) {
                  return false;
                }
                List<CrdtHandle> replicas = loaded.replicas(name);
                found.put(
                    new Key(object.objectId(), name),
                    loaded.isDamaged(name) ? DAMAGED : ofIntact(replicas));
                replicas.forEach(replica -> weight.addAndGet(replica.published().weight()));
              }
              return true;
            },
            next));
  }

  private static Snapshot ofIntact(List<CrdtHandle> replicas) {
    try {
      return of(replicas);
    } catch (DamagedReplicaException lostPage) {
      return DAMAGED;
    }
  }

  private static Snapshot of(List<CrdtHandle> replicas) {
    List<Published> values = new ArrayList<>(1);
    Published log = null;
    long number = ChangeNumbers.NONE;
    boolean isLatest = true;
    for (CrdtHandle replica : replicas) {
      // The state first, because a commit sets the number before the state.
      Published saved = replica.durable();
      number = Math.max(number, replica.number());
      isLatest &= saved.version() == replica.published().version();
      if (replica.type() == CrdtType.LOG) {
        log = saved;
        if (!isLatest) {
          // Otherwise no state of a busy log would inherit the index.
          LogProgress.prepare((AppendLog) replica.published().state());
        }
      } else if (saved.version() > 0) {
        values.add(saved);
      }
    }
    return new Snapshot(values, log, number, isLatest, false);
  }

  boolean hasReplicas() {
    return !values.isEmpty() || (log != null && log.version() > 0);
  }

  AppendLog entries() {
    return log == null ? AppendLog.empty() : (AppendLog) log.state();
  }

  /** Returns true if the key exists for clients. */
  boolean isLive(long timeMs) {
    return (log != null && log.asOf(timeMs).isLive())
        || values.stream().anyMatch(value -> value.asOf(timeMs).isLive());
  }
}
