package io.miso.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.miso.surroundings.Variables;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The only mapping from environment variables to keys of {@code reference.conf}.
 *
 * @param overrides the settings from the variables, which override the rest of the configuration
 * @param unknown the sorted variables that start with {@code MISO_} but that neither a node nor a
 *     function reads
 */
public record NodeEnvironment(Config overrides, List<String> unknown) {

  private enum Kind {
    TEXT,
    LIST,
    INTEGER,
    MILLISECONDS,
    OBJECT
  }

  private record Key(String path, Kind kind) {}

  private static final Map<String, Key> KEYS = Map.ofEntries(
      Map.entry("MISO_NODE_NAME", new Key("miso.node-name", Kind.TEXT)),
      Map.entry("MISO_NODE_IP", new Key("miso.grpc.advertised-host", Kind.TEXT)),
      Map.entry(
          "MISO_MIDDLEWARE_REPLICATION_DELAY_MS",
          new Key("miso.replication.interval", Kind.MILLISECONDS)),
      Map.entry(
          "MISO_OVERLAY_DISCOVERY_NODE_MDNS_SVC_NAME",
          new Key("miso.discovery.mdns.service-name", Kind.TEXT)),
      Map.entry(
          "MISO_MIDDLEWARE_DISCOVERY_MDNS_SVC_NAME",
          new Key("miso.discovery.mdns.service-name", Kind.TEXT)),
      Map.entry("MISO_OVERLAY_DISCOVERY_NODE_TYPE", new Key("miso.discovery.methods", Kind.LIST)),
      Map.entry("MISO_DISCOVERY_SERVICE_NAME", new Key("miso.discovery.service.name", Kind.TEXT)),
      Map.entry("MISO_DISCOVERY_PORT_NAME", new Key("miso.discovery.service.port-name", Kind.TEXT)),
      Map.entry("MISO_GRPC_HOST", new Key("miso.grpc.host", Kind.TEXT)),
      Map.entry("MISO_GRPC_PORT", new Key("miso.grpc.port", Kind.INTEGER)),
      Map.entry("MISO_DIRECT_PORT", new Key("miso.direct.port", Kind.TEXT)),
      Map.entry("MISO_SOCKET", new Key("miso.direct.socket", Kind.TEXT)),
      Map.entry("MISO_REDIS_PORT", new Key("miso.redis.port", Kind.TEXT)),
      Map.entry("MISO_REDIS_HOST", new Key("miso.redis.host", Kind.TEXT)),
      Map.entry("MISO_REDIS_FUNCTION", new Key("miso.redis.function", Kind.TEXT)),
      Map.entry("MISO_REDIS_TLS_CERT", new Key("miso.redis.tls.certificate", Kind.TEXT)),
      Map.entry("MISO_REDIS_TLS_KEY", new Key("miso.redis.tls.key", Kind.TEXT)),
      Map.entry("MISO_WAIT_FOR_NEAR", new Key("miso.functions.wait-for-near", Kind.LIST)),
      Map.entry("MISO_QUOTAS", new Key("miso.storage.quotas", Kind.LIST)),
      Map.entry("MISO_PRIMARY", new Key("miso.functions.primaries", Kind.LIST)),
      Map.entry("MISO_VOTERS", new Key("miso.failover.voters", Kind.LIST)),
      Map.entry("MISO_FAILOVER", new Key("miso.failover.functions", Kind.LIST)),
      Map.entry("MISO_REQUEUE", new Key("miso.failover.requeue", Kind.LIST)),
      Map.entry("MISO_WITNESS", new Key("miso.failover.witness", Kind.TEXT)),
      Map.entry("MISO_FAILOVER_ALONE", new Key("miso.failover.serve-alone", Kind.TEXT)),
      Map.entry("MISO_FAILOVER_TIMEOUT", new Key("miso.failover.timeout", Kind.TEXT)),
      Map.entry("MISO_TRIGGERS", new Key("miso.triggers.definitions", Kind.OBJECT)),
      Map.entry("MISO_TRIGGER_SECRET", new Key("miso.triggers.secret", Kind.TEXT)),
      Map.entry("MISO_TRIGGER_CA_FILE", new Key("miso.triggers.ca-file", Kind.TEXT)),
      Map.entry("MISO_TRIGGER_DELIVER", new Key("miso.triggers.deliver", Kind.TEXT)),
      Map.entry("MISO_MANAGEMENT_PORT", new Key("miso.management-port", Kind.INTEGER)),
      Map.entry("MISO_CONSOLE", new Key("miso.console.access", Kind.TEXT)),
      Map.entry("MISO_CONSOLE_NAMES", new Key("miso.console.names", Kind.LIST)),
      Map.entry("MISO_SEEDS", new Key("miso.discovery.seeds", Kind.LIST)),
      Map.entry("MISO_SITE", new Key("miso.site.name", Kind.TEXT)),
      Map.entry("MISO_UPLINKS", new Key("miso.site.uplinks", Kind.LIST)),
      Map.entry("MISO_SITE_PREFIXES", new Key("miso.site.prefixes", Kind.LIST)),
      Map.entry("MISO_SITE_KEYS", new Key("miso.site.keys", Kind.LIST)),
      Map.entry("MISO_SITE_FUNCTIONS", new Key("miso.site.functions", Kind.LIST)),
      Map.entry("MISO_UPLINK_INTERVAL", new Key("miso.site.uplink.interval", Kind.TEXT)),
      Map.entry("MISO_UPLINK_BANDWIDTH", new Key("miso.site.uplink.bandwidth", Kind.TEXT)),
      Map.entry("MISO_CLUSTER_NAME", new Key("miso.cluster-name", Kind.TEXT)),
      Map.entry("MISO_SECURITY_DIR", new Key("miso.security.directory", Kind.TEXT)),
      Map.entry("MISO_OPEN_TO", new Key("miso.security.open-to", Kind.LIST)),
      Map.entry("MISO_PEER_HOST", new Key("miso.security.peer-host", Kind.TEXT)),
      Map.entry("MISO_PEER_PORT", new Key("miso.security.peer-port", Kind.INTEGER)),
      Map.entry("MISO_DATA_DIR", new Key("miso.storage.directory", Kind.TEXT)),
      Map.entry("MISO_EXPORT_DIR", new Key("miso.export-dir", Kind.TEXT)),
      Map.entry("MISO_STORAGE_MODE", new Key("miso.storage.mode", Kind.TEXT)),
      Map.entry("MISO_RESTORE_MODE", new Key("miso.restore.mode", Kind.TEXT)),
      Map.entry("MISO_RESTORE_NEAR", new Key("miso.restore.near", Kind.TEXT)),
      Map.entry("MISO_EVENT_LOOPS", new Key("miso.engine.event-loops", Kind.TEXT)),
      Map.entry("MISO_WARM_UP", new Key("miso.engine.warm-up", Kind.TEXT)),
      Map.entry("MISO_MEMORY", new Key("miso.memory", Kind.TEXT)),
      Map.entry("MISO_TAKE_OVER", new Key("miso.storage.take-over", Kind.TEXT)),
      Map.entry("MISO_LOG_LEVEL", new Key("miso.log-level", Kind.TEXT)),
      Map.entry("MISO_LOG_FORMAT", new Key("miso.log-format", Kind.TEXT)));

  /** Functions and the launcher read these, so a node does not warn about them. */
  private static final Set<String> OF_OTHERS = Set.of(
      "MISO_HOST_IP",
      "MISO_HOST_PORT",
      "MISO_FUNCTION_NAME",
      "MISO_REPLICA_ID",
      "MISO_TOKEN_FILE",
      "MISO_MODE",
      "MISO_CONNECT_TIMEOUT",
      "MISO_CALL_TIMEOUT",
      "MISO_JAVA_OPTS");

  /**
   * Reads a process environment.
   *
   * @throws InvalidSettingsException if a number is invalid, or the JVM could not decode a value
   */
  public static NodeEnvironment of(Map<String, String> environment) {
    Config overrides = ConfigFactory.empty("environment");
    List<String> unknown = new ArrayList<>();
    for (String name : new TreeSet<>(environment.keySet())) {
      if (!name.startsWith("MISO_")) {
        continue;
      }
      @Nullable Key key = KEYS.get(name);
      if (key != null) {
        String text = text(environment, name);
        overrides = text.isEmpty()
            ? overrides
            : overrides.withValue(
                key.path(), ConfigValueFactory.fromAnyRef(value(name, text, key.kind()), name));
      } else if (!OF_OTHERS.contains(name)) {
        unknown.add(name);
      }
    }
    return new NodeEnvironment(overrides, List.copyOf(unknown));
  }

  /** Returns all variables that a node understands, sorted. */
  public static Set<String> variables() {
    return new TreeSet<>(KEYS.keySet());
  }

  /** Like {@link #variables}, with those of functions and of the launcher. */
  static Set<String> knownVariables() {
    Set<String> known = variables();
    known.addAll(OF_OTHERS);
    return known;
  }

  /** Returns the variables that set a key, sorted. */
  static List<String> variablesOf(String path) {
    return KEYS.entrySet().stream()
        .filter(entry -> entry.getValue().path().equals(path))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  private static String text(Map<String, String> environment, String name) {
    String text = Variables.text(environment, name);
    if (Variables.isDamaged(text)) {
      throw new InvalidSettingsException(Variables.damage(name));
    }
    return text;
  }

  private static Object value(String name, String text, Kind kind) {
    return switch (kind) {
      case TEXT -> text;
      case OBJECT -> object(name, text);
      case LIST ->
        Arrays.stream(text.split(","))
            .map(String::strip)
            .filter(s -> !s.isEmpty())
            .toList();
      case INTEGER -> number(name, text);
      case MILLISECONDS -> number(name, text) + " ms";
    };
  }

  private static long number(String name, String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new InvalidSettingsException(name + " must be a whole number, not '" + text + "'", e);
    }
  }

  @SuppressWarnings("UnusedException") // the parser quotes the text, which may have a secret
  private static Map<String, Object> object(String name, String text) {
    try {
      return ConfigFactory.parseString(text).resolve().root().unwrapped();
    } catch (ConfigException e) {
      throw new InvalidSettingsException(
          name + " must be an object in JSON or HOCON; put URLs and patterns in double quotes");
    }
  }
}
