package io.miso.app.child;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The command line that starts another MISO process with the JDK, the flags and the class path of this one. */
public final class JavaCommand {
  /** Enough for the demo's data many times over; without it each child may take a quarter of the memory. */
  private static final String HEAP = "-Xmx256m";

  /** As in the launcher, a process that runs out of heap exits immediately, with code 3. */
  private static final String OUT_OF_HEAP = "-XX:+ExitOnOutOfMemoryError";

  /** Overrides an inherited direct port or socket, which only one node could bind. */
  private static final List<String> FREE_DIRECT_PORT =
      List.of("-Dmiso.direct.port=0", "-Dmiso.direct.socket=");

  private JavaCommand() {}

  public static List<String> of(List<String> arguments) {
    return of(Map.of(), arguments);
  }

  /** Returns the command line, with values for keys of {@code reference.conf}. */
  public static List<String> of(Map<String, String> settings, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add(HEAP);
    command.add(OUT_OF_HEAP);
    command.addAll(inherited(ManagementFactory.getRuntimeMXBean().getInputArguments()));
    command.addAll(FREE_DIRECT_PORT);
    new TreeMap<>(settings).forEach((key, value) -> command.add("-D" + key + "=" + value));
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.add("io.miso.app.Main");
    command.addAll(arguments);
    return command;
  }

  /**
   * Omits flags that only one process can use: agents listen on ports and write their own files.
   */
  static List<String> inherited(List<String> flags) {
    return flags.stream()
        .filter(flag -> !flag.startsWith("-javaagent") && !flag.startsWith("-agent"))
        .filter(flag -> !flag.startsWith("-Xrunjdwp") && !flag.startsWith("-Dmiso.terminal"))
        .toList();
  }
}
