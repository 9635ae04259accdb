package io.miso.node.engine;

import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.replica.CrdtCommand.Operation;
import io.miso.node.operation.CrdtKey;
import io.miso.node.runtime.Runner;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Operations on CRDTs of one object that need an actor while the heap has no room, and copies that nobody uses are leaving it: they wait a moment, in order, instead of
 * being refused or filling it.
 */
final class WaitingForRoom {

  /** Of an operation that would be refused. */
  private static final long PATIENCE_MS = 5_000;

  private record Waiting(CrdtKey crdt, Deque<Operation> operations, long sinceMs) {}

  private final ObjectScope scope;
  private final Runner<Consumer<ObjectCore>> runner;
  private final BiConsumer<CrdtKey, Operation> deliver;
  private final boolean creates;
  private final Map<CrdtKey, Waiting> all = new LinkedHashMap<>();
  private int count;

  /**
   * @param creates whether the CRDTs are new, so that a full heap refuses them
   * @param deliver takes an operation that has waited
   */
  WaitingForRoom(
      ObjectScope scope,
      Runner<Consumer<ObjectCore>> runner,
      boolean creates,
      BiConsumer<CrdtKey, Operation> deliver) {
    this.creates = creates;
    this.scope = scope;
    this.runner = runner;
    this.deliver = deliver;
  }

  /** Whether the operation waits; false where it is to be done, or refused, now. */
  boolean takes(CrdtKey crdt, Operation operation) {
    boolean hasToWait = scope.heap().isCrowded() || (isRefused() && scope.heap().isEmptying());
    if ((!hasToWait && all.isEmpty()) || count >= scope.settings().limits().stashedOperations()) {
      return false;
    }
    if (all.isEmpty()) {
      runner.tellAfter(this, HeapRoom.LOOK_AGAIN, object -> goOn());
    }
    all.computeIfAbsent(crdt, key -> new Waiting(key, new ArrayDeque<>(1), nowMs()))
        .operations()
        .add(operation);
    count++;
    return true;
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  boolean has(CrdtKey crdt) {
    return all.containsKey(crdt);
  }

  /** A CRDT gets an actor, for whatever reason: answers what waits for it, which nothing may overtake. The operation that is being delivered is among it. */
  Collection<Operation> release(CrdtKey crdt) {
    Waiting released = all.remove(crdt);
    if (released == null) {
      return List.of();
    }
    count -= released.operations().size();
    return released.operations();
  }

  private void goOn() {
    while (!all.isEmpty()) {
      Waiting first = all.values().iterator().next();
      if (first.operations().isEmpty()) {
        all.remove(first.crdt());
      } else if (nowMs() - first.sinceMs() < patienceMs()) {
        break;
      } else {
        deliver.accept(first.crdt(), first.operations().element());
        if (all.containsKey(first.crdt())) { // answered without an actor
          first.operations().remove();
          count--;
        }
      }
    }
    if (!all.isEmpty()) {
      runner.tellAfter(this, HeapRoom.LOOK_AGAIN, object -> goOn());
    }
  }

  private long patienceMs() {
    if (isRefused()) {
      return PATIENCE_MS;
    }
    return scope.heap().isCrowded() ? HeapRoom.CROWDED_PATIENCE_MS : 0;
  }

  private boolean isRefused() {
    return creates && scope.heap().isFull();
  }

  private long nowMs() {
    return scope.copies().clock().steadyMillis();
  }
}
