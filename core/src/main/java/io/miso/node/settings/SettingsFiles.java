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

  @SuppressWarnings("UnusedException") // the parser quotes the text, which may have a secret
  private static Config load(Supplier<Config> loader) {
    try {
      return loader.get();
    } catch (ConfigException e) {
      boolean quotesNoValue =
          e instanceof ConfigException.IO || e instanceof ConfigException.UnresolvedSubstitution;
      String place = e.origin() == null ? "" : e.origin().description() + ": ";
      String reason = quotesNoValue
          ? String.valueOf(e.getMessage()).replaceAll("\\p{Cntrl}", "?")
          : place
              + "syntax error in or before this line. Check for a missing = or brace, and put URLs and secrets in double quotes";
      String advice = e instanceof ConfigException.IO
          ? "Check the path in -Dconfig.file and the file's permissions."
          : isInDefaults(e) ? MERGE_ADVICE : "The file must be valid HOCON.";
      throw new InvalidSettingsException("cannot load the settings: " + reason + ". " + advice);
    }
  }

  private static boolean isInDefaults(ConfigException failure) {
    return failure.origin() != null && isDefault(failure.origin());
  }

  /** Returns true if a value comes from the defaults of a library, and not from the user. */
  public static boolean isDefault(ConfigOrigin origin) {
    return "reference.conf".equals(origin.resource())
        || "miso-merged-reference.conf".equals(origin.resource());
  }
}
