package io.miso.node.engine.object;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The local changes of one object that replication does not have yet. They leave together, when
 * the first of them is due, so peers get a prefix of the object's history.
 *
 * <p>The exception is a CRDT whose own interval is longer than its object's. It is <i>held back</i>
 * until its timer fires, a caller waits for it, or a transaction changes it together with another.
 *
 * <p>Invariant: an object has an instance exactly while one of its replicas has a {@link PendingDelta}.
 */
public final class UnsentChanges implements Debouncer.Waiter {

  private record HeldBack(UnsentChanges owner, Replica replica, Debouncer timer)
      implements Debouncer.Waiter {
    @Override
    public void shipIn(Shipment shipment) {
      owner.release(replica);
      owner.shipIn(shipment);
    }
  }

  private final ObjectCore object;
  private final List<PendingDelta> deltas = new ArrayList<>(1);

  /** Null exactly if there are no {@link #deltas}. */
  private @Nullable Debouncer timer;

  private Map<Replica, HeldBack> heldBack = Map.of();

  private UnsentChanges(ObjectCore object) {
    this.object = object;
  }

  /** Gives a replica its {@link Replica#pending}. The caller must add a change to that. */
  static void add(Replica replica) {
    assert replica.pending() == null
        : "the unsent changes of " + replica.key() + " are overwritten";
    ObjectCore object = replica.object();
    if (object.unsent == null) {
      object.unsent = new UnsentChanges(object);
    }
    PendingDelta delta = new PendingDelta(replica, object.shard().clock.steadyMillis());
    replica.setPending(delta);
    object.unsent.schedule(delta);
  }

  private void schedule(PendingDelta delta) {
    Replica replica = delta.replica;
    SendSchedule schedule = object.shard().schedule;
    Duration own = object.scope().intervals().own(replica.key());
    if (own != null && own.compareTo(schedule.interval(object.key())) > 0) {
      HeldBack held = new HeldBack(this, replica, object.debouncerFor(replica, own));
      heldBack = heldBack.isEmpty() ? new LinkedHashMap<>() : heldBack;
      heldBack.put(replica, held);
      held.timer().add(held);
      return;
    }
    // The deletion of a name's previous type must not follow its new value.
    for (int i = 0; i < replica.namesakes().size(); i++) {
      release((Replica) replica.namesakes().get(i));
    }
    deltas.add(delta);
    Duration delay = own == null ? schedule.delay(object.key()) : own;
    if (timer == null || object.shard().clock.steadyMillis() + delay.toMillis() < timer.dueMs()) {
      waitFor(object.debouncerFor(replica, delay));
    }
  }

  /** Moves the changes to the timer of a CRDT that has just become active, unless that would delay them. */
  void activated(Replica replica) {
    if (timer != null
        && replica.pending() != null
        && !heldBack.containsKey(replica)
        && !timer.interval().isZero()
        && object.shard().clock.steadyMillis() + timer.interval().toMillis() <= timer.dueMs()) {
      waitFor(object.debouncerFor(replica, timer.interval()));
    }
  }

  private void waitFor(Debouncer next) {
    Debouncer previous = timer;
    if (!next.equals(previous)) {
      timer = next;
      next.add(this);
      if (previous != null) {
        previous.remove(this);
      }
    }
  }

  /** Lets a replica's changes leave with the object's, if they are held back. */
  private void release(Replica replica) {
    HeldBack held = heldBack.isEmpty() ? null : heldBack.remove(replica);
    if (held != null) {
      deltas.add(requireNonNull(replica.pending()));
      if (timer == null || held.timer().dueMs() < timer.dueMs()) {
        waitFor(held.timer());
      }
      held.timer().remove(held);
    }
  }

  /** Notes that a transaction has changed several replicas of one object. */
  public static void changedTogether(List<Replica> replicas) {
    for (Replica replica : replicas) {
      addToTransaction(replica);
      // The deletion of a name's previous type must not follow its new value.
      replica.namesakes().forEach(each -> addToTransaction((Replica) each));
    }
  }

  private static void addToTransaction(Replica replica) {
    if (replica.pending() != null) {
      replica.pending().isOfTransaction = true;
      requireNonNull(replica.object().unsent).release(replica);
    }
  }

  /** Sends the changes of replicas at once, and with them the other changes of their objects. */
  public static void send(Shard shard, List<Replica> replicas) {
    Shipment shipment = new Shipment(shard);
    for (Replica replica : replicas) {
      if (replica.pending() != null) {
        UnsentChanges unsent = requireNonNull(replica.object().unsent);
        unsent.release(replica);
        unsent.shipIn(shipment);
      }
    }
    shipment.send();
  }

  /** Sends all changes of an object at once, in a time that does not depend on the number of its other replicas. */
  public static void sendAll(ObjectCore object) {
    UnsentChanges unsent = object.unsent;
    if (unsent != null) {
      List.copyOf(unsent.heldBack.keySet()).forEach(unsent::release);
      Shipment shipment = new Shipment(object.shard());
      unsent.shipIn(shipment);
      shipment.send();
    }
  }

  /** Returns true if changes under another name wait, and are not held back. */
  boolean hasOtherNames(String name) {
    return deltas.stream().anyMatch(delta -> !delta.replica.key().name().equals(name));
  }

  @Override
  public void shipIn(Shipment shipment) {
    if (timer == null) {
      return;
    }
    timer.remove(this);
    timer = null;
    shipment.add(object, deltas);
    deltas.clear();
    object.shard().schedule.sent(object.key());
    if (heldBack.isEmpty()) {
      object.unsent = null;
    }
  }

  /** A debouncer hashes each instance, and the first identity hash of an object takes a call into the JVM. */
  @Override
  public int hashCode() {
    return object.replicas.hashCode();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other;
  }
}
