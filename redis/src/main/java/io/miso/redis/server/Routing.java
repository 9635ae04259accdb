package io.miso.redis.server;

import static java.util.Objects.requireNonNull;

import io.miso.grpc.replication.v1.ClientState;
import io.miso.node.primary.Assignment;
import io.miso.node.primary.Route;
import io.miso.redis.command.Command;
import io.miso.redis.command.Flag;
import io.miso.redis.net.Connections;
import io.miso.redis.relay.Guest;
import io.miso.redis.relay.Relay;
import io.miso.redis.relay.Requests;
import io.miso.redis.resp.RedisException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps each session on the node that serves its function. A session moves between two commands: from its own node to the primary, and back. Logins happen
 * only on the client's own node.
 */
final class Routing {

  /** A primary that has not yet learnt of its role returns a session. The next attempt waits this long. */
  private static final long RETRY_MS = 20;

  /** Ends the connection if the two nodes keep disagreeing about the primary. */
  private static final int MAX_RETRIES = 500;

  private static final long REFUSALS_FORGOTTEN_SECONDS = 10;

  private static final Set<String> LOGINS = Set.of("auth", "hello");

  private final Server server;

  Routing(Server server) {
    this.server = server;
  }

  private Route route(Session session) {
    return server.primaries().route(session.function());
  }

  /**
   * Returns true if a request is for another node, has to wait for one, or ends the connection.
   *
   * @param command null if it is unknown
   */
  boolean diverts(Session session, @Nullable Command command, byte[][] args) {
    boolean isLogin = command != null && command.has(Flag.NO_AUTH);
    if (session.relay != null) {
      if (isLogin) {
        session.connection.unread(args);
        session.relay.recall();
      } else {
        server.popReplies.relayed(session, command);
        session.relay.send(args);
      }
      return true;
    }
    if (isLogin && session.guest != null) {
      giveBack(session);
      return true;
    }
    Route route = route(session);
    if (isLogin || !session.isAuthenticated()) {
      return false;
    }
    if (staysHere(session, route)) {
      return command != null && !admits(session, command, route);
    }
    session.connection.unread(args);
    move(session, route);
    return true;
  }

  /** Libraries such as ioredis ask {@code INFO} once per connection, and do not expect {@code LOADING} after it. So they have to reconnect. */
  private boolean admits(Session session, Command command, Route route) {
    if (session.hasSeenReady && isLoading(session, command, route)) {
      session.connection.closeAfterReplies();
      return false;
    }
    if (command.name().equals("info")) {
      session.hasSeenReady = route.isLocal();
    }
    if (route.kind() == Route.Kind.SERVING) {
      session.servedBy = route.assignment().node();
    }
    return true;
  }

  private static boolean staysHere(Session session, Route route) {
    return switch (route.kind()) {
      case ANY_NODE -> session.guest == null;
      case SERVING -> true;
      case REMOTE, WAITING -> false;
      case UNAVAILABLE -> session.guest == null || route.isHere();
    };
  }

  private void move(Session session, Route route) {
    if (route.kind() == Route.Kind.WAITING) {
      session.isHeld = true;
    } else if (session.guest != null) {
      giveBack(session);
    } else if (session.connection.awaitsGate()) {
      session.movesAfterGate = true;
    } else {
      // The function may get failover while the tunnel is open.
      session.relayedPopRecord = server.popReplies.newRecord(session.function());
      session.relayedFrom = session.connection.outputPosition();
      ClientState state = SessionStates.take(server, session)
          .setPopRecord(session.relayedPopRecord)
          .build();
      session.servedBy = route.assignment().node();
      session.relay = server.tunnels.open(
          requireNonNull(route.link()), session.connection, state, owner(session, route));
    }
  }

  private Relay.Owner owner(Session session, Route opened) {
    return new Relay.Owner() {
      @Override
      public void returned(ClientState state, boolean wasRecalled) {
        Routing.this.returned(session, state, wasRecalled ? null : opened);
      }

      @Override
      public void ended(long receivedBytes) {
        if (session.hasRelayedPop
            && route(session).hasFailover()
            && !session.connection.isClosing()) {
          server.popReplies.recover(session, session.relayedPopRecord, receivedBytes);
        } else {
          session.connection.closeAfterReplies();
        }
      }
    };
  }

  /** Moves a session that has no request: a guest of a former primary, or a listener. */
  void follow(Session session) {
    if ((session.guest == null && !session.isListener())
        || !session.isReady()
        || session.connection.hasUnread()) {
      return;
    }
    Route route = route(session);
    if (route.kind() != Route.Kind.WAITING && !staysHere(session, route)) {
      move(session, route);
    }
  }

  private void giveBack(Session session) {
    ClientState.Builder state = SessionStates.take(server, session);
    while (session.connection.hasUnread()) {
      state.addUnexecuted(Requests.encode(requireNonNull(session.connection.pollUnread())));
    }
    requireNonNull(session.guest).giveBack(state.build());
  }

  /** @param refused the route to a primary that has returned the session of its own accord */
  private void returned(Session session, ClientState state, @Nullable Route refused) {
    session.relay = null;
    restore(session, state);
    if (route(session).equals(refused)) {
      retry(session);
    }
    session.connection.resume();
  }

  private void retry(Session session) {
    session.refusals = server.seconds() - session.refusedAt > REFUSALS_FORGOTTEN_SECONDS
        ? 1
        : session.refusals + 1;
    session.refusedAt = server.seconds();
    if (session.refusals > MAX_RETRIES) {
      session.connection.closeAfterReplies();
    } else {
      session.isHeld = true;
      var unused = server.context.schedule(RETRY_MS, () -> release(session));
    }
  }

  private void restore(Session session, ClientState state) {
    try {
      SessionStates.restore(server, session, state);
    } catch (RedisException limit) {
      session.connection.send(limit.reply(), session.protocol());
      session.connection.closeAfterReplies();
    }
  }

  private static void release(Session session) {
    session.isHeld = false;
    session.connection.resume();
  }

  /** Serves a client of another node. */
  void admit(Guest guest, Connections connections) {
    // An opened tunnel tells the client's node that its subscriptions have arrived.
    if (!connections.isListening() || !keepsGuests(server.primaries().route(guest.function()))) {
      guest.turnAway();
    } else if (connections.isFull()) {
      server.statistics.rejectedConnections.add(1);
      guest.refuse(Connections.TOO_MANY);
    } else {
      ClientState state = guest.takeState();
      Session session = open(guest, connections);
      session.guest = guest;
      session.logIn(Login.ofGuest(state));
      session.popRecord = state.getPopRecord();
      restore(session, state);
      session.connection.resume();
    }
  }

  private static boolean keepsGuests(Route route) {
    return route.isHere() || route.kind() == Route.Kind.WAITING;
  }

  private static Session open(Guest guest, Connections connections) {
    try {
      return (Session) connections.add(guest).handler();
    } catch (IOException e) {
      throw new UncheckedIOException("a tunnel has no socket that could fail", e);
    }
  }

  /** Has a session follow the present route of its function. */
  void routeChanged(Session session) {
    Route route = route(session);
    if (isTakenOver(session, route.assignment())) {
      if (session.relay != null) {
        session.relay.broken();
      } else {
        session.connection.closeAfterReplies();
      }
      return;
    }
    if (session.relay != null || route.kind() == Route.Kind.WAITING) {
      return;
    }
    if (session.running != null && !mayRun(session, session.running.command())) {
      session.running.withdraw();
    }
    if (session.isHeld || session.guest != null || session.isListener()) {
      release(session);
    }
  }

  /** The old primary may be frozen, and hands over neither sessions nor scripts. */
  private static boolean isTakenOver(Session session, Assignment present) {
    return present.isForced()
        && session.servedBy != null
        && !session.servedBy.equals(present.node());
  }

  /** Returns false while a session's subscriptions may be on their way to the present primary. */
  boolean hasMoved(Session session) {
    if (session.connection.isClosing()) {
      // It may wait for the reply to its pop, which only a serving primary can supply.
      return true;
    }
    Route route = route(session);
    if (session.relay != null) {
      return route.link() != null && session.relay.isOpenedAt(route.link());
    }
    return route.kind() != Route.Kind.REMOTE || !session.isListener();
  }

  /** Returns true if this node may execute a command now. */
  boolean mayRun(Session session, Command command) {
    return mayRun(session, command, route(session));
  }

  boolean mayRun(Session session, Command command, Route route) {
    return (route.isLocal() && staysHere(session, route))
        || command.has(Flag.NO_AUTH)
        || (route.kind() == Route.Kind.UNAVAILABLE
            && LoadingCommands.include(server, session, command));
  }

  private boolean isLoading(Session session, Command command, Route route) {
    return route.kind() == Route.Kind.UNAVAILABLE
        && !LoadingCommands.include(server, session, command);
  }

  /** Returns the error for a command that the function's primary rules out, or null. Clients retry after {@code LOADING}. */
  @Nullable
  String refusal(Session session, Command command) {
    Route route = route(session);
    if (session.queue != null
        && route.kind() != Route.Kind.ANY_NODE
        && LOGINS.contains(command.name())) {
      // The transaction may run on another node.
      return "ERR Command not allowed inside a transaction";
    }
    if (!isLoading(session, command, route)) {
      return null;
    }
    return "LOADING "
        + new String(
            route.explanation().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }
}
