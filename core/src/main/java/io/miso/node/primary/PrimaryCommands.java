package io.miso.node.primary;

/** The {@code miso primary} commands that messages suggest, quoted for a shell. */
public final class PrimaryCommands {
  private PrimaryCommands() {}

  public static String set(String function, String node) {
    return command(function, node, "");
  }

  /** Returns the forced change of one function. An empty node removes its primary. */
  public static String force(String function, String node) {
    return command(function, node, node.isEmpty() ? " --remove --force" : " --force");
  }

  /** Returns the command that takes over all functions of a dead node. */
  public static String takeOver(String from, String to) {
    return "miso primary --from=" + quoted(from) + " --to=" + quoted(to) + " --force";
  }

  private static String command(String function, String node, String options) {
    String names = " " + quoted(function) + (node.isEmpty() ? "" : " " + quoted(node));
    boolean looksLikeOption = function.startsWith("-") || node.startsWith("-");
    return "miso primary" + (looksLikeOption ? options + " --" + names : names + options);
  }

  private static String quoted(String name) {
    return name.matches("[\\w.-]+") ? name : "'" + name.replace("'", "'\\''") + "'";
  }
}
