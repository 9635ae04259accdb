package io.miso.bench.writers;

import io.miso.bench.comparison.Arguments;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The command line. {@code bench/writers} describes each option. */
record Options(
    List<Workload> workloads,
    List<Workload> paced,
    List<Workload> certificates,
    List<Workload> kvrocks,
    List<Api> clients,
    boolean isPeerOffline,
    int warmup,
    int seconds,
    int rate,
    DataShape data,
    int callers,
    int nodes) {

  static Options parse(String... args) {
    Arguments given = new Arguments(
        Set.of(
            "--workload",
            "--paced",
            "--certificates",
            "--kvrocks",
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
    List<Workload> workloads = given.subset("--workload", all, all);
    List<Workload> sessions =
        workloads.stream().filter(Workload.SESSIONS::equals).toList();
    int nodes = given.number("--nodes", 2, 2);
    Options options = new Options(
        workloads,
        given.subset("--paced", all, sessions),
        given.subset("--certificates", workloads, List.of(Workload.SESSIONS, Workload.LIMITER)),
        given.subset(
            "--kvrocks",
            workloads,
            List.of(Workload.SESSIONS, Workload.LIMITER, Workload.COUNTERS)),
        given.subset("--client", List.of(Api.values()), List.of(Api.values())),
        given.subset("--peer", List.of("online", "offline"), List.of()).contains("offline"),
        given.number("--warmup", 0, 40),
        given.number("--seconds", 1, 20),
        given.number("--rate", 1, 2_000),
        DataShape.of(given),
        given.number("--callers", nodes, Math.max(nodes, 32)),
        nodes);
    if (Stream.concat(workloads.stream(), options.paced.stream())
        .allMatch(workload -> options.clientsOf(workload).isEmpty())) {
      throw new Arguments.Wrong("none of the chosen clients runs any of the chosen workloads");
    }
    return options;
  }

  List<Api> clientsOf(Workload workload) {
    return clients.stream()
        .filter(client -> client == Api.REDIS || workload.runsOnSdk())
        .toList();
  }
}
