package io.miso.app;

import io.miso.app.backup.BackupCommand;
import io.miso.app.daemon.LogOutput;
import io.miso.app.doctor.DoctorCommand;
import io.miso.app.terminal.UserFailure;
import io.miso.app.transfer.ExportCommand;
import io.miso.app.transfer.ImportCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Commands as processes of their own, whatever else {@code miso} has. */
@Command(
    name = "miso",
    subcommands = {
      ExportCommand.class,
      ImportCommand.class,
      BackupCommand.class,
      DoctorCommand.class
    })
final class CommandsOfNodes {
  private CommandsOfNodes() {}

  public static void main(String[] arguments) {
    LogOutput.forCommands();
    CommandLine commands = new CommandLine(new CommandsOfNodes());
    commands.setExecutionExceptionHandler((failure, command, parsed) -> {
      if (!(failure instanceof UserFailure readable)) {
        throw failure;
      }
      System.err.println(Main.line(readable));
      return 1;
    });
    System.exit(commands.execute(arguments));
  }
}
