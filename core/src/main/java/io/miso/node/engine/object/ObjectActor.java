package io.miso.node.engine.object;

import io.miso.node.engine.loop.Actor;
import io.miso.node.engine.loop.Usage;
import io.miso.node.operation.Outcome.Refused;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The actor of an active object: its mailbox, the debounce timer of its passivated CRDTs, and its active CRDTs as children. */
final class ObjectActor {
  private static final Duration IDLE_CHECK = Duration.ofSeconds(1);

  private final ObjectCore object;
  private final Shard shard;
  private final Actor actor;
  private final List<CrdtCore> children = new ArrayList<>(0);
  private @Nullable Debouncer debouncer;
  private final Deque<Request> queued = new ArrayDeque<>();

  ObjectActor(ObjectCore object) {
    this.object = object;
    this.shard = object.shard();
    this.actor = shard.actor.startChild("object");
    shard.active.add(this);
    shard.actors++;
    actor.tellEvery(this, IDLE_CHECK, this::passivateIdle);
  }

  boolean hasQueuedWork() {
    return !queued.isEmpty();
  }

  boolean hasQueuedWork(String function) {
    return hasQueuedWork() && object.function.name.equals(function);
  }

  /** Queues a request. One message runs all requests that are queued by then. */
  void tell(Request request) {
    queued.add(request);
    if (queued.size() == 1) {
      actor.tell(this::runQueued);
    }
  }

  private void runQueued() {
    while (!queued.isEmpty()) {
      queued.remove().run(object);
    }
  }

  Actor startChild(CrdtCore child) {
    children.add(child);
    shard.actors++;
    return actor.startChild("crdt");
  }

  /** Returns null if the timer is running with another interval. */
  @Nullable
  Debouncer debouncer(Duration interval) {
    if (debouncer == null) {
      debouncer = new Debouncer(shard, actor, interval, () -> debouncer = null);
    }
    return debouncer.interval().equals(interval) ? debouncer : null;
  }

  void refuseWaiting(Refused refused) {
    queued.forEach(request -> request.refuse(refused));
    queued.clear();
    children.forEach(child -> child.refuseWaiting(refused));
  }

  private void passivateIdle() {
    if (!shard.active.contains(this)) {
      return;
    }
    boolean urgent = shard.scope.heap().isTight();
    int before = children.size();
    children.removeIf(child -> child.passivateIfIdle(urgent));
    shard.actors -= before - children.size();
    if (children.isEmpty()
        && debouncer == null
        && queued.isEmpty()
        && (urgent || Usage.isIdle(object.usage, shard.clock.steadyMillis()))) {
      actor.cancel(this);
      actor.stop();
      shard.active.remove(this);
      shard.actors--;
      object.passivated();
    }
  }
}
