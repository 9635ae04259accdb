package io.miso.node.simulation.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.Effort;
import io.miso.node.SeededCases;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Fleets of sites under faults; see docs/testing.md. */
@ExtendWith(QuietLog.class)
final class FleetSimTest {
  private static final int CASES = Effort.of("miso.cases", 4, 30);
  private static final int MAX_SITES = 5;

  private static final int LARGE_SITES = Integer.getInteger("miso.sites", 21);
  private static final int LARGE_NODES = LARGE_SITES * 10 / 3;

  /** Every second fleet splits one database by keys. */
  @Test
  void underFaults_everyGuaranteeHolds() {
    Map<String, Long> counts = run(
        CASES,
        (seed, isTraced) -> FleetRun.small(
            seed, MAX_SITES, seed % 2 == 0 ? Variant.SOUND : Variant.BY_KEYS, isTraced));

    if (Long.getLong("miso.seed") == null) {
      assertThat(counts.keySet())
          .containsAll(Stream.of(Faults.Kind.values()).map(Enum::name).toList())
          .contains(
              "writes to evicted replicas",
              "refused sales",
              "sell-outs",
              "incomplete syncs of ALL");
    }
  }

  @Test
  @Tag("long")
  void largeFleet_keepsEveryGuarantee() {
    Map<String, Long> counts = run(
        1,
        (seed, isTraced) ->
            new FleetRun(new Random(seed), LARGE_SITES, LARGE_NODES, Variant.SOUND, isTraced));

    assertThat(counts.get("nodes")).isGreaterThan(LARGE_NODES);
  }

  private static Map<String, Long> run(int cases, BiFunction<Long, Boolean, FleetRun> plan) {
    Long only = Long.getLong("miso.seed");
    Map<String, Long> counts = new TreeMap<>();
    for (long seed : SeededCases.seeds(cases).toArray()) {
      FleetRun run = plan.apply(seed, only != null);
      try {
        run.run().forEach((event, count) -> counts.merge(event, count, Long::sum));
      } catch (AssertionError | RuntimeException failure) {
        throw new AssertionError("replay with -Dmiso.seed=" + seed + "\n" + run.trace(), failure);
      }
    }
    System.out.println("fleet simulation: " + counts);
    assertThat(counts)
        .containsKeys(
            "saved writes",
            "deletions",
            "writes with a TTL",
            "sales",
            "messages received",
            "objects on uplinks",
            "complete syncs of ALL");
    return counts;
  }
}
