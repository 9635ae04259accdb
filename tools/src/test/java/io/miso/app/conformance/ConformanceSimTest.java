package io.miso.app.conformance;

import static io.miso.app.conformance.Instance.BESIDE;
import static io.miso.app.conformance.Instance.KEEPER;
import static io.miso.app.conformance.Instance.LEFT;
import static io.miso.app.conformance.Instance.RIGHT;
import static io.miso.app.conformance.Instance.STRANGER;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.app.conformance.Report.Outcome;
import io.miso.app.conformance.Scenario.Ask;
import io.miso.app.conformance.Scenario.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The conformance scenarios in both modes of the Java SDK, over the life of a service without storage. */
@Timeout(600)
final class ConformanceSimTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** The shorter time also exceeds a function's lease plus {@code miso.functions.drop-after}. */
  private static final Duration IDLE_TIME =
      Boolean.getBoolean("miso.thorough") ? Duration.ofDays(1) : Duration.ofMinutes(75);

  /** Exceeds a function's lease, and the TTLs that scenarios leave running. */
  private static final Duration PAUSE = Duration.ofMinutes(15);

  private static final List<Instance> WITHOUT_STORAGE = List.of(LEFT, RIGHT, BESIDE, STRANGER);

  /** The object that this test writes between the scenarios. */
  private static final String PROBE = "probe";

  /** Scenarios with faults come last, because a restart ends the effects of the idle time. */
  private final List<Scenario> scenarios =
      ScenarioFile.readAll(Path.of("..", "conformance", "scenarios")).stream()
          .sorted(Comparator.comparing(scenario -> hasFault(scenario.steps())))
          .toList();

  /** Starts above the numbers that scenarios use. */
  private long lastWatch = 1_000;

  @Test
  void embedded_passesAfterAnIdleTime_andAfterAllInstancesAreReplaced() throws IOException {
    check(SimulatedBed.Mode.EMBEDDED);
  }

  @Test
  @Tag("long")
  void session_passesAfterAnIdleTime_andAfterAllInstancesAreReplaced() throws IOException {
    check(SimulatedBed.Mode.SESSION);
  }

  private void check(SimulatedBed.Mode mode) throws IOException {
    try (SimulatedBed bed = new SimulatedBed(mode)) {
      bed.prepare(WITHOUT_STORAGE);
      idle(bed, IDLE_TIME);
      runScenarios(bed, mode, "after the idle time");
      replaceAllInstances(bed);
      deleteAllObjects(bed);
      runScenarios(bed, mode, "after the replacement");
    }
  }

  /** Checks that a client which makes no call keeps its data and its watch. */
  private void idle(SimulatedBed bed, Duration duration) {
    increment(bed, LEFT);
    long watch = watch(bed, LEFT, PROBE);

    bed.advance(duration);

    assertThat(increment(bed, RIGHT)).isEqualTo(2);
    sync(bed, RIGHT, PROBE);
    Map<String, Integer> expected = Map.of("count", 2);
    bed.await(PATIENCE, () -> expected.equals(bed.driver(LEFT).told(watch)));
    assertThat(bed.driver(LEFT).told(watch)).as("the idle client's watch").isEqualTo(expected);
  }

  private void runScenarios(SimulatedBed bed, SimulatedBed.Mode mode, String when) {
    for (Scenario scenario : scenarios) {
      Outcome outcome = new ScenarioRun(scenario, bed).run();
      if (mode == SimulatedBed.Mode.EMBEDDED && outcome instanceof Outcome.Skipped skipped) {
        assertThat(skipped.missing()).isSubsetOf("daemon", "session");
      } else {
        assertThat(outcome).as("%s, %s", scenario.title(), when).isEqualTo(new Outcome.Passed());
      }
    }
  }

  /** Checks that the scenarios' data survives, and so does a write that only the stopping node has. */
  private void replaceAllInstances(SimulatedBed bed) {
    bed.prepare(WITHOUT_STORAGE);
    bed.advance(PAUSE);
    syncAllObjects(bed);
    Map<String, Object> before = contents(bed, LEFT);
    assertThat(before).hasSizeGreaterThan(scenarios.size() / 2);
    increment(bed, STRANGER);
    Map<String, Object> ofStranger = contents(bed, STRANGER);

    for (Instance host : Instance.PAIR) {
      increment(bed, host);
      bed.replace(host);
    }
    bed.advance(PAUSE);

    before.put(PROBE, Map.of("count", 4));
    assertThat(contents(bed, LEFT)).containsExactlyInAnyOrderEntriesOf(before);
    assertThat(contents(bed, RIGHT)).containsExactlyInAnyOrderEntriesOf(before);
    assertThat(contents(bed, STRANGER)).isEqualTo(ofStranger);
  }

  /** A scenario expects its object to be empty, and its driver to have no leases on it. */
  private static void deleteAllObjects(SimulatedBed bed) {
    bed.prepare(List.of(KEEPER));
    for (Instance instance : List.of(LEFT, STRANGER, KEEPER)) {
      for (String object : objects(bed, instance)) {
        ask(bed, instance, Map.of("do", "deleteObject", "object", object));
        sync(bed, instance, object);
      }
    }
    bed.discard(List.of(KEEPER));
  }

  private static void syncAllObjects(SimulatedBed bed) {
    Set<String> objects = new TreeSet<>(objects(bed, LEFT));
    objects.addAll(objects(bed, RIGHT));
    Instance.PAIR.forEach(instance -> objects.forEach(object -> sync(bed, instance, object)));
  }

  /** Returns the values of a function, by object and name. */
  private Map<String, Object> contents(SimulatedBed bed, Instance instance) {
    Map<String, Long> watches = new TreeMap<>();
    objects(bed, instance).forEach(object -> watches.put(object, watch(bed, instance, object)));
    Driver driver = bed.driver(instance);
    Map<String, Object> contents = new TreeMap<>();
    watches.forEach((object, watch) -> {
      bed.await(PATIENCE, () -> driver.told(watch) != null);
      contents.put(object, requireNonNull(driver.told(watch), object));
      ask(bed, instance, Map.of("do", "unwatch", "watch", watch));
    });
    return contents;
  }

  private long watch(SimulatedBed bed, Instance instance, String object) {
    ask(bed, instance, Map.of("do", "watch", "object", object, "watch", ++lastWatch));
    return lastWatch;
  }

  private static List<String> objects(SimulatedBed bed, Instance instance) {
    Object ids = ask(bed, instance, Map.of("do", "scanObjects", "value", ""));
    return ((List<?>) requireNonNull(ids)).stream().map(String.class::cast).toList();
  }

  private static @Nullable Object increment(SimulatedBed bed, Instance instance) {
    return ask(
        bed,
        instance,
        Map.of("do", "add", "object", PROBE, "type", "GCounter", "name", "count", "value", 1));
  }

  private static void sync(SimulatedBed bed, Instance instance, String object) {
    ask(bed, instance, Map.of("do", "sync", "object", object, "timeoutMs", 2_000));
  }

  private static @Nullable Object ask(
      SimulatedBed bed, Instance instance, Map<String, Object> command) {
    Driver.Answer answer = bed.driver(instance).ask(command);
    assertThat(answer.error()).as("%s: %s", instance, command).isNull();
    return answer.value();
  }

  private static boolean hasFault(List<Step> steps) {
    return steps.stream().anyMatch(step -> !(step instanceof Ask ask) || hasFault(ask.meanwhile()));
  }
}
