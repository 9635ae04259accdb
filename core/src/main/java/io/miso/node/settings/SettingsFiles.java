package io.miso.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigOrigin;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Loads the configuration of this process, and reports a bad settings file in one line. */
public final class SettingsFiles {
  /** What to do if the defaults of MISO or Akka are missing. */
  public static final String MERGE_ADVICE =
      "If the application is packed into one jar, its build must concatenate the files named reference.conf; see docs/frameworks.md.";

  private SettingsFiles() {}

  /**
   * Returns the system properties, over the file named by {@code -Dconfig.file}, over the defaults.
   *
   * @throws InvalidSettingsException if a file is missing, unreadable or not valid HOCON
   */
  public static Config load() {
    @Nullable String file = System.getProperty("config.file");
    return file == null ? load(ConfigFactory::load) : load(Path.of(file));
  }

  static Config load(Path file) {
    return load(() -> ConfigFactory.load(ConfigFile.parse(file.toAbsolutePath())));
  }

  private static Config load(Supplier<Config> loader) {
    try {
      return loader.get();
    } catch (ConfigException e) {
      // A binary file puts control characters into the parser's message.
      String reason = String.valueOf(e.getMessage()).replaceAll("\\p{Cntrl}", "?");
      String advice = e instanceof ConfigException.IO
          ? "Check the path in -Dconfig.file and the file's permissions."
          : isInDefaults(e) ? MERGE_ADVICE : "The file must be valid HOCON.";
      throw new InvalidSettingsException("cannot load the settings: " + reason + ". " + advice, e);
    }
  }

  private static boolean isInDefaults(ConfigException failure) {
    return failure.origin() != null && isDefault(failure.origin());
  }

  /** Returns true if a value comes from the defaults of a library, and not from the user. */
  public static boolean isDefault(ConfigOrigin origin) {
    return "reference.conf".equals(origin.resource());
  }
}
