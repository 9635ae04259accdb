package io.miso.redis.server;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.FunctionState;
import io.miso.node.engine.TransactionRefusedException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.ReplyGate;
import io.miso.node.operation.Update;
import io.miso.node.primary.Route;
import io.miso.node.security.RejectionLog;
import io.miso.node.settings.NodeSettings;
import io.miso.redis.command.Command;
import io.miso.redis.keyspace.Database;
import io.miso.redis.resp.ByteQueue;
import io.miso.redis.resp.Reply;
import io.miso.redis.resp.ReplyWriter;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the reply to a pop survive a failover, because it is the only copy of the element (docs/adr/0050-failover.md).
 *
 * <p>The primary stores the reply in the pop's own transaction, with its position in the connection's output. A node that loses replies reads that record from the
 * present primary. If the record continues the output that the client has, it becomes the connection's last reply. Nothing is executed again.
 *
 * <p>With the setting {@code failover.requeue}, the record of a list pop has no TTL. {@link PopRequeues} ends it.
 */
final class PopReplies {
  private static final Logger LOG = LoggerFactory.getLogger(PopReplies.class);
  private static final Set<String> LIST_POPS =
      Set.of("lpop", "rpop", "blpop", "brpop", "lmpop", "blmpop");
  private static final Set<String> OTHER_POPS =
      Set.of("zpopmin", "zpopmax", "bzpopmin", "bzpopmax", "zmpop", "bzmpop", "spop", "getdel");

  /** Longer than a failover, and than the timeouts of clients. */
  private static final Update.Expire TTL = new Update.Expire(60_000, true);

  private static final Update.Expire NO_TTL = new Update.Expire(Database.NEVER, false);

  private static final long RETRY_MS = 20;
  private static final int MAX_REPLY_BYTES = 512 * 1024;

  private final Server server;
  private final RejectionLog unstored =
      new RejectionLog(LOG, "a failover could lose the reply to a pop");
  private final String prefix;
  private final Map<String, PopReceipts> receipts = new TreeMap<>();
  private final Map<String, PopRequeues> requeues = new TreeMap<>();
  private long lastRecord;

  PopReplies(Server server, String nodeId, NodeSettings.Failover settings) {
    this.server = server;
    this.prefix = nodeId + "-" + server.clock.millis() + "-";
    settings.requeue().forEach(each -> receipts.put(each, new PopReceipts(server, each)));
  }

  static boolean isPop(@Nullable Command command) {
    return command != null
        && (LIST_POPS.contains(command.name()) || OTHER_POPS.contains(command.name()));
  }

  static boolean hasReceipts(String record) {
    return record.startsWith(ObjectKey.REQUEUE_PREFIX);
  }

  /** Returns a name for the record of one connection or tunnel. */
  String newRecord(String function) {
    lastRecord++;
    return (receipts.containsKey(function) ? ObjectKey.REQUEUE_PREFIX : "") + prefix + lastRecord;
  }

  /** Notes a request that goes to the primary. */
  void relayed(Session session, @Nullable Command command) {
    session.hasRelayedPop = isPop(command);
    if (session.hasRelayedPop && command != null && LIST_POPS.contains(command.name())) {
      track(session, session.relayedPopRecord, session.relayedFrom);
    }
  }

  private void track(Session session, String record, long start) {
    PopReceipts own = receipts.get(session.function());
    if (own != null && session.guest == null) {
      own.track(session, record, start);
      if (server.primaries().route(session.function()).hasFailover()) {
        session.connection.requireReader();
      }
    }
  }

  /** Adds the reply to a pop's transaction. It must be the connection's next output. */
  void store(Run run, Reply reply, ReplyGate gate) {
    Session session = run.session;
    ByteQueue encoded = new ByteQueue();
    if (session.replyMode != Session.ReplyMode.ON
        || !new ReplyWriter(encoded, MAX_REPLY_BYTES).write(reply, session.protocol())) {
      return;
    }
    if (session.popRecord.isEmpty()) {
      // The origin of a guest does not learn this name, so it cannot send receipts.
      session.popRecord = newRecord(session.guest == null ? session.function() : "");
    }
    PopRecord.Source source = hasReceipts(session.popRecord) ? run.popped : null;
    Value record = new PopRecord(
            session.connection.outputPosition(), encoded.head(encoded.size()), source)
        .encode();
    run.transaction.expect(true, true);
    try {
      run.transaction.update(
          ObjectKey.popReplies(session.function()),
          session.popRecord,
          CrdtType.LWW_REGISTER,
          new Update.Lasting(new Update.RegisterAssign(record), source == null ? TTL : NO_TTL));
      if (source != null) {
        run.afterCommit(() -> {
          requeues(session.function(), gate).await(session.popRecord);
          track(session, session.popRecord, 0);
        });
      }
    } catch (TransactionRefusedException e) {
      // Pops must continue on a full node, because they free its memory.
      unstored.warn("the node has refused its record (" + e.refused().reason() + ")");
    }
  }

  /**
   * Closes a connection that has lost replies, after the reply to its pop if that has taken effect.
   *
   * @param position the size of the output that the client gets in any case, as the primary has counted it
   */
  void recover(Session session, String record, long position) {
    session.connection.closeAfter(server
        .context
        .node()
        .operations()
        .lookup(ObjectKey.popReplies(session.function()), record)
        .handle((found, failure) -> {
          if (failure != null) {
            LOG.debug("the outcome of a pop stays unknown: {}", failure.toString());
          }
          PopRecord stored = failure == null ? PopRecord.decode(found.orElse(null)) : null;
          return stored == null ? ByteBuffer.allocate(0) : stored.rest(position);
        }));
  }

  /** Takes a node's receipts. The result is false if the node has to repeat them. */
  void received(FunctionState state, Consumer<Boolean> result) {
    PopRequeues serving = serving(state.getFunction());
    Route route = server.primaries().route(state.getFunction());
    if (serving != null) {
      serving.settle(state.getPopReceiptsMap(), result);
    } else if (route.isHere() && route.kind() == Route.Kind.WAITING) {
      // A former primary that stops may be gone before this one serves, which is within seconds.
      var unused = server.context.schedule(RETRY_MS, () -> received(state, result));
    } else {
      result.accept(false);
    }
  }

  /** Runs once per second. */
  void tick() {
    for (String function : server.primaries().functionsWithFailover()) {
      PopRequeues serving = serving(function);
      if (serving != null) {
        serving.tick();
      }
    }
  }

  private @Nullable PopRequeues serving(String function) {
    Route route = server.primaries().route(function);
    return route.isLocal() && route.gate() != null ? requeues(function, route.gate()) : null;
  }

  /** Each term has its own gate. */
  private PopRequeues requeues(String function, ReplyGate gate) {
    PopRequeues known = requeues.get(function);
    if (known == null || !known.gate.equals(gate)) {
      known = new PopRequeues(server, function, gate);
      requeues.put(function, known);
    }
    return known;
  }

  void stop() {
    receipts.values().forEach(PopReceipts::stop);
  }

  /** Sends the last receipts of a node that stops. */
  CompletionStage<Void> drain() {
    return CompletableFuture.allOf(receipts.values().stream()
        .map(each -> each.drain().toCompletableFuture())
        .toArray(CompletableFuture<?>[]::new));
  }
}
