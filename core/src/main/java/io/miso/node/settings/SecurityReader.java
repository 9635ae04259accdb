package io.miso.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueType;
import io.miso.node.settings.NodeSettings.Security;
import io.miso.node.settings.NodeSettings.Security.OpenTo;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Reads and checks {@code miso.security}. */
final class SecurityReader extends SectionReader {
  private static final String OPEN_TO = "security.open-to";
  private static final Set<OpenTo> WITHOUT_FILES = EnumSet.of(OpenTo.PEERS, OpenTo.FUNCTIONS);

  SecurityReader(Config miso) {
    super(miso);
  }

  Security read() {
    String directory = miso.getString("security.directory").strip();
    boolean isOn = !directory.isEmpty();
    List<String> chosen = list(OPEN_TO).stream()
        .map(each -> each.strip().toLowerCase(Locale.ROOT))
        .filter(each -> !each.isEmpty())
        .toList();
    Set<OpenTo> openTo = openTo(chosen);
    if (!isOn && !chosen.isEmpty() && !openTo.containsAll(WITHOUT_FILES)) {
      throw new InvalidSettingsException(
          named(OPEN_TO)
              + " requires authentication, but " + named("security.directory")
              + " is not set. Set the directory, or use 'peers,functions' to run without authentication.");
    }
    return new Security(
        isOn ? Path.of(directory).toAbsolutePath() : Path.of(""),
        isOn ? openTo : EnumSet.allOf(OpenTo.class),
        !chosen.isEmpty(),
        host("security.peer-host"),
        port("security.peer-port"),
        positive("security.reread-interval"),
        count("sessions.per-function"),
        count("sessions.watches-per-function"),
        count("limits.calls-per-function"),
        percent("limits.request-bytes-per-function", 1));
  }

  /** Reads a list, which may also be written as a comma-separated string. */
  private List<String> list(String key) {
    return miso.getValue(key).valueType() == ConfigValueType.STRING
        ? List.of(miso.getString(key).split(",", -1))
        : miso.getStringList(key);
  }

  private Set<OpenTo> openTo(List<String> chosen) {
    Set<OpenTo> openTo = EnumSet.noneOf(OpenTo.class);
    for (String each : chosen) {
      switch (each) {
        case "peers" -> openTo.add(OpenTo.PEERS);
        case "functions" -> openTo.add(OpenTo.FUNCTIONS);
        case "metrics" -> openTo.add(OpenTo.METRICS);
        case "nobody" -> {}
        default ->
          throw new InvalidSettingsException(named(OPEN_TO)
              + " must be 'nobody', or a comma-separated list of 'peers', 'functions' and 'metrics', not '"
              + each + "'");
      }
    }
    if (chosen.contains("nobody") && !openTo.isEmpty()) {
      throw new InvalidSettingsException(
          named(OPEN_TO) + " cannot combine 'nobody' with other values");
    }
    return openTo;
  }
}
