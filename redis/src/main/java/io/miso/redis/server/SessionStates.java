package io.miso.redis.server;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.ClientState;
import io.miso.grpc.replication.v1.QueuedCommands;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.relay.Requests;
import io.miso.redis.resp.RedisException;
import io.miso.redis.tracking.Tracking;

/** Moves the state of a session that is between two commands to another node. */
final class SessionStates {
  private SessionStates() {}

  /** Returns a session's state, and ends its transaction and its subscriptions here. */
  static ClientState.Builder take(Server server, Session session) {
    assert session.running == null : "a running command cannot move";
    ClientDetails details = session.details;
    ClientState.Builder state = ClientState.newBuilder()
        .setFunction(session.function())
        .setCaller(session.login().caller().name())
        .setMayWrite(session.login().mayWrite())
        .setIsOperator(server.context.node().guard().mayOperate(session.login().caller()))
        .setAddress(session.address())
        .setLocalAddress(session.connection.localAddress())
        .setProtocol(session.protocol())
        .setDatabase(session.selected)
        .setName(details.name)
        .setLibraryName(details.libraryName)
        .setLibraryVersion(details.libraryVersion)
        .setNoEvict(details.isNoEvict)
        .setNoTouch(details.isNoTouch)
        .setReadOnly(details.isReadOnly)
        .setReplyMode(ClientState.ReplyMode.valueOf(session.replyMode.name()))
        .setWrittenDatabases(session.writtenDatabases())
        .setIsWatching(
            server.watches.isDirty(session) || !server.watches.keysOf(session).isEmpty())
        .setIsMonitor(details.isMonitor)
        .setHasSeenReady(session.hasSeenReady)
        .setHasRedirect(session.isRedirectTarget || session.trackingRedirect() > 0)
        .setBlockedMs(session.blockedMs);
    if (session.tracker != null) {
      state.setTracking(Tracking.export(session.tracker));
    }
    if (session.queue != null) {
      QueuedCommands.Builder queued =
          state.getTransactionBuilder().setIsAborted(session.queue.isAborted());
      session.queue.commands().forEach(each -> queued.addRequests(Requests.encode(each.args())));
    }
    server.context.movableStates().forEach(each -> each.export(session, state));
    session.release();
    return state;
  }

  /**
   * Gives a state to a session that has the right login, and no transaction or subscription.
   *
   * @throws IllegalArgumentException if the state is malformed
   * @throws RedisException if it exceeds a limit of this node, or cannot move
   */
  static void restore(Server server, Session session, ClientState state) {
    if (state.getDatabase() < 0 || state.getDatabase() >= ObjectKey.DATABASES) {
      throw new IllegalArgumentException("database " + state.getDatabase());
    }
    ClientDetails details = session.details;
    session.setProtocol(state.getProtocol() == 3 ? 3 : 2);
    session.selected = state.getDatabase();
    details.name = state.getName();
    details.libraryName = state.getLibraryName();
    details.libraryVersion = state.getLibraryVersion();
    details.isNoEvict = state.getNoEvict();
    details.isNoTouch = state.getNoTouch();
    details.isReadOnly = state.getReadOnly();
    session.replyMode = Session.ReplyMode.valueOf(state.getReplyMode().name());
    session.addWrittenDatabases(state.getWrittenDatabases());
    session.blockedMs = state.getBlockedMs();
    session.hasSeenReady = state.getHasSeenReady();
    if (state.getIsWatching()) {
      // No node has watched the keys in between.
      server.watches.markDirty(session);
    }
    if (state.hasTransaction()) {
      session.queue = queue(server, state.getTransaction());
    }
    if (state.getHasRedirect()) {
      throw new RedisException(
          "ERR the connection has moved to another node, which ends CLIENT TRACKING with REDIRECT");
    }
    if (state.getIsMonitor()) {
      server.monitors.add(session);
    }
    if (state.hasTracking()) {
      session.tracker = server.tracking.restore(session, state.getTracking());
    }
    server.context.movableStates().forEach(each -> each.restore(session, state));
  }

  private static CommandQueue queue(Server server, QueuedCommands commands) {
    CommandQueue queue = new CommandQueue();
    if (commands.getIsAborted()) {
      queue.abort();
    }
    for (ByteString request : commands.getRequestsList()) {
      byte[][] args = Requests.decode(request);
      CommandIndex.Entry entry = server.dispatcher.index().find(args);
      if (entry == null
          || !entry.command().accepts(args.length)
          || !queue.add(entry, args, server.context.settings().clientBufferBytes())) {
        queue.abort();
      }
    }
    return queue;
  }
}
