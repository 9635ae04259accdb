package io.miso.app.demo;

import io.miso.app.Tool;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code miso demo}: AllReduce over real processes. */
@Command(
    name = "demo",
    description = {
      "Add up a million integers with functions on several nodes.",
      "Starts daemons and functions on this machine and sends the integers to the functions in chunks over HTTP. Each"
          + " function adds its sums to one shared counter. The demo checks the result on every node, then stops its"
          + " processes and removes its files."
    })
public final class DemoCommand implements Tool, Callable<Integer> {
  private static final int MOST_NODES = 20;

  @Spec
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of nodes. Default: ${DEFAULT-VALUE}.")
  private int nodes;

  @Option(
      names = "--chunk-size",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Integers per chunk. Default: ${DEFAULT-VALUE}.")
  private int chunkSize;

  @Option(
      names = "--input",
      paramLabel = "FILE",
      description = "Add up the integers in this file, one per line.")
  private @Nullable Path input;

  @Option(
      names = "--numbers",
      paramLabel = "N",
      description = "Number of integers to generate without --input. Default: 1000000.")
  private @Nullable Integer numbers;

  @Option(names = "--embedded", description = "Embed a node in each function; start no daemons.")
  private boolean embedded;

  @Option(names = "--secure", description = "Use TLS between nodes and a token for the function.")
  private boolean secure;

  @Option(names = "--keep", description = "Leave everything running, and print commands to try.")
  private boolean keep;

  @Option(
      names = "--partition",
      description =
          "Show a network partition instead: two nodes keep counting while disconnected, then converge. Takes no other option.")
  private boolean cut;

  @Option(
      names = "--redis",
      description =
          "Like --partition, with Redis clients that count on both nodes. Takes no other option.")
  private boolean redis;

  @Option(
      names = "--sites",
      description =
          "Show a cloud and two shops instead: one shop goes offline, sells its share of the stock, and catches up. A function in the cloud processes the sales. Takes no other option.")
  private boolean sites;

  /** The released name of {@code --partition}. */
  @Option(names = "--cut", hidden = true)
  void cut(boolean isChosen) {
    cut |= isChosen;
  }

  @Override
  public Integer call() {
    require(nodes >= 1 && nodes <= MOST_NODES, "--nodes must be from 1 to " + MOST_NODES);
    require(chunkSize >= 1, "--chunk-size must be at least 1");
    require(numbers == null || numbers >= 1, "--numbers must be at least 1");
    require(!secure || !embedded, "--secure and --embedded cannot be combined");
    require(numbers == null || input == null, "--numbers and --input cannot be combined");
    Progress progress = new Progress(System.out, Boolean.getBoolean("miso.terminal"));
    if (sites) {
      requireAlone("--sites");
      new Demo(new Cluster.Options(3, false, false, false), progress)
          .run(new SitesDemo(progress)::play);
      return 0;
    }
    if (cut || redis) {
      requireAlone(cut ? "--partition" : "--redis");
      new Demo(new Cluster.Options(2, false, false, false), progress)
          .run(new CutDemo(progress, redis)::play);
      return 0;
    }
    Workload workload = Workload.of(integers(), chunkSize);
    new Demo(new Cluster.Options(nodes, embedded, secure, keep), progress).run(workload);
    return 0;
  }

  private long[] integers() {
    if (input != null) {
      return Numbers.read(input);
    }
    return Numbers.generate(numbers == null ? 1_000_000 : numbers);
  }

  private void requireAlone(String option) {
    require(
        spec.commandLine().getParseResult().matchedOptions().size() == 1,
        option + " takes no other option");
  }

  private void require(boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }
}
