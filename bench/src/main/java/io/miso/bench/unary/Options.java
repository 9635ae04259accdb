package io.miso.bench.unary;

import io.miso.bench.comparison.Arguments;
import java.util.List;
import java.util.Set;

/**
 * What the benchmark was asked for.
 *
 * @param requests of each round, on each server
 * @param warmupRounds not counted
 * @param jvmArguments for the servers, after those that all servers have
 */
record Options(long requests, int rounds, int warmupRounds, List<String> jvmArguments) {

  /**
   * Reads the command line.
   *
   * @throws IllegalArgumentException with a line for the user
   */
  static Options parse(String... args) {
    Arguments arguments =
        new Arguments(Set.of("--requests", "--rounds", "--warmup", "--jvm-arg"), args);
    return new Options(
        arguments.number("--requests", 1000, 100_000),
        arguments.number("--rounds", 5, 11),
        arguments.number("--warmup", 0, 4),
        arguments.all("--jvm-arg"));
  }
}
