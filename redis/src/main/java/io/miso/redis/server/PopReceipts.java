package io.miso.redis.server;

import io.miso.grpc.replication.v1.FunctionState;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Route;
import io.miso.node.security.RejectionLog;
import io.miso.redis.net.Connection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a function's primary how much output this node has written to the clients that pop from lists, so that it does not {@linkplain PopRequeues requeue} their
 * elements. A receipt is repeated until a primary has confirmed it, even if its connection has ended.
 */
final class PopReceipts {
  private static final Logger LOG = LoggerFactory.getLogger(PopReceipts.class);

  /** If this node dies, a pop that is more recent can be repeated. Each report can cost a commit. */
  private static final long INTERVAL_MS = 100;

  /** The limit for receipts, in addition to one for each client that the port allows. */
  private static final int MAX_ENDED = 10_000;

  /** The progress of the output to which one record refers. Positions are those of the client's own connection. */
  static final class Receipt {
    private final String record;
    private final Connection connection;
    private final long start;
    private long end = Long.MAX_VALUE;
    private long confirmed;

    private Receipt(String record, Connection connection, long start) {
      this.record = record;
      this.connection = connection;
      this.start = start;
      this.confirmed = connection.outputPosition();
    }

    private boolean hasNews() {
      return connection.deliveredBytes() > confirmed;
    }

    private boolean isDone() {
      return confirmed >= end || (connection.isClosed() && !hasNews());
    }
  }

  private final Server server;
  private final String function;
  private final Set<Receipt> receipts = new LinkedHashSet<>();
  private final RejectionLog dropped = new RejectionLog(LOG, "a popped element may be repeated");
  private final CompletableFuture<Void> drained = new CompletableFuture<>();

  /** The route of the report that has no answer yet. */
  private @Nullable Route asked;

  private boolean isScheduled;
  private boolean isDraining;

  PopReceipts(Server server, String function) {
    this.server = server;
    this.function = function;
  }

  /**
   * Starts to report on a record, before the reply to its pop is queued.
   *
   * @param start the position in the client's output from which the primary counts
   */
  void track(Session session, String record, long start) {
    Receipt previous = session.popReceipt;
    if (previous != null) {
      if (previous.record.equals(record)) {
        return;
      }
      previous.end = session.connection.outputPosition();
    }
    if (receipts.size() - MAX_ENDED >= server.context.settings().maxClients()) {
      receipts.removeIf(each -> each.connection.isClosed() || each.end != Long.MAX_VALUE);
      dropped.warn("the primary of function '" + function + "' confirms no receipts");
    }
    session.popReceipt = new Receipt(record, session.connection, start);
    receipts.add(session.popReceipt);
    schedule();
  }

  /** Sends the last receipts, after all connections have closed. The stage completes only if a primary confirms them. */
  CompletionStage<Void> drain() {
    isDraining = true;
    // The last connection may have closed within a command.
    server.context.execute(this::report);
    return drained;
  }

  /** Sends the receipts for which the drain had no time, without waiting for any answer. */
  void stop() {
    asked = null;
    report();
  }

  private void schedule() {
    if (!isScheduled && !receipts.isEmpty()) {
      isScheduled = true;
      var unused = server.context.schedule(INTERVAL_MS, () -> {
        isScheduled = false;
        schedule();
        report();
      });
    }
  }

  private void report() {
    receipts.removeIf(Receipt::isDone);
    if (isDraining && receipts.isEmpty()) {
      drained.complete(null);
    }
    Route route = server.primaries().route(function);
    if (route.equals(asked)) {
      return;
    }
    Map<Receipt, Long> due = new LinkedHashMap<>();
    for (Receipt each : receipts) {
      // A receipt without progress keeps the elements for a client that reads slowly.
      if (each.hasNews() || each.connection.outputBytes() > 0) {
        due.put(each, each.connection.deliveredBytes());
      }
    }
    if (!due.isEmpty()) {
      send(route, due);
    }
  }

  private void send(Route route, Map<Receipt, Long> due) {
    FunctionState.Builder state = FunctionState.newBuilder().setFunction(function);
    due.forEach(
        (each, position) -> state.putPopReceipts(each.record, Math.max(0, position - each.start)));
    asked = route;
    Consumer<Boolean> answered = isConfirmed -> {
      asked = null;
      if (isConfirmed) {
        due.forEach((each, position) -> each.confirmed = Math.max(each.confirmed, position));
        if (isDraining) {
          server.context.execute(this::report);
        }
      }
    };
    // The route has no link while the primary is starting.
    PeerLink primary = server.primaries().link(route.assignment().node());
    if (primary != null && primary.isReachable()) {
      server.tunnels.sendReceipts(primary, state.build(), answered);
    } else {
      server.popReplies.received(state.build(), answered);
    }
  }
}
