package io.miso.node.settings;

import com.typesafe.config.Config;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.settings.NodeSettings.Site;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SiteNames;
import io.miso.node.site.UplinkTerms;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Reads and checks the section {@code miso.site}. */
final class SiteReader extends SectionReader {
  private static final String NAME = "site.name";
  private static final String UPLINKS = "site.uplinks";
  private static final String PREFIXES = "site.prefixes";
  private static final String KEYS = "site.keys";
  private static final String BANDWIDTH = "site.uplink.bandwidth";

  SiteReader(Config miso) {
    super(miso);
  }

  Site read() {
    String name = miso.getString(NAME).strip();
    if (!name.isEmpty() && !SiteNames.isValid(name)) {
      throw new InvalidSettingsException(
          named(NAME) + " must be " + SiteNames.RULE + ", not '" + name + "'");
    }
    List<Seed> uplinks = seeds(UPLINKS);
    if (name.isEmpty() && !uplinks.isEmpty()) {
      throw new InvalidSettingsException(named(UPLINKS) + " needs " + named(NAME)
          + ", because the parent tells its children apart by their names");
    }
    return new Site(
        name,
        uplinks,
        prefixes(),
        Set.copyOf(miso.getStringList("site.functions")),
        count("site.max-children"),
        new UplinkTerms(
            duration("site.uplink.interval", Duration.ZERO),
            duration("site.uplink.heartbeat-interval", UplinkTerms.MIN_HEARTBEAT_INTERVAL),
            duration("site.uplink.timeout", UplinkTerms.MIN_TIMEOUT),
            bandwidth(),
            miso.getBoolean("site.uplink.compression")),
        positive("site.uplink.idle-repair-interval"));
  }

  private Prefixes prefixes() {
    Prefixes listed = prefixes(PREFIXES, Prefixes::checked).union(prefixes(KEYS, Prefixes::ofKeys));
    return listed.list().isEmpty() ? Prefixes.ALL : listed;
  }

  private Prefixes prefixes(String key, Function<List<String>, Prefixes> parser) {
    List<String> prefixes = miso.getStringList(key);
    if (key.equals(KEYS) && prefixes.stream().anyMatch(prefix -> prefix.endsWith("*"))) {
      throw new InvalidSettingsException(
          named(KEYS) + " takes prefixes, not patterns: write 'shop-17:' instead of 'shop-17:*'");
    }
    try {
      return parser.apply(prefixes);
    } catch (IllegalArgumentException e) {
      throw new InvalidSettingsException(named(key) + ": " + e.getMessage(), e);
    }
  }

  private Duration duration(String key, Duration min) {
    Duration value = miso.getDuration(key);
    if (value.compareTo(min) < 0 || value.compareTo(UplinkTerms.MAX_DURATION) > 0) {
      throw new InvalidSettingsException(named(key) + " must be from " + min.toSeconds()
          + " s to one hour, not '" + miso.getString(key) + "'");
    }
    return value;
  }

  private long bandwidth() {
    if (miso.getString(BANDWIDTH).strip().equals("unlimited")) {
      return 0;
    }
    long bytes = miso.getBytes(BANDWIDTH);
    if (bytes < UplinkTerms.MIN_BYTES_PER_SECOND) {
      throw new InvalidSettingsException(
          named(BANDWIDTH) + " must be unlimited or at least 1 KiB (per second), not '"
              + miso.getString(BANDWIDTH) + "'");
    }
    return bytes;
  }
}
