package io.miso.app.terminal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The script that starts this program. */
public final class Launcher {
  private static final String IN_A_CHECKOUT = "./miso";
  private static final String OPTIONS = "MISO_JAVA_OPTS";

  private Launcher() {}

  /** How the user calls it: {@code ./miso} in a checkout, {@code miso} where it is installed. */
  public static String command() {
    return System.getProperty("miso.command", IN_A_CHECKOUT);
  }

  /** What it understands itself. */
  public static String[] help() {
    List<String> lines = new ArrayList<>();
    if (command().equals(IN_A_CHECKOUT)) {
      lines.add(
          "  ./miso build              builds where sources changed; all but node do so by themselves");
      lines.add("  ./miso bench              lists and runs experiments");
    }
    if (isJavaItself()) {
      lines.add("  JAVA_TOOL_OPTIONS         further JVM options, separated by blanks");
    } else {
      lines.add("  %-25s %s"
          .formatted(
              command() + " warm-up", "has nodes start in half the time, until Java is updated"));
      lines.add("  JAVA_HOME                 the Java to use (the newest that can be found)");
      lines.add("  MISO_JAVA_OPTS            further JVM options, separated by blanks");
    }
    return lines.toArray(String[]::new);
  }

  /** What to say of options for the JVM that did not reach it; empty where none were given, or where they did. */
  public static String lostOptions(Map<String, String> environment) {
    return isJavaItself() && !environment.getOrDefault(OPTIONS, "").isBlank()
        ? OPTIONS + " is not read here, as there is no shell: use JAVA_TOOL_OPTIONS"
        : "";
  }

  /** As in the container image. */
  private static boolean isJavaItself() {
    return command().startsWith("java ");
  }
}
