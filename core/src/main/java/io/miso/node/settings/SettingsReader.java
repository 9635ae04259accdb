package io.miso.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import io.miso.crdt.ORMap;
import io.miso.node.operation.RestoreMode;
import io.miso.node.settings.NodeSettings.Connections;
import io.miso.node.settings.NodeSettings.Console;
import io.miso.node.settings.NodeSettings.Functions;
import io.miso.node.settings.NodeSettings.Limits;
import io.miso.node.settings.NodeSettings.LogFormat;
import io.miso.node.settings.NodeSettings.Replication;
import io.miso.node.settings.NodeSettings.Restore;
import io.miso.node.settings.NodeSettings.Sessions;
import io.miso.surroundings.HostName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** Reads and checks the section {@code miso} of a configuration. */
final class SettingsReader extends SectionReader {
  private static final Set<String> LOG_LEVELS = Set.of("ERROR", "WARN", "INFO", "DEBUG", "TRACE");

  private static final String MEMORY = "memory";
  private static final String PRIMARIES = "functions.primaries";
  private static final String IDLE_TIME = "connections.idle-time";

  private final Config root;

  SettingsReader(Config root) {
    super(root.getConfig("miso"));
    this.root = root;
  }

  NodeSettings read(Function<String, Path> usualDirectory) {
    OverlayReader overlay = new OverlayReader(root);
    String name = nodeName();
    StorageReader storage = new StorageReader(miso, () -> usualDirectory.apply(name));
    NodeSettings settings = new NodeSettings(
        name,
        nonEmpty("cluster-name"),
        host("grpc.host"),
        port("grpc.port"),
        advertisedHost(),
        port("management-port"),
        storage.exportDirectory(),
        storage.storage(),
        limits(),
        replication(),
        new Restore(
            positive("restore.timeout"),
            positive("restore.first-round-timeout"),
            choice("restore.mode", RestoreMode.class),
            positive("restore.near")),
        functions(),
        sessions(),
        positive("sync.default-timeout"),
        overlay.discovery(),
        overlay.peers(),
        logFormat(),
        logLevel(),
        connections(),
        console(),
        new SecurityReader(miso).read(),
        new EngineReader(miso).read(),
        direct(),
        new RedisReader(miso).read(),
        new SiteReader(miso).read(),
        new FailoverReader(miso).read(name),
        new TriggerReader(miso).read());
    FailoverReader.checkCombinations(settings);
    return settings;
  }

  NodeSettings.Direct direct() {
    OptionalInt port = portOrOff("direct.port");
    return new NodeSettings.Direct(
        port, port.isEmpty() ? Optional.empty() : optionalPath("direct.socket"));
  }

  Connections connections() {
    return new Connections(
        count("connections.max"),
        count("connections.management"),
        count("connections.free-descriptors"),
        miso.getString(IDLE_TIME).strip().equals("infinite")
            ? Connections.FOR_EVER
            : positive(IDLE_TIME),
        count("connections.resets"),
        bytes("connections.header-bytes"),
        bytes("connections.reply-bytes"));
  }

  private Console console() {
    return new Console(
        choice("console.access", Console.Access.class),
        miso.getStringList("console.names").stream()
            .map(name -> name.strip().toLowerCase(Locale.ROOT))
            .toList());
  }

  private String nodeName() {
    String name = miso.getString("node-name").strip();
    if (name.length() > NodeSettings.LONGEST_NODE_NAME) {
      throw new InvalidSettingsException("node-name (MISO_NODE_NAME) has " + name.length()
          + " characters, but peers accept at most " + NodeSettings.LONGEST_NODE_NAME
          + ". Use a shorter name.");
    }
    return name.isEmpty() ? HostName.own() : name;
  }

  private Limits limits() {
    int nameBytes = count("limits.name-bytes");
    RequestSizes requests =
        RequestSizes.read(miso, nameBytes, maxFrameBytes(), Runtime.getRuntime().maxMemory());
    return new Limits(
        nameBytes,
        requests.value(),
        requests.each(),
        requests.inFlight(),
        positive("limits.request-time"),
        count("limits.elements-per-crdt"),
        count("limits.fields-per-map"),
        mapDepth(),
        bytes("limits.key-bytes"),
        count("limits.crdts-per-object"),
        count("limits.objects-per-function"),
        count("limits.functions"),
        count("limits.instances-per-function"),
        count("limits.stashed-operations"),
        count("limits.syncs"),
        positive("limits.clock-skew"),
        percent("limits.heap", 10),
        memory());
  }

  private long memory() {
    String text = miso.getString(MEMORY).strip();
    if (text.equals("auto")) {
      return 0;
    }
    return text.endsWith("%")
        ? RequestSizes.shareOfHeap(
            named(MEMORY), text.substring(0, text.length() - 1).strip())
        : bytes(MEMORY);
  }

  private int mapDepth() {
    int depth = count("limits.map-depth");
    if (depth > ORMap.MAX_DEPTH) {
      throw new InvalidSettingsException("limits.map-depth must be at most " + ORMap.MAX_DEPTH
          + ", not " + depth + ": the data format does not support deeper maps");
    }
    return depth;
  }

  private Replication replication() {
    return new Replication(
        interval(miso, "replication.interval", named("replication.interval")),
        intervals(),
        count("replication.window"),
        bytes("replication.batch-bytes"),
        bytes("replication.pending-bytes"),
        maxFrameBytes(),
        count("replication.batches-per-second"),
        positive("replication.resend-after"),
        positive("replication.repair-interval"),
        positive("replication.tombstone-retention"),
        "reference.conf".equals(miso.getValue("replication.interval").origin().resource()));
  }

  private Map<String, Duration> intervals() {
    Config section = miso.getConfig("replication.intervals");
    Map<String, Duration> intervals = new TreeMap<>();
    for (String function : section.root().keySet()) {
      String named = "replication.intervals of function '" + function + "'";
      intervals.put(function, interval(section, ConfigUtil.quoteString(function), named));
    }
    return Map.copyOf(intervals);
  }

  private static Duration interval(Config section, String key, String named) {
    Duration interval = section.getDuration(key);
    if (interval.isNegative() || interval.compareTo(Replication.LONGEST_INTERVAL) > 0) {
      throw new InvalidSettingsException(
          named + " must be from 0 to one hour, not '" + section.getString(key) + "'");
    }
    return interval;
  }

  private long maxFrameBytes() {
    long value = bytes("replication.max-frame-bytes");
    if (value < Replication.LEAST_FRAME_BYTES) {
      throw new InvalidSettingsException("replication.max-frame-bytes must be at least "
          + Replication.LEAST_FRAME_BYTES
          + ", not "
          + value
          + ": peers reject a node with a lower limit");
    }
    return value;
  }

  private Functions functions() {
    String evictAfter = "functions.evict-after";
    boolean isAuto =
        miso.getString(RenamedSettings.keyInUse(miso, evictAfter)).strip().equalsIgnoreCase("auto");
    return new Functions(
        positive("functions.lease"),
        positive("functions.check-interval"),
        positive("functions.handover-timeout"),
        count("functions.min-replicas"),
        positive("functions.away-after"),
        positive("functions.drop-after"),
        isAuto ? Functions.AUTO_IDLE_AFTER : positive(evictAfter),
        isAuto ? Functions.AUTO_IDLE_AFTER_WITH_FREE_HEAP : positive(evictAfter),
        primaries(),
        waitForNear());
  }

  private Set<String> waitForNear() {
    String key = "functions.wait-for-near";
    List<String> functions = miso.getStringList(key).stream().map(String::strip).toList();
    if (functions.contains("")) {
      throw new InvalidSettingsException(
          named(key) + " must list the names of functions, but one is empty");
    }
    return Set.copyOf(functions);
  }

  private Map<String, String> primaries() {
    Map<String, String> primaries = new TreeMap<>();
    for (String pair : miso.getStringList(PRIMARIES)) {
      int sign = pair.lastIndexOf('=');
      String function = pair.substring(0, Math.max(0, sign)).strip();
      String node = pair.substring(sign + 1).strip();
      if (function.isEmpty() || node.isEmpty()) {
        throw new InvalidSettingsException(
            named(PRIMARIES) + " must list pairs such as jobs=node-a, not '" + pair + "'");
      }
      if (!primaries.getOrDefault(function, node).equals(node)) {
        throw new InvalidSettingsException(
            named(PRIMARIES) + " names two primaries for function '" + function + "'");
      }
      primaries.put(function, node);
    }
    return Map.copyOf(primaries);
  }

  private Sessions sessions() {
    return new Sessions(
        count("sessions.max"),
        count("sessions.max-in-flight"),
        count("sessions.references"),
        count("sessions.watches"),
        positive("sessions.resume-time"));
  }

  private LogFormat logFormat() {
    String text = miso.getString("log-format").strip().toLowerCase(Locale.ROOT);
    return switch (text) {
      case "text" -> LogFormat.TEXT;
      case "json" -> LogFormat.JSON;
      default ->
        throw new InvalidSettingsException(
            "log-format (MISO_LOG_FORMAT) must be text or json, not '" + text + "'");
    };
  }

  private String logLevel() {
    String text = miso.getString("log-level").strip().toUpperCase(Locale.ROOT);
    if (!LOG_LEVELS.contains(text)) {
      throw new InvalidSettingsException(
          "log-level (MISO_LOG_LEVEL) must be ERROR, WARN, INFO, DEBUG or TRACE, not '" + text
              + "'");
    }
    return text;
  }

  private String advertisedHost() {
    if (miso.getString("grpc.advertised-host").isBlank()) {
      return "";
    }
    String host = host("grpc.advertised-host");
    if (host.equals("0.0.0.0") || host.equals("::")) {
      throw new InvalidSettingsException(
          "grpc.advertised-host (MISO_NODE_IP) must be an address that peers can connect to, not the wildcard "
              + host);
    }
    return host;
  }
}
