package io.miso.redis.server;

import io.miso.crdt.ByteValue;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.Value;
import io.miso.node.engine.TransactionRefusedException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.security.RejectionLog;
import io.miso.redis.command.Command;
import io.miso.redis.resp.ByteQueue;
import io.miso.redis.resp.Reply;
import io.miso.redis.resp.ReplyWriter;
import java.nio.ByteBuffer;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the reply to a pop survive a failover, because it is the only copy of the element (docs/adr/0050-failover.md).
 *
 * <p>The primary stores the reply in the pop's own transaction, with its position in the connection's output. A node that loses replies reads that record from the
 * present primary. If the record continues the output that the client has, it becomes the connection's last reply. Nothing is executed again.
 */
final class PopReplies {
  private static final Logger LOG = LoggerFactory.getLogger(PopReplies.class);
  private static final Set<String> POPS = Set.of(
      "lpop",
      "rpop",
      "blpop",
      "brpop",
      "lmpop",
      "blmpop",
      "zpopmin",
      "zpopmax",
      "bzpopmin",
      "bzpopmax",
      "zmpop",
      "bzmpop",
      "spop",
      "getdel");

  /** Longer than a failover, and than the timeouts of clients. */
  private static final Update.Expire TTL = new Update.Expire(60_000, true);

  private static final int MAX_REPLY_BYTES = 512 * 1024;

  private final Server server;
  private final RejectionLog unstored =
      new RejectionLog(LOG, "a failover could lose the reply to a pop");
  private final String prefix;
  private long lastRecord;

  PopReplies(Server server, String nodeId) {
    this.server = server;
    this.prefix = nodeId + "-" + server.clock.millis() + "-";
  }

  static boolean isPop(@Nullable Command command) {
    return command != null && POPS.contains(command.name());
  }

  /** Returns a name for the record of one connection or tunnel. */
  String newRecord() {
    lastRecord++;
    return prefix + lastRecord;
  }

  /** Adds the reply to a pop's transaction. It must be the connection's next output. */
  void store(Run run, Reply reply) {
    Session session = run.session;
    ByteQueue encoded = new ByteQueue();
    encoded.add(ByteBuffer.allocate(Long.BYTES).putLong(0, session.connection.outputPosition()));
    if (session.replyMode != Session.ReplyMode.ON
        || !new ReplyWriter(encoded, Long.BYTES + MAX_REPLY_BYTES)
            .write(reply, session.protocol())) {
      return;
    }
    if (session.popRecord.isEmpty()) {
      session.popRecord = newRecord();
    }
    byte[] bytes = new byte[encoded.size()];
    encoded.head(bytes.length).get(bytes);
    run.transaction.expect(true, true);
    try {
      run.transaction.update(
          ObjectKey.popReplies(session.function()),
          session.popRecord,
          CrdtType.LWW_REGISTER,
          new Update.Lasting(new Update.RegisterAssign(Value.of(bytes)), TTL));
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
          return rest(failure == null ? found.orElse(null) : null, position);
        }));
  }

  /** Returns the part of a stored reply from a position on; nothing if the position is outside it. */
  private static ByteBuffer rest(@Nullable Crdt<?> record, long position) {
    if (record instanceof LWWRegister register
        && register.value().orElse(null) instanceof ByteValue value
        && value.length() > Long.BYTES) {
      ByteBuffer reply = ByteBuffer.wrap(value.bytes());
      long delivered = position - reply.getLong();
      if (delivered >= 0 && delivered < reply.remaining()) {
        return reply.position(Long.BYTES + (int) delivered);
      }
    }
    return ByteBuffer.allocate(0);
  }
}
