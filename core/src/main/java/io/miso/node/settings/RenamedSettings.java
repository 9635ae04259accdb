package io.miso.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Keeps the setting names of release 0.2 working. Keys are relative to the section {@code miso}. */
final class RenamedSettings {
  private static final Map<String, String> FORMER_KEYS = Map.of(
      "connections.max", "connections.most",
      "sessions.max", "sessions.most",
      "sessions.max-in-flight", "sessions.unanswered",
      "peers.max-disconnected", "peers.max-gone",
      "functions.min-replicas", "functions.min-copies",
      "functions.evict-after", "functions.idle-after",
      "replication.tombstone-retention", "replication.collect-after");

  private RenamedSettings() {}

  /** Returns the name that a setting had in release 0.2. */
  static String formerKey(String key) {
    return FORMER_KEYS.getOrDefault(key, key);
  }

  /** Returns the present name of a setting. Both keys include the prefix {@code miso}. */
  static String currentKey(String fullKey) {
    return FORMER_KEYS.entrySet().stream()
        .filter(names -> fullKey.equals("miso." + names.getValue()))
        .map(names -> "miso." + names.getKey())
        .findAny()
        .orElse(fullKey);
  }

  /**
   * Returns the key to read: the former one if it is set, otherwise the given one.
   *
   * @throws InvalidSettingsException if the user gave the two names different values. A merged
   *     configuration does not show which of its sources should win.
   */
  static String keyInUse(Config miso, String key) {
    @Nullable String former = FORMER_KEYS.get(key);
    if (former == null || !miso.hasPath(former)) {
      return key;
    }
    if (miso.hasPath(key)
        && !isDefault(miso.getValue(key))
        && !miso.getString(key).equals(miso.getString(former))) {
      throw new InvalidSettingsException(key + " is '" + miso.getString(key)
          + "', but its former name " + former + " is set to '" + miso.getString(former)
          + "'. Remove " + former + ".");
    }
    return former;
  }

  private static boolean isDefault(ConfigValue value) {
    return "reference.conf".equals(value.origin().resource());
  }
}
