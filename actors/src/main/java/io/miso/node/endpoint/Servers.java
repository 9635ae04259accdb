package io.miso.node.endpoint;

import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.RequestEntityAcceptances;
import akka.http.javadsl.settings.ServerSettings;
import akka.io.Inet;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.miso.node.endpoint.http.ParsingErrors;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings.Connections;
import io.miso.node.transport.ConnectionGuard;
import io.miso.node.transport.Descriptors;
import io.miso.node.transport.OpenConnections;
import java.util.List;
import java.util.Map;

/** The connection settings of a node's HTTP servers. */
public final class Servers {
  private static final String SERVER = "akka.http.server.";

  /** A standard method that Akka HTTP lacks. It would be answered as a malformed request instead of with 405. */
  private static final HttpMethod QUERY =
      HttpMethods.custom("QUERY", true, true, RequestEntityAcceptances.Expected, true);

  private Servers() {}

  /** Keeps the values of invalid headers, which may be tokens, out of the log. */
  private static Config ownParsing(Config others) {
    return ConfigFactory.parseMap(Map.of(
            SERVER + "parsing.ignore-illegal-header-for",
            List.of("authorization", "proxy-authorization", "cookie"),

            // A parsed header can take 25 times its size, and the node reads all headers as text.
            SERVER + "parsing.modeled-header-parsing",
            "off",
            // HTTP/1.0 needs no Host header. Load balancers omit it, and browsers never do.
            SERVER + "default-host-header",
            "localhost",
            // The peer port checks the client's certificate on every request.
            SERVER + "parsing.ssl-session-attribute",
            "on"))
        .withFallback(others);
  }

  /**
   * Returns the settings of the gRPC server.
   *
   * @param others the settings that do not depend on the node's
   */
  public static ServerSettings grpc(
      Connections settings,
      Config others,
      ConnectionGuard guard,
      Descriptors descriptors,
      LimitCounts refusals) {
    Config own = ConfigFactory.parseMap(Map.of(
        SERVER + "http2.max-resets",
        settings.resets(),
        SERVER + "parsing.error-handler",
        ParsingErrors.class.getName(),
        // ConnectionGuard closes idle connections.
        SERVER + "idle-timeout",
        "infinite"));
    ServerSettings server = ServerSettings.create(own.withFallback(ownParsing(others)));
    return bounded(
        server.withParserSettings(server.getParserSettings().withCustomMethods(QUERY)),
        OpenConnections.ofGrpc(guard.maxConnections(), descriptors, refusals),
        guard);
  }

  /**
   * Adapts the settings for {@link #grpc} to the peer port. It sends no HTTP/2 pings, which would
   * double the traffic of an idle uplink. Heartbeats and TCP keep-alive detect a dead peer.
   */
  public static Config withoutPings(Config others) {
    return ConfigFactory.parseMap(
            Map.of(SERVER + "http2.ping-interval", "0 s", SERVER + "http2.ping-timeout", "0 s"))
        .withFallback(others);
  }

  /**
   * Adapts the settings for {@link #grpc} to a function port that may accept uplinks. Their heartbeats
   * then arrive before a ping is due. A system property takes precedence.
   */
  public static Config withRarePings(Config others) {
    return ConfigFactory.defaultOverrides()
        .withFallback(ConfigFactory.parseMap(Map.of(SERVER + "http2.ping-interval", "90 s")))
        .withFallback(others);
  }

  /** Returns the settings of the management server, which answers probes. */
  public static ServerSettings management(
      Connections settings, Config others, Descriptors descriptors, LimitCounts refusals) {
    return bounded(
        ServerSettings.create(ownParsing(others)),
        OpenConnections.ofManagement(settings.management(), descriptors, refusals));
  }

  /** Disables Akka's own connection limit, which would be reached silently. */
  private static ServerSettings bounded(ServerSettings settings, Inet.SocketOption... options) {
    return settings.withMaxConnections(Integer.MAX_VALUE).withSocketOptions(List.of(options));
  }
}
