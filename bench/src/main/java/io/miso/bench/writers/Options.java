package io.miso.bench.writers;

import io.miso.bench.comparison.Arguments;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The command line. {@code bench/writers} describes each option. */
record Options(
    List<Workload> workloads,
    List<Workload> paced,
    List<String> clients,
    boolean isPeerOffline,
    int warmup,
    int seconds,
    int rate,
    int ttl,
    int keys,
    int size,
    int callers,
    int nodes) {
  static final String REDIS = "redis";
  static final String SDK = "sdk";

  static Options parse(String... args) {
    Arguments given = new Arguments(
        Set.of(
            "--workload",
            "--paced",
            "--client",
            "--peer",
            "--warmup",
            "--seconds",
            "--rate",
            "--ttl",
            "--keys",
            "--size",
            "--callers",
            "--nodes"),
        args);
    List<Workload> all = List.of(Workload.values());
    List<Workload> workloads = choose(given, "--workload", all, all);
    List<Workload> sessions =
        workloads.stream().filter(Workload.SESSIONS::equals).toList();
    int nodes = given.number("--nodes", 2, 2);
    Options options = new Options(
        workloads,
        choose(given, "--paced", all, sessions),
        choose(given, "--client", List.of(REDIS, SDK), List.of(REDIS, SDK)),
        choose(given, "--peer", List.of("online", "offline"), List.of()).contains("offline"),
        given.number("--warmup", 0, 40),
        given.number("--seconds", 1, 20),
        given.number("--rate", 1, 2_000),
        given.number("--ttl", 1, 30),
        given.number("--keys", Traffic.KEYS_PER_CART, 1_000_000),
        given.number("--size", 1, 300),
        given.number("--callers", nodes, Math.max(nodes, 32)),
        nodes);
    if (Stream.concat(workloads.stream(), options.paced.stream())
        .allMatch(workload -> options.clientsOf(workload).isEmpty())) {
      throw new Arguments.Wrong("none of the chosen clients runs any of the chosen workloads");
    }
    return options;
  }

  List<String> clientsOf(Workload workload) {
    return clients.stream()
        .filter(client -> client.equals(REDIS) || workload.runsOnSdk())
        .toList();
  }

  private static <T> List<T> choose(
      Arguments given, String option, List<T> known, List<T> otherwise) {
    if (given.all(option).isEmpty()) {
      return otherwise;
    }
    List<String> names = List.of(String.join(",", given.all(option)).split(",", -1));
    for (String name : names) {
      if (!name.equals("none")
          && known.stream().noneMatch(each -> each.toString().equals(name))) {
        throw new Arguments.Wrong(option + ": '" + name + "' is not one of " + known);
      }
    }
    return known.stream().filter(each -> names.contains(each.toString())).toList();
  }
}
