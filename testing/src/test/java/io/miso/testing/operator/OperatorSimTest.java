package io.miso.testing.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.miso.node.Effort;
import io.miso.node.SeededCases;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A random {@link Operator} works on meshes and sites, and {@link KeyHistory} has the invariants. {@code -Dmiso.seed} replays one seed,
 * {@code -Dmiso.cases} sets the number of seeds, and {@code -Dmiso.actions=restore,partition} restricts the kinds of {@link Action}.
 */
final class OperatorSimTest {
  private static final String ACTIONS = System.getProperty("miso.actions", "");
  private static final int MIN_REQUIRED_WRITES = 20;
  private static final int CASES = Effort.of("miso.cases", 8, 60);

  /** A seed takes long, so there are only half as many extra seeds as fixed ones. */
  static LongStream seeds() {
    LongStream shared = SeededCases.seeds(CASES / 2);
    return Long.getLong("miso.seed") == null
        ? LongStream.concat(LongStream.rangeClosed(1, CASES), shared).distinct()
        : shared;
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void survivingWritesStayVisible_andDeletedKeysStayDeleted(long seed, @TempDir Path directory) {
    Topology topology = Topology.of(seed);
    List<Action> kinds =
        Action.parse(ACTIONS).stream().filter(kind -> kind.appliesTo(topology)).toList();
    assumeFalse(kinds.isEmpty(), "none of the chosen actions applies to " + topology);
    try (Fleet fleet = new Fleet(seed, directory, options(topology, kinds))) {
      try {
        // The first numbers of generators with consecutive seeds are correlated.
        run(fleet, topology, kinds, new Random(new SplittableRandom(seed).nextLong()));
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "seed %d fails on %s; replay with: %s%n%s"
                .formatted(seed, topology, replayCommand(seed), fleet.timeline),
            e);
      }
    }
  }

  private static void run(Fleet fleet, Topology topology, List<Action> kinds, Random random) {
    topology.start(fleet);
    assertThat(fleet.primaries()).hasSize(topology.hasPrimary() ? 1 : 0);
    Checker checker = new Checker(fleet);
    Workload workload = new Workload(fleet, checker, topology.scopes(), random);
    workload.populate();

    Set<Action> taken = new Operator(fleet, checker, workload, random).run(kinds);

    checker.check();
    assertThat(taken).as("coverage of actions").containsAll(kinds);
    assertCoverage(checker.histories(), topology);
  }

  private static void assertCoverage(List<KeyHistory> histories, Topology topology) {
    List<TestKey> written = histories.stream()
        .filter(KeyHistory::hasAcknowledgedWrite)
        .map(history -> history.key)
        .toList();
    assertThat(written)
        .as("coverage of types")
        .extracting(TestKey::type)
        .contains(DataType.values());
    assertThat(written)
        .as("coverage of scopes")
        .extracting(TestKey::scope)
        .containsAll(topology.scopes());
    assertThat(written.stream().filter(TestKey::isExpired))
        .as("coverage of expiry")
        .isNotEmpty();
    assertThat(histories.stream().filter(KeyHistory::mustStayDeleted))
        .as("coverage of deletions")
        .isNotEmpty();
    assertThat(histories.stream()
            .mapToInt(history -> history.requiredWrites().size())
            .sum())
        .as("coverage of writes")
        .isGreaterThan(MIN_REQUIRED_WRITES);
  }

  private static Set<Fleet.Option> options(Topology topology, List<Action> kinds) {
    Set<Fleet.Option> options = EnumSet.noneOf(Fleet.Option.class);
    if (topology.hasPrimary()) {
      options.add(Fleet.Option.PRIMARY);
    }
    if (kinds.contains(Action.REMOVAL)) {
      options.add(Fleet.Option.SHORT_FORGET_AFTER);
    }
    return options;
  }

  private static String replayCommand(long seed) {
    return "mvn -pl testing -am test -Dtest=OperatorSimTest -Dsurefire.failIfNoSpecifiedTests=false -Dmiso.seed="
        + seed + (ACTIONS.isEmpty() ? "" : " -Dmiso.actions=" + ACTIONS);
  }
}
