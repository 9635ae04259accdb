package io.miso.bench.everyday;

import io.miso.bench.comparison.Arguments;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The command line of the experiment.
 *
 * @param setups those that have at least one of the workloads
 * @param warmup uncounted turns of each MISO node
 * @param seconds the length of a turn
 */
record Options(
    List<Setup> setups,
    List<Workload> workloads,
    int turns,
    int warmup,
    int seconds,
    int keys,
    int keysPerObject) {

  /** A turn has to fit into one window of the rate limiter. */
  private static final int MAX_SECONDS = 30;

  /** @throws Arguments.Wrong if an option is unknown or has an invalid value */
  static Options parse(String... args) {
    Arguments arguments = new Arguments(
        Set.of(
            "--setup", "--workload", "--turns", "--warmup", "--seconds", "--keys", "--per-object"),
        args);
    List<Workload> workloads =
        arguments.choose("--workload", List.of(Workload.values()), List.of(Workload.values()));
    List<Setup> setups =
        arguments.choose("--setup", List.of(Setup.values()), Setup.DEFAULT).stream()
            .filter(setup -> !Collections.disjoint(setup.targets().keySet(), workloads))
            .toList();
    for (Workload workload :
        arguments.all("--workload").isEmpty() ? List.<Workload>of() : workloads) {
      requireSetupFor(workload, setups);
    }
    int seconds = arguments.number("--seconds", 1, 2);
    if (seconds > MAX_SECONDS) {
      throw new Arguments.Wrong(
          "--seconds: the maximum is " + MAX_SECONDS + "; use --turns for a longer run");
    }
    return new Options(
        setups,
        workloads,
        arguments.number("--turns", 1, 5),
        arguments.number("--warmup", 0, 3),
        seconds,
        arguments.number("--keys", 1, 100_000),
        arguments.number("--per-object", 1, 5_000));
  }

  private static void requireSetupFor(Workload workload, List<Setup> chosen) {
    List<Setup> suitable = Stream.of(Setup.values())
        .filter(setup -> setup.targets().containsKey(workload))
        .toList();
    if (Collections.disjoint(suitable, chosen)) {
      throw new Arguments.Wrong(
          "--workload " + workload + " needs --setup with one of " + suitable);
    }
  }
}
