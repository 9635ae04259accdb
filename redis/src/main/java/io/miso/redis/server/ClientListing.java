package io.miso.redis.server;

import io.miso.redis.context.Activity.ClientSummary;
import io.miso.redis.context.Activity.State;
import io.miso.redis.net.Connection;
import io.miso.redis.resp.Reply;
import java.util.List;
import java.util.stream.Collectors;

/** Formats the lines of {@code CLIENT LIST}. Libraries expect all of Redis's fields, so those without a meaning here are constant. */
final class ClientListing {

  private ClientListing() {}

  static Reply of(Invocation call, List<Session> sessions) {
    return new Reply.Verbatim(
        "txt",
        sessions.stream().map(each -> line(call.server(), each)).collect(Collectors.joining()));
  }

  /** Returns the user name of a client as one word of ASCII. */
  static String user(Server server, Session session) {
    return session.function().equals(server.context.settings().function())
        ? Logins.DEFAULT_USER
        : session.function().replaceAll("[^!-~]", "?");
  }

  static ClientSummary summary(Server server, Session session) {
    ClientDetails details = session.details;
    return new ClientSummary(
        session.id(),
        session.address(),
        details.name,
        (details.libraryName + " " + details.libraryVersion).strip(),
        session.isAuthenticated() ? session.function() : "",
        session.selected,
        state(session),
        server.seconds() - details.connectedAt,
        server.seconds() - details.activeAt,
        details.commands,
        details.lastCommand);
  }

  private static State state(Session session) {
    if (session.isRelayed()) {
      return State.RELAYED;
    }
    if (session.isBlocked()) {
      return State.BLOCKED;
    }
    if (session.details.isMonitor) {
      return State.MONITORING;
    }
    return session.details.isSubscriber() ? State.SUBSCRIBED : State.NORMAL;
  }

  private static String line(Server server, Session session) {
    ClientDetails details = session.details;
    Connection connection = session.connection;
    CommandQueue queue = session.queue;
    return "id=" + session.id()
        + " addr=" + session.address()
        + " laddr=" + connection.localAddress()
        + " fd=-1 name=" + details.name
        + " age=" + (server.seconds() - details.connectedAt)
        + " idle=" + (server.seconds() - details.activeAt)
        + " flags=" + flags(server, session)
        + " db=" + session.selected
        + " sub=" + details.channels
        + " psub=" + details.patterns
        + " ssub=" + details.shardChannels
        + " multi=" + (queue == null ? -1 : queue.commands().size())
        + " watch=" + server.watches.keysOf(session).size()
        + " qbuf=" + connection.inputBytes()
        + " qbuf-free=0 argv-mem=0 multi-mem=" + (queue == null ? 0 : queue.bytes())
        + " rbs=0 rbp=0 obl=0 oll=0 omem=" + connection.outputBytes()
        + " tot-mem=" + connection.bufferedBytes()
        + " events=r cmd=" + details.lastCommand
        + " user=" + user(server, session)
        + " redir=" + session.trackingRedirect() + " resp=" + session.protocol()
        + " lib-name=" + details.libraryName
        + " lib-ver=" + details.libraryVersion
        + " tot-net-in=" + connection.receivedBytes()
        + " tot-net-out=" + connection.sentBytes()
        + " tot-cmds=" + details.commands
        + "\n";
  }

  private static String flags(Server server, Session session) {
    ClientDetails details = session.details;
    String flags = (details.isMonitor ? "O" : "")
        + (details.isSubscriber() ? "P" : "")
        + (session.queue == null ? "" : "x")
        + (session.isBlocked() ? "b" : "")
        + (session.tracker == null ? "" : session.tracker.listedFlags())
        + (server.watches.isDirty(session) ? "d" : "")
        + (details.isReadOnly ? "r" : "")
        + (details.isNoEvict ? "e" : "")
        + (details.isNoTouch ? "T" : "");
    return flags.isEmpty() ? "N" : flags;
  }
}
