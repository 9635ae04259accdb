package io.miso.app.terminal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The script that starts this program. */
public final class Launcher {
  private static final String IN_A_CHECKOUT = "./miso";
  private static final String OPTIONS = "MISO_JAVA_OPTS";

  private Launcher() {}

  /**
   * Returns the command that the user types: {@code ./miso} in a checkout, {@code miso} if
   * installed.
   */
  public static String command() {
    return System.getProperty("miso.command", IN_A_CHECKOUT);
  }

  /** Returns the help for the commands and variables that the launcher handles itself. */
  public static String[] help() {
    List<String> lines = new ArrayList<>();
    if (command().equals(IN_A_CHECKOUT)) {
      lines.add("  ./miso build              build (automatic for all commands except node)");
      lines.add("  ./miso bench              list and run benchmarks");
    }
    if (isJavaItself()) {
      lines.add("  JAVA_TOOL_OPTIONS         additional JVM options, separated by spaces");
    } else {
      lines.add("  %-25s %s"
          .formatted(command() + " warm-up", "halve a node's start time (until Java is updated)"));
      lines.add("  JAVA_HOME                 Java to use (default: the newest one found)");
      lines.add("  MISO_JAVA_OPTS            additional JVM options, separated by spaces");
    }
    return lines.toArray(String[]::new);
  }

  /**
   * Returns a warning if JVM options were set but did not reach the JVM, and otherwise an empty
   * string.
   */
  public static String lostOptions(Map<String, String> environment) {
    return isJavaItself() && !environment.getOrDefault(OPTIONS, "").isBlank()
        ? OPTIONS + " is ignored because no launcher script runs here. Use JAVA_TOOL_OPTIONS"
        : "";
  }

  /** Returns true if no launcher script is used, as in the container image. */
  private static boolean isJavaItself() {
    return command().startsWith("java ");
  }
}
