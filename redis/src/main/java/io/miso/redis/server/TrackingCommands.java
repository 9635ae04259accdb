package io.miso.redis.server;

import io.miso.grpc.replication.v1.ClientTracking.Mode;
import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import io.miso.redis.tracking.Tracker;
import io.miso.redis.tracking.Tracking;
import io.miso.redis.tracking.TrackingOptions;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** {@code CLIENT TRACKING} and the commands around it. */
final class TrackingCommands {

  private TrackingCommands() {}

  static void register(CommandTable table) {
    CommandTable.Group group = table.group("connection");
    group.add(
        "client|tracking",
        -3,
        KeySpec.NONE,
        TrackingCommands::tracking,
        "Turns the invalidation messages for client-side caching on or off.",
        "Reports a peer's write when it arrives.",
        Flag.NOSCRIPT,
        Flag.NO_MULTI);
    ConnectionCommands.add(
        group,
        "client|caching",
        3,
        TrackingCommands::caching,
        "Decides whether the keys of the next command or transaction are tracked.",
        Flag.NOSCRIPT);
    ConnectionCommands.add(
        group,
        "client|getredir",
        2,
        call -> Reply.of(Invocation.of(call).session().trackingRedirect()),
        "Returns the id of the client that gets this connection's invalidations.",
        Flag.NOSCRIPT);
    ConnectionCommands.add(
        group,
        "client|trackinginfo",
        2,
        call -> Tracker.describe(tracker(call)),
        "Returns the connection's tracking options.",
        Flag.NOSCRIPT);
  }

  private static @Nullable Tracker tracker(Call call) {
    return Invocation.of(call).session().tracker;
  }

  private static Reply tracking(Call call) {
    Session session = Invocation.of(call).session();
    Tracking tracking = Invocation.of(call).server().tracking;
    TrackingOptions options = TrackingOptions.parse(call);
    switch (call.option(2)) {
      case "on" -> {
        tracking.check(call, session.tracker, options);
        if (options.redirect() != 0) {
          Session target = target(Invocation.of(call), options.redirect());
          call.afterCommit(() -> target.isRedirectTarget = true);
        }
        call.afterCommit(() -> session.tracker = tracking.start(session, session.tracker, options));
      }
      case "off" -> call.afterCommit(session::stopTracking);
      default -> throw RedisException.syntax();
    }
    return Reply.OK;
  }

  /** Invalidations can fill a connection's buffer, so a token that only reads can redirect only to its own connections. */
  private static Session target(Invocation call, long id) {
    Login login = call.session().login();
    Session target = call.server().servedSession(id);
    if (target == null || !target.function().equals(login.function())) {
      throw new RedisException("ERR The client ID you want redirect to does not exist");
    }
    if (!login.mayWrite()
        && (target.login().mayWrite()
            || !target.login().caller().name().equals(login.caller().name()))) {
      throw new RedisException(
          "NOPERM a token that only reads cannot redirect to a client with another token");
    }
    return target;
  }

  private static Reply caching(Call call) {
    Tracker tracker = tracker(call);
    if (tracker == null) {
      throw new RedisException(
          "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled");
    }
    Mode required = switch (call.option(2)) {
      case "yes" -> Mode.OPTIN;
      case "no" -> Mode.OPTOUT;
      default -> throw RedisException.syntax();
    };
    if (tracker.mode() != required) {
      throw new RedisException("ERR CLIENT CACHING " + call.option(2).toUpperCase(Locale.ROOT)
          + " is only valid when tracking is enabled in " + required + " mode.");
    }
    if (call.isNested()) {
      Invocation.of(call).setCaching();
    } else {
      call.afterCommit(tracker::setCaching);
    }
    return Reply.OK;
  }
}
