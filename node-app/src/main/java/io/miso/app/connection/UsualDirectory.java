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

/** Where a daemon keeps its data unless it is told: where the XDG Base Directory Specification has the state of programs. */
public final class UsualDirectory {
  /** Of a file name, well within what file systems take. */
  private static final int LONGEST = 100;

  private UsualDirectory() {}

  /**
   * The directory for the data of a node.
   *
   * @param variables those of the process
   * @throws InvalidSettingsException where there is no home directory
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

  /** What the first release took the name for: without a locale it lost letters, and a host whose name did not resolve was nameless. */
  private static Stream<String> formerNames(String nodeName) {
    String ascii = new String(nodeName.getBytes(StandardCharsets.UTF_8), StandardCharsets.US_ASCII);
    return nodeName.equals(HostName.own()) ? Stream.of(ascii, "localhost") : Stream.of(ascii);
  }

  /** Relative paths are to be ignored, says the specification. */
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

  /** The name itself where it will do; otherwise something that resembles it, and that no other name has. */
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
