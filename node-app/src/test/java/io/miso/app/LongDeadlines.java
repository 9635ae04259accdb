package io.miso.app;

import java.util.Map;
import java.util.stream.Collectors;

/** Settings for nodes with peers. On a busy machine, a cold JVM misses the default deadlines of fetches, handshakes and heartbeats. */
public final class LongDeadlines {

  public static final Map<String, String> SETTINGS = Map.of(
      "miso.restore.near", "5s",
      "miso.restore.timeout", "10s",
      "miso.restore.first-round-timeout", "60s",
      "miso.peers.handshake-timeout", "30s",
      "miso.peers.acceptable-pause", "30s");

  private LongDeadlines() {}

  /** Returns the settings as a value of {@code JAVA_TOOL_OPTIONS}. */
  static String javaOptions() {
    return SETTINGS.entrySet().stream()
        .map(setting -> "-D" + setting.getKey() + "=" + setting.getValue())
        .collect(Collectors.joining(" "));
  }
}
