package io.miso.app.conformance;

import io.miso.app.Tool;
import io.miso.app.child.JavaCommand;
import io.miso.app.process.RunDirectory;
import io.miso.app.process.Stopwatch;
import io.miso.app.terminal.UserFailure;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code miso conformance}: tests an SDK against the scenarios. */
@Command(
    name = "conformance",
    description = {
      "Test an SDK in any language against the conformance scenarios.",
      "Starts nodes on this machine, and one driver per function instance. A driver is your program that reads commands from"
          + " standard input and runs them with the SDK; see conformance/README.md. The default driver tests the Java SDK."
          + " Exits with 0 if no scenario failed."
    })
public final class ConformanceCommand implements Tool, Callable<Integer> {
  private static final String DIRECTORY = "${sys:miso.scenarios:-conformance/scenarios}";

  @Parameters(
      paramLabel = "COMMAND",
      arity = "0..*",
      description = "Command that starts a driver. Put it after '--'.")
  private List<String> driver = new ArrayList<>();

  @Option(
      names = "--scenarios",
      paramLabel = "DIRECTORY",
      defaultValue = DIRECTORY,
      description = "Directory of the scenarios. Default: ${DEFAULT-VALUE}.")
  private Path scenarios = Path.of("");

  @Option(
      names = "--only",
      paramLabel = "TEXT",
      defaultValue = "",
      description = "Run only scenarios whose file name, line or title contains this text.")
  private String only = "";

  @Option(names = "--embedded", description = "Test drivers that embed a node; start no daemons.")
  private boolean embedded;

  @Option(names = "--grpc", description = "Keep the drivers on gRPC; offer no direct connections.")
  private boolean onlyGrpc;

  @Option(names = "--transcript", description = "Print every line exchanged with the drivers.")
  private boolean transcript;

  @Override
  public Integer call() {
    List<Scenario> chosen = ScenarioFile.readAll(scenarios).stream()
        .filter(scenario -> (scenario.where() + " " + scenario.title()).contains(only))
        .toList();
    if (chosen.isEmpty()) {
      throw new UserFailure("no scenario has '" + only + "' in its file, line or title");
    }
    RunDirectory directory = RunDirectory.create("miso-conformance-");
    Consumer<String> told = transcript ? System.out::println : line -> {};
    ProcessBed bed = new ProcessBed(directory, command(), embedded, onlyGrpc, told);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> clear(bed, directory), "clear"));
    return run(chosen, bed);
  }

  /**
   * Cleans up however the run ends. A signal keeps its exit code, so that it does not look like
   * success.
   */
  private static void clear(ProcessBed bed, RunDirectory directory) {
    bed.close();
    directory.remove();
  }

  private List<String> command() {
    if (!driver.isEmpty()) {
      return driver;
    }
    return JavaCommand.of(
        embedded ? List.of("conformance-driver", "--embedded") : List.of("conformance-driver"));
  }

  private static int run(List<Scenario> scenarios, ProcessBed bed) {
    Stopwatch watch = Stopwatch.start();
    bed.prepare(Instance.PAIR);
    System.out.println(
        bed.greeting(Instance.LEFT).driver() + ", " + scenarios.size() + " scenarios");
    Report report = new Report(System.out, scenarios);
    for (Scenario scenario : scenarios) {
      report.add(scenario, new ScenarioRun(scenario, bed).run());
    }
    if (bed.directConnections() > 0) {
      System.out.println("direct connections: " + bed.directConnections());
    }
    return report.end(watch.elapsed());
  }
}
