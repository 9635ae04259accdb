package io.miso.bench.writers;

import io.miso.bench.comparison.Arguments;
import java.util.List;
import java.util.Set;

/** The command line. {@code bench/cost} describes each option. */
record CostOptions(
    List<Case> cases, int warmup, int seconds, int rate, DataShape data, int callers, int nodes) {
  record Case(Workload workload, Variant variant) {
    @Override
    public String toString() {
      return variant == Variant.PLAIN ? workload.toString() : workload + ", " + variant;
    }
  }

  static CostOptions parse(String... args) {
    Arguments given = new Arguments(
        Set.of(
            "--workload",
            "--variant",
            "--warmup",
            "--seconds",
            "--rate",
            "--ttl",
            "--keys",
            "--size",
            "--callers",
            "--nodes"),
        args);
    List<Variant> variants = List.of(Variant.values());
    List<Case> cases = given.choose("--variant", variants, variants).stream()
        .flatMap(variant ->
            given
                .choose("--workload", List.of(Workload.values()), variant.defaultWorkloads())
                .stream()
                .filter(variant::runs)
                .map(workload -> new Case(workload, variant)))
        .toList();
    if (cases.isEmpty()) {
      throw new Arguments.Wrong("none of the chosen variants runs any of the chosen workloads");
    }
    int nodes = given.number("--nodes", 1, 2);
    return new CostOptions(
        cases,
        given.number("--warmup", 0, 70),
        given.number("--seconds", 1, 40),
        given.number("--rate", Variant.PIPELINES.depth(), 3_500),
        DataShape.of(given),
        given.number("--callers", nodes, Math.max(nodes, 32)),
        nodes);
  }
}
