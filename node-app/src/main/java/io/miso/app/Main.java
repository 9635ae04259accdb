package io.miso.app;

import io.miso.app.daemon.LogOutput;
import io.miso.app.daemon.NodeCommand;
import io.miso.app.process.Exit;
import io.miso.app.terminal.Printable;
import io.miso.app.terminal.UserFailure;
import java.util.Arrays;

/** The entry point of the program. */
public final class Main {
  private Main() {}

  /** Runs a command. A daemon without options skips the parser, whose classes are slow to load. */
  public static void main(String[] arguments) {
    LogOutput.forCommands();
    Exit.now(
        Arrays.equals(arguments, new String[] {"node"})
            ? node()
            : Commands.commandLine(arguments).execute(arguments));
  }

  @SuppressWarnings("CatchAndPrintStackTrace") // as for every command
  private static int node() {
    try {
      return new NodeCommand().call();
    } catch (UserFailure failure) {
      System.err.println(line(failure));
    } catch (RuntimeException e) {
      e.printStackTrace();
    }
    return 1;
  }

  /** Formats a failure for the terminal. It is escaped, because it may contain untrusted names. */
  static String line(UserFailure failure) {
    return "miso: " + Printable.of(String.valueOf(failure.getMessage()));
  }
}
