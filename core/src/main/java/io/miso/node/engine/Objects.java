package io.miso.node.engine;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.replica.CrdtCommand;
import io.miso.node.engine.replica.CrdtCommand.JoinReceipt;
import io.miso.node.engine.replica.CrdtCommand.Operation;
import io.miso.node.engine.rights.GiveRights;
import io.miso.node.engine.rights.Rights;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SessionId;
import io.miso.node.runtime.Mailbox;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The way to a node's objects: straight to a CRDT at work, else through {@link ObjectsCore}. Thread-safe. */
public final class Objects {
  private final CrdtTable table;
  private final Mailbox<Consumer<ObjectsCore>> registry;

  /** How many operations are on their way to the object of a CRDT: later ones follow them, though the first has started an actor by then. */
  private final Map<CrdtKey, Integer> onDetour = new ConcurrentHashMap<>();

  public Objects(CrdtTable table, Mailbox<Consumer<ObjectsCore>> registry) {
    this.table = table;
    this.registry = registry;
  }

  public CrdtTable table() {
    return table;
  }

  /** Has a CRDT do something for a function of this node, which counts as used by it. */
  public void submit(CrdtKey key, Operation operation) {
    @Nullable CrdtHandle handle = table.here(key);
    if (handle != null
        && (onDetour.isEmpty() || !onDetour.containsKey(key))
        && handle.tell(operation)) {
      handle.use().touch();
    } else {
      onDetour.merge(key, 1, Integer::sum);
      Runnable arrived =
          () -> onDetour.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1);
      registry.tell(objects -> objects.submit(key, operation, arrived));
    }
  }

  public void deliver(CrdtKey key, CrdtCommand command) {
    @Nullable CrdtHandle handle = table.here(key);
    if (handle == null || !handle.tell(command)) {
      registry.tell(objects -> objects.deliver(key, command));
    }
  }

  /** This node leaves: completes once others have the rights in its bounded counters, where there is somebody to take them. */
  public CompletableFuture<Void> handOverRights() {
    List<CompletableFuture<Void>> all = new ArrayList<>();
    for (String function : table.functions()) {
      for (CrdtHandle handle : table.here(function)) {
        Rights.Leave leave = new Rights.Leave(new CompletableFuture<>());
        if (handle.key().type() == CrdtType.BOUNDED_COUNTER && handle.hasContent()) {
          deliver(handle.key(), leave);
          all.add(leave.handedOver());
        }
      }
    }
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new));
  }

  /** A peer is known to have had a version of a copy at that time, by the steady clock, or later. */
  public void acknowledged(NodeId peer, CrdtKey key, long version, long asOfMs) {
    @Nullable CrdtHandle handle = table.here(key);
    if (handle != null) {
      handle.isWith(peer, version);
      handle.tell(new CrdtCommand.Acknowledged(peer, version, asOfMs));
    }
  }

  /** Has a bounded counter give rights; without a copy there is nothing to give. */
  public void give(CrdtKey key, GiveRights gift) {
    @Nullable CrdtHandle handle = table.here(key);
    if (handle != null && handle.hasContent()) {
      deliver(key, gift);
    } else if (handle == null || !handle.tell(gift)) {
      gift.reply().complete(null);
    }
  }

  /** A peer offers its rights in a bounded counter. */
  public void offered(CrdtKey key, NodeId peer) {
    @Nullable CrdtHandle handle = table.here(key);
    if (handle != null && handle.hasContent()) {
      deliver(key, new Rights.Offered(peer));
    }
  }

  /** A session has the results of a CRDT up to a number. */
  public void confirmed(CrdtKey key, SessionId session, long number) {
    CrdtCommand.Confirmed confirmed = new CrdtCommand.Confirmed(session, number);
    @Nullable CrdtHandle handle = table.here(key);
    // The object keeps the results of a dropped replica, also if its name has been read since.
    boolean objectHasResults = handle == null
        ? !table.isEvicted(key)
        : !handle.tell(confirmed) && (handle.hasSessions() || handle.published().version() == 0);
    if (objectHasResults) {
      registry.tell(
          objects -> objects.tellKnown(key.object(), object -> object.deliver(key, confirmed)));
    }
  }

  /** A session of a function is over: what is recorded of it goes. */
  public void sessionOver(String function, SessionId session) {
    CrdtCommand.SessionOver over = new CrdtCommand.SessionOver(session);
    for (CrdtHandle handle : table.here(function)) {
      if (handle.hasSessions()) {
        handle.tell(over);
      }
    }
    registry.tell(objects -> objects.tellAll(function, object -> object.sessionOver(over)));
  }

  /** Joins what a peer sent in one frame. Several states of one object may have been changed together: a batch here sees all of them or none. */
  public void join(Collection<Incoming> states, Runnable joined) {
    if (states.isEmpty()) {
      joined.run();
      return;
    }
    JoinReceipt receipt = new JoinReceipt(states.size(), joined);
    Map<ObjectKey, List<Incoming>> byObject = new LinkedHashMap<>();
    for (Incoming state : states) {
      byObject
          .computeIfAbsent(state.key().object(), object -> new ArrayList<>())
          .add(state);
    }
    byObject.forEach((object, ofObject) -> {
      if (ofObject.size() == 1) {
        Incoming only = ofObject.get(0);
        deliver(only.key(), new CrdtCommand.Join(only.state(), receipt));
      } else {
        registry.tell(objects -> objects.join(object, ofObject, receipt));
      }
    });
  }

  /** See {@link io.miso.node.operation.NodeOperations#batch}. */
  public void batch(
      ObjectKey object, List<BatchStep> steps, CompletableFuture<BatchOutcome> reply) {
    registry.tell(objects -> objects.batch(object, steps, reply));
  }

  /** Completes once peers were asked about a name, or about the whole object where the name is empty. */
  public CompletableFuture<Void> ensureRestored(ObjectKey object, String name) {
    return ensureRestored(object, name, false);
  }

  /** As above; what is about to be watched is in memory then. */
  public CompletableFuture<Void> ensureWatchable(ObjectKey object, String name) {
    return ensureRestored(object, name, true);
  }

  private CompletableFuture<Void> ensureRestored(ObjectKey object, String name, boolean isWatched) {
    CompletableFuture<Void> reply = new CompletableFuture<>();
    registry.tell(objects -> objects.ensureRestored(object, name, isWatched, reply));
    return reply;
  }

  /** Has what is pending of a function handed to replication; completes once it is. */
  public CompletableFuture<Void> flush(String function) {
    List<CompletableFuture<Void>> flushes = new ArrayList<>();
    for (CrdtHandle handle : table.here(function)) {
      CompletableFuture<Void> flushed = new CompletableFuture<>();
      if (handle.flush(() -> flushed.complete(null))) {
        flushes.add(flushed);
      }
    }
    return CompletableFuture.allOf(flushes.toArray(CompletableFuture[]::new));
  }

  public void unrestore(String function) {
    table.unrestore(function);
    registry.tell(objects -> objects.tellAll(function, ObjectCore::unrestore));
  }

  /** All CRDTs of a function may have another interval now. */
  public void intervalChanged(String function) {
    registry.tell(objects ->
        objects.tellAll(function, object -> object.copies().forEach(Objects::tellOfInterval)));
  }

  /** A CRDT has another interval now. By way of its object: what that is starting just now may know the old one. */
  public void intervalChanged(CrdtKey key) {
    registry.tell(
        objects -> objects.tellKnown(key.object(), object -> tellOfInterval(table.here(key))));
  }

  private static void tellOfInterval(@Nullable CrdtHandle copy) {
    if (copy != null) {
      copy.tell(new CrdtCommand.IntervalChanged());
    }
  }
}
