package io.miso.node.engine.expiry;

import io.miso.node.engine.loop.Countdowns;
import io.miso.node.engine.object.EngineScope;
import io.miso.node.engine.object.LifeCycle;
import io.miso.node.engine.object.ObjectCore;
import io.miso.node.engine.object.Replica;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.StoredReplicas.Numbered;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Drops the evicted tombstones that every holder has. It reads their numbers on the scanner, and has a page at a time loaded and dropped by the event loops. */
public final class EvictedTombstones {
  private static final int PAGE = 1_000;

  /** Tombstones that wait for an offline site are read in each pass, so the pause after one is this many times as long as its reading. */
  private static final int PAUSE_PER_WORK = 20;

  private final EngineScope scope;
  private final Executor scanner;
  private final BiConsumer<ObjectKey, Consumer<ObjectCore>> onObject;
  private final Deque<String> functions = new ArrayDeque<>();
  private @Nullable CrdtKey after;
  private boolean isPageOpen;
  private long workMs;
  private long nextPassMs = Long.MIN_VALUE;

  public EvictedTombstones(
      EngineScope scope, Executor scanner, BiConsumer<ObjectKey, Consumer<ObjectCore>> onObject) {
    this.scope = scope;
    this.scanner = scanner;
    this.onObject = onObject;
  }

  /** Starts a pass, or continues one that has waited for memory. */
  public void tick() {
    if (functions.isEmpty() && scope.clock().steadyMillis() >= nextPassMs) {
      workMs = 0;
      for (String function : scope.table().functions()) {
        if (scope.table().countEvictedTombstones(function) > 0
            && !scope.table().ordered().isFrozen(function)
            && scope
                .table()
                .beginTombstonePass(
                    function, scope.tombstones().bound(scope.replication().holders(function)))) {
          functions.add(function);
        }
      }
    }
    nextPage();
  }

  private void nextPage() {
    String function = functions.peek();
    if (function == null || isPageOpen || !scope.heap().admitsLoads()) {
      return;
    }
    long beganMs = scope.clock().steadyMillis();
    List<Numbered> page = scope.table().stored().tombstones(function, after, PAGE);
    after = page.size() < PAGE ? null : page.get(PAGE - 1).key();
    if (after == null) {
      functions.remove();
    }
    Map<ObjectKey, List<String>> due = select(function, page);
    long nowMs = scope.clock().steadyMillis();
    workMs += due.isEmpty() ? nowMs - beganMs : 0;
    nextPassMs = nowMs + PAUSE_PER_WORK * workMs;
    isPageOpen = true;
    Runnable next = Countdowns.of(due.size() + 1, () -> scanner.execute(this::pageEnded));
    due.forEach((key, names) -> onObject.accept(
        key, object -> object.loadAll(names, loaded -> drop(object, loaded), next)));
    next.run();
  }

  private void pageEnded() {
    isPageOpen = false;
    nextPage();
  }

  private Map<ObjectKey, List<String>> select(String function, List<Numbered> page) {
    Holders holders = scope.replication().holders(function);
    Map<ObjectKey, List<String>> due = new LinkedHashMap<>();
    for (Numbered each : page) {
      CrdtKey key = each.key();
      if (scope.table().here(key) != null) {
        continue;
      }
      if (scope.tombstones().mayGo(key, each.number(), holders)
          && !scope.table().listeners().need(key, each.number())) {
        due.computeIfAbsent(key.object(), object -> new ArrayList<>()).add(key.name());
      } else {
        scope.table().keepEvictedTombstone(function, each.number());
      }
    }
    return due;
  }

  /** Runs on the object's loop. A replica may have changed since its number was read, and there may be a new holder. */
  private void drop(ObjectCore object, List<String> names) {
    Holders holders = scope.replication().holders(object.key().function());
    for (String name : names) {
      for (CrdtHandle each : object.replicas.ofName(name)) {
        Replica replica = (Replica) each;
        if (replica.state() == LifeCycle.TOMBSTONE && scope.tombstones().mayGo(replica, holders)) {
          object.drop(replica);
        }
      }
    }
  }
}
