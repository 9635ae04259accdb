package io.miso.app;

import io.miso.app.backup.BackupCommand;
import io.miso.app.daemon.NodeCommand;
import io.miso.app.doctor.DoctorCommand;
import io.miso.app.object.ChangeCommand;
import io.miso.app.object.DeleteCommand;
import io.miso.app.object.ExpireCommand;
import io.miso.app.object.ObjectsCommand;
import io.miso.app.object.PopCommand;
import io.miso.app.object.ReadCommand;
import io.miso.app.object.RightsCommand;
import io.miso.app.object.SyncCommand;
import io.miso.app.status.PrimaryCommand;
import io.miso.app.status.SetAsideCommand;
import io.miso.app.status.StatusCommand;
import io.miso.app.status.TopCommand;
import io.miso.app.status.VerifyCommand;
import io.miso.app.status.VotersCommand;
import io.miso.app.terminal.Launcher;
import io.miso.app.terminal.Printable;
import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.app.transfer.ExportCommand;
import io.miso.app.transfer.ImportCommand;
import io.miso.app.trigger.TriggerCommand;
import io.miso.sdk.MisoException;
import java.util.List;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** The {@code miso} command. Its help text lists the exit codes. */
@Command(
    name = "miso",
    description = "Stateful objects shared between serverless functions on many nodes.",
    mixinStandardHelpOptions = true,
    versionProvider = Commands.Version.class,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:success",
      "1:failure; standard error gives the reason",
      "2:invalid arguments",
      "3:unconfirmed: the change was sent, and may or may not have been applied"
    },
    footerHeading = "%nLauncher commands and variables:%n",
    synopsisSubcommandLabel = "COMMAND")
final class Commands implements Runnable {
  /** In the order of the help text. */
  private static final List<String> NAMES = List.of(
      "node",
      "status",
      "top",
      "functions",
      "objects",
      "get",
      "watch",
      "add",
      "assign",
      "remove",
      "pop",
      "delete",
      "expire",
      "rights",
      "spread",
      "transfer",
      "sync",
      "verify",
      "primary",
      "voters",
      "trigger",
      "export",
      "import",
      "backup",
      "set-aside",
      "doctor",
      "ca");

  /**
   * A separate code from failure, because a script that retries an unconfirmed write may apply it
   * twice.
   */
  private static final int UNCONFIRMED = 3;

  @Spec
  private CommandSpec spec = CommandSpec.create();

  private Commands() {}

  /**
   * Returns the command-line parser.
   *
   * @param arguments the arguments to be parsed. If they start with a built-in command, only that
   *     command is added, because loading all of them takes much of a quick command's time.
   */
  static CommandLine commandLine(String... arguments) {
    CommandLine commandLine = new CommandLine(new Commands());
    commandLine.getCommandSpec().usageMessage().footer(Launcher.help());
    @Nullable Object only = arguments.length == 0 ? null : command(arguments[0]);
    if (only == null) {
      NAMES.forEach(name -> commandLine.addSubcommand(name, command(name)));
      commandLine.addSubcommand(new GenerateCompletion()).addSubcommand(new HelpCommand());
      ServiceLoader.load(Tool.class).forEach(commandLine::addSubcommand);
    } else {
      commandLine.addSubcommand(arguments[0], only);
    }
    commandLine.setExpandAtFiles(false); // @ann is a value, not a file of arguments
    commandLine.setExecutionExceptionHandler(Commands::report);
    IParameterExceptionHandler standard = commandLine.getParameterExceptionHandler();
    commandLine.setParameterExceptionHandler(
        (misuse, given) -> standard.handleParseException(withoutPasswords(misuse), given));
    commandLine.getSubcommands().values().forEach(Commands::configure);
    return commandLine;
  }

  /** The parser quotes the arguments that it rejects, which can be a trigger's secret, or a URL with a password or a token in its query. */
  private static ParameterException withoutPasswords(ParameterException misuse) {
    String message = String.valueOf(misuse.getMessage());
    String hidden = message
        .replaceAll("(?s)(?<=://)(?!\\[).*@", "...@")
        .replaceAll("(whsec_|://[^\\s?]*\\?)[^\\s']+", "$1...");
    return hidden.equals(message)
        ? misuse
        : new ParameterException(misuse.getCommandLine(), hidden);
  }

  private static @Nullable Object command(String name) {
    return switch (name) {
      case "node" -> new NodeCommand();
      case "status" -> new StatusCommand();
      case "top" -> new TopCommand();
      case "functions" -> new StatusCommand.Functions();
      case "objects" -> new ObjectsCommand();
      case "get" -> new ReadCommand.Get();
      case "watch" -> new ReadCommand.Watch();
      case "add" -> new ChangeCommand.Add();
      case "assign" -> new ChangeCommand.Assign();
      case "remove" -> new ChangeCommand.Remove();
      case "pop" -> new PopCommand();
      case "delete" -> new DeleteCommand();
      case "expire" -> new ExpireCommand();
      case "rights" -> new RightsCommand.Show();
      case "spread" -> new RightsCommand.Spread();
      case "transfer" -> new RightsCommand.Transfer();
      case "sync" -> new SyncCommand();
      case "verify" -> new VerifyCommand();
      case "primary" -> new PrimaryCommand();
      case "voters" -> new VotersCommand();
      case "trigger" -> new TriggerCommand();
      case "export" -> new ExportCommand();
      case "import" -> new ImportCommand();
      case "backup" -> new BackupCommand();
      case "set-aside" -> new SetAsideCommand();
      case "doctor" -> new DoctorCommand();
      case "ca" -> new CaCommand();
      default -> null;
    };
  }

  private static void configure(CommandLine command) {
    Object instance = command.getCommand();
    if (!(instance instanceof HelpCommand)) {
      command.getCommandSpec().mixinStandardHelpOptions(true).versionProvider(new Version());
    }
    if (!(instance instanceof NodeCommand)) { // a node runs until it is stopped
      UsageMessageSpec all = command.getParent().getCommandSpec().usageMessage();
      command
          .getCommandSpec()
          .usageMessage()
          .exitCodeListHeading(all.exitCodeListHeading())
          .exitCodeList(all.exitCodeList());
    }
    if (instance instanceof ChangeCommand) {
      command.setUnmatchedOptionsArePositionalParams(true); // allows negative numbers
    }
    command.getSubcommands().values().forEach(Commands::configure);
  }

  /** Handles {@code miso} without a command. */
  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing command");
  }

  private static int report(Exception e, CommandLine command, ParseResult parsed) throws Exception {
    if (e instanceof Misuse) {
      ParameterException misuse =
          new ParameterException(command, Printable.of(String.valueOf(e.getMessage())));
      return command.getParameterExceptionHandler().handleParseException(misuse, new String[0]);
    }
    if (!(e instanceof UserFailure failure)) {
      throw e;
    }
    command.getErr().println(Main.line(failure));
    return failure.getCause() instanceof MisoException.Unconfirmed ? UNCONFIRMED : 1;
  }

  /** The version of the jar. */
  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      String version = Commands.class.getPackage().getImplementationVersion();
      return new String[] {"miso " + (version == null ? "(not packaged)" : version)};
    }
  }
}
