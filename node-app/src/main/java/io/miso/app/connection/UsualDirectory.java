package io.miso.app.connection;

import io.miso.node.settings.InvalidSettingsException;
import io.miso.surroundings.HostName;
import io.miso.surroundings.Variables;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A daemon's default data directory, under the state directory of the XDG Base Directory
 * Specification.
 */
public final class UsualDirectory {
  /** The maximum length of a file name, well within the limits of file systems. */
  private static final int LONGEST = 100;

  private UsualDirectory() {}

  /**
   * Returns the data directory of a node.
   *
   * @param variables the process's environment
   * @throws InvalidSettingsException if there is no home directory
   */
  public static Path of(String nodeName, Map<String, String> variables) {
    Path all = stateHome(variables).resolve("miso");
    Path own = all.resolve(fileName(nodeName));
    return Stream.concat(
            Stream.of(own), formerNames(nodeName).map(name -> all.resolve(fileName(name))))
        .filter(Files::isDirectory)
        .findFirst()
        .orElse(own);
  }

  /**
   * Returns the names that the first release may have used. Without a locale it lost non-ASCII
   * letters, and it used {@code localhost} if the host name did not resolve.
   */
  private static Stream<String> formerNames(String nodeName) {
    String ascii = new String(nodeName.getBytes(StandardCharsets.UTF_8), StandardCharsets.US_ASCII);
    return nodeName.equals(HostName.own()) ? Stream.of(ascii, "localhost") : Stream.of(ascii);
  }

  /** The specification requires ignoring relative paths. */
  private static Path stateHome(Map<String, String> variables) {
    Path chosen = path(Variables.text(variables, "XDG_STATE_HOME"));
    if (chosen.isAbsolute()) {
      return chosen;
    }
    Path home = path(
        variables.containsKey("HOME")
            ? Variables.text(variables, "HOME")
            : System.getProperty("user.home", ""));
    if (!home.isAbsolute()) {
      throw new InvalidSettingsException(
          "cannot choose a data directory: there is no home directory."
              + " Set MISO_DATA_DIR, or MISO_STORAGE_MODE=none to keep data in memory only");
    }
    return home.resolve(".local").resolve("state");
  }

  private static Path path(String text) {
    try {
      return Path.of(text);
    } catch (InvalidPathException e) {
      throw new InvalidSettingsException(
          "the home directory '" + text + "' cannot be used (" + e.getReason()
              + "): set MISO_DATA_DIR, or LC_ALL=C.UTF-8 if the path has non-ASCII characters",
          e);
    }
  }

  /** Returns the name if it is a safe file name, and otherwise a similar, unique one. */
  static String fileName(String nodeName) {
    if (nodeName.matches("[A-Za-z0-9_-][A-Za-z0-9._-]*") && nodeName.length() <= LONGEST) {
      return nodeName;
    }
    String readable = nodeName.replaceAll("[^A-Za-z0-9_-]", "_");
    return readable.substring(0, Math.min(readable.length(), LONGEST / 2))
        + "-"
        + UUID.nameUUIDFromBytes(nodeName.getBytes(StandardCharsets.UTF_8));
  }
}
