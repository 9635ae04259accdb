package io.miso.node.engine.object;

import io.miso.node.engine.loop.Actor;
import io.miso.node.engine.loop.Usage;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.runtime.Core;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** The core of an object's actor: its queue of requests, the debounce timer of its passivated CRDTs, and its active CRDTs as children. */
public final class ActiveObject implements Core<ObjectCommand> {
  private static final Duration IDLE_CHECK = Duration.ofSeconds(1);

  private final ObjectCore object;
  private final Shard shard;
  final Actor<ObjectCommand> actor;
  private final List<CrdtCore> children = new ArrayList<>(0);
  private @Nullable Debouncer debouncer;
  private final Deque<Request> queued = new ArrayDeque<>();

  ActiveObject(ObjectCore object) {
    this.object = object;
    this.shard = object.shard();
    this.actor = new Actor<>(shard.clock, this);
    shard.actor.tell(() -> shard.actor.spawn("object", ObjectCommand.class, actor));
    shard.active.add(this);
    shard.budget.started();
    actor.tellEvery(this, IDLE_CHECK, new ObjectCommand.CheckIdle());
  }

  @Override
  public void handle(ObjectCommand message) {
    message.applyTo(this);
  }

  @Override
  public String subject() {
    return object.function.name + " " + object.key().objectId();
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
      actor.tell(new ObjectCommand.RunRequests(queued));
    }
  }

  void run(Queue<Request> requests) {
    while (!requests.isEmpty()) {
      requests.remove().run(object);
    }
  }

  /** Adds a child. Akka lets an actor start a child only while it handles a message. */
  void adopt(CrdtCore child) {
    children.add(child);
    shard.budget.started();
    actor.tell(new ObjectCommand.StartCrdt(child));
  }

  void spawn(CrdtCore child) {
    actor.spawn("crdt", CrdtCommand.class, child.actor());
  }

  /** Returns null if the timer is running with another interval. */
  @Nullable
  Debouncer debouncer(Duration interval) {
    if (debouncer == null) {
      debouncer = new Debouncer(
          shard, actor, ObjectCommand.SendChanges::new, interval, () -> debouncer = null);
    }
    return debouncer.interval().equals(interval) ? debouncer : null;
  }

  void refuseWaiting(Refused refused) {
    queued.forEach(request -> request.refuse(refused));
    queued.clear();
    children.forEach(child -> child.refuseWaiting(refused));
  }

  void passivateIdle() {
    if (!shard.active.contains(this)) {
      return;
    }
    boolean urgent = shard.scope.heap().isTight();
    children.removeIf(child -> passivateIfIdle(child, urgent));
    if (children.isEmpty()
        && debouncer == null
        && queued.isEmpty()
        && (urgent || Usage.isIdle(object.usage, shard.clock.steadyMillis()))) {
      actor.cancel(this);
      shard.actor.tell(() -> shard.actor.dismiss(actor, new ObjectCommand.Stop()));
      shard.active.remove(this);
      shard.budget.stopped();
      object.passivated();
    }
  }

  private boolean passivateIfIdle(CrdtCore child, boolean urgent) {
    if (!child.actor().isSpawned() || !child.passivateIfIdle(urgent)) {
      return false;
    }
    actor.dismiss(child.actor(), new CrdtCommand.Stop());
    shard.budget.stopped();
    return true;
  }
}
