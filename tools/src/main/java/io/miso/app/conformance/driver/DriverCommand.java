package io.miso.app.conformance.driver;

import com.typesafe.config.ConfigFactory;
import io.miso.app.Tool;
import io.miso.app.conformance.Protocol;
import io.miso.app.conformance.ScenarioSettings;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeEnvironment;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.SettingsFiles;
import io.miso.sdk.Miso;
import io.miso.sdk.WhileAway;
import io.miso.sdk.embedded.EmbeddedMiso;
import io.miso.surroundings.Address;
import io.miso.surroundings.Variables;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The driver of the Java SDK: one instance of a function that executes commands from standard
 * input, one per line.
 */
@Command(
    name = "conformance-driver",
    hidden = true,
    description = "Run the conformance runner's commands with the Java SDK.")
public final class DriverCommand implements Tool, Callable<Integer> {
  /** Generous, because a node restarts slowly on a busy machine. The runner waits for a minute. */
  private static final Duration PATIENCE = Duration.ofSeconds(50);

  @Option(names = "--embedded", description = "Embed a node instead of using a daemon.")
  private boolean embedded;

  @Override
  public Integer call() throws IOException {
    PrintStream answers = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    return embedded ? embed(answers) : connect(answers);
  }

  private static int connect(PrintStream answers) throws IOException {
    try (Miso miso = Miso.builder()
        .connectTimeout(PATIENCE)
        .callTimeout(PATIENCE)
        .whileAway(WhileAway.buffer(100_000, PATIENCE))
        .connect()) {
      List<String> supports = Commands.features(false);
      answers.println(Protocol.write(Map.of("driver", "Java SDK", "supports", supports)));
      return serve(miso, answers);
    }
  }

  private static int embed(PrintStream answers) throws IOException {
    Map<String, String> environment = System.getenv();
    NodeSettings settings = NodeSettings.from(NodeEnvironment.of(environment)
        .overrides()
        .withFallback(ConfigFactory.parseMap(ScenarioSettings.VALUES))
        .withFallback(SettingsFiles.load()));
    try (MisoNode node = MisoNode.start(settings);
        Miso miso = EmbeddedMiso.of(node, Variables.text(environment, "MISO_FUNCTION_NAME"))) {
      node.firstRound().toCompletableFuture().join();
      miso.statefulObject().registerServerlessFunction();
      List<String> supports = Commands.features(true);
      answers.println(Protocol.write(Map.of(
          "driver",
          "Java SDK, embedded",
          "supports",
          supports,
          "node",
          new Address(node.host(), node.port()).toString())));
      return serve(miso, answers);
    }
  }

  private static int serve(Miso miso, PrintStream answers) throws IOException {
    Commands commands = new Commands(miso, line -> answers.println(Protocol.write(line)));
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      Map<String, Object> command = Protocol.read(line);
      Map<String, Object> answer = new TreeMap<>(commands.perform(command));
      answer.put("id", command.get("id"));
      answers.println(Protocol.write(answer));
    }
    return 0;
  }
}
