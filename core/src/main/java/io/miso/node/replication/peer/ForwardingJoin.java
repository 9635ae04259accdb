package io.miso.node.replication.peer;

import static java.util.Objects.requireNonNull;

import io.miso.grpc.replication.v1.Source;
import io.miso.node.engine.Engine;
import io.miso.node.engine.object.JoinReport;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.LocalChange;
import io.miso.node.engine.table.OrderedCopies;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.shipping.ReplicationLog;
import io.miso.node.replication.stream.PeerIdentity;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Joins a peer's states, and puts those that were new to this node into its log once they are on its disk. Thread-safe.
 *
 * @param observer receives each state that has changed its replica, on an event loop
 */
record ForwardingJoin(
    Engine engine,
    Durability durability,
    Fanout fanout,
    @Nullable Consumer<LocalChange> observer) {
  /**
   * See {@link Engine#join(Collection, JoinReport, Runnable)}.
   *
   * @param origin null for states that no peer has sent
   * @param sources those of the frame
   */
  void join(
      @Nullable PeerIdentity origin,
      List<Source> sources,
      Collection<Incoming> states,
      Consumer<CrdtKey> damaged,
      Runnable joined) {
    Set<String> functions = functionsOf(states);
    OrderedCopies ordered = engine.table().ordered();
    if (origin != null
        && !ordered.all().isEmpty()
        && functions.stream().anyMatch(ordered::contains)) {
      // A function with failover takes states only from its primary's feed.
      Map<Boolean, List<Incoming>> byRefusal = states.stream()
          .collect(Collectors.partitioningBy(
              state -> ordered.contains(state.key().object().function())));
      requireNonNull(byRefusal.get(true)).forEach(state -> damaged.accept(state.key()));
      join(origin, sources, requireNonNull(byRefusal.get(false)), damaged, joined);
      return;
    }
    ReplicationLog.OpenJoin open = fanout.log().beginJoin(engine.table().numbers());
    boolean isForwarded = origin == null || fanout.hasOthers(functions, origin);
    Queue<LocalChange> changed = new ConcurrentLinkedQueue<>();
    Queue<LocalChange> conflicts = new ConcurrentLinkedQueue<>();
    Queue<LocalChange> removals = new ConcurrentLinkedQueue<>();
    JoinReport report = new JoinReport(
        damaged,
        isForwarded ? observed(changed::add) : observer,
        conflicts::add,
        origin == null
            ? null
            : new JoinReport.Revivals(
                function -> fanout.confirmedTombstones(origin.id(), function), removals::add));
    engine.join(states, report, () -> {
      if (!isForwarded && fanout.hasOthers(functions, requireNonNull(origin))) {
        fanout.leaveToScans(functions, origin, open.after());
      }
      if (changed.isEmpty() && conflicts.isEmpty() && removals.isEmpty()) {
        fanout.log().endJoin(open);
      } else {
        // If the sender is in a hurry, its acknowledgement asks for an earlier commit.
        durability.whenSafeShortly(isSaved -> {
          // If the disk fails, the states are left to a scan instead of waiting in memory.
          if (isSaved) {
            fanout.forward(origin, sources, open.after(), changed);
            fanout.spreadExpiryConflicts(open.after(), conflicts);
            fanout.publish(List.copyOf(removals));
          } else {
            boolean concernsOrigin = !conflicts.isEmpty() || !removals.isEmpty();
            fanout.leaveToScans(functions, concernsOrigin ? null : origin, open.after());
          }
          fanout.log().endJoin(open);
        });
      }
      joined.run();
    });
  }

  private Consumer<LocalChange> observed(Consumer<LocalChange> action) {
    return observer == null ? action : action.andThen(observer);
  }

  static Set<String> functionsOf(Collection<Incoming> states) {
    Set<String> functions = new LinkedHashSet<>(2);
    for (Incoming state : states) {
      functions.add(state.key().object().function());
    }
    return functions;
  }
}
