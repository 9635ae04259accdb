package io.miso.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miso.node.MisoNode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.stream.Stream;

/** The exit code of a command that ran in this process, and all that it printed. */
record CommandResult(int status, String output) {

  /** Runs a command on a node. It replaces the standard streams meanwhile, so the test must be isolated. */
  static CommandResult of(MisoNode node, String... words) {
    return of(Stream.concat(Stream.of(words), Stream.of("--node", LocalNodes.address(node)))
        .toArray(String[]::new));
  }

  /** Like the method above, for a command that needs no node. */
  static CommandResult of(String... arguments) {
    PrintStream out = System.out;
    PrintStream err = System.err;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (PrintStream both = new PrintStream(bytes, true, UTF_8)) {
      System.setOut(both);
      System.setErr(both);
      return new CommandResult(
          Commands.commandLine(arguments).execute(arguments), bytes.toString(UTF_8));
    } finally {
      System.setOut(out);
      System.setErr(err);
    }
  }
}
