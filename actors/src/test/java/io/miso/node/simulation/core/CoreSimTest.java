package io.miso.node.simulation.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.miso.node.Effort;
import io.miso.node.SeededCases;
import io.miso.node.TestNodes;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.settings.NodeSettings;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The cores under random faults, one run for each seed. {@code -Dmiso.cases=N} runs that many, {@code -Dmiso.seed=N} one of them; a failure
 * tells the last {@code -Dmiso.trace=N} events before it.
 */
@ExtendWith(QuietFaults.class)
final class CoreSimTest {
  /** Enough to schedule every kind of fault twice. */
  private static final int MIN_CASES = 2 * FaultKind.values().length / CoreRun.SCHEDULED_FAULTS + 1;

  private static final int CASES = Math.max(MIN_CASES, Effort.of("miso.cases", 30, 300));

  private static final int CASES_IN_OTHER_PROCESSES = Effort.of("miso.repeated", 2, 12);

  private static final int CASES_OF_FULL_NODES = Effort.of("miso.full-nodes", 6, 50);

  private static final int CASES_OF_ENDING_FIELDS = Effort.of("miso.ending-fields", 6, 50);

  private static final int CASES_OF_DEPARTURES = Effort.of("miso.departures", 6, 50);

  private static final int CASES_WITH_DATABASES = Effort.of("miso.databases", 9, 45);
  private static final int CASES_WITH_A_PRIMARY = Effort.of("miso.primaries", 2, 50);

  /** For each of wrong clocks, scarce stocks, spread stocks, old backups and large reads. */
  private static final int CASES_OF_A_VARIANT = Effort.of("miso.variant-cases", 3, 8);

  /** Large states come in many parts, and there is time for all of them. */
  static final NodeSettings IN_PARTS =
      TestNodes.settings("replication { window = 1, batch-bytes = 1000 }, restore.timeout = 5 s");

  /** So that windows are full, deltas outgrow what may wait, intervals are short and long, and functions are kept. */
  private static final List<NodeSettings> STEADY_SETTINGS = List.of(
      TestNodes.settings(""),
      TestNodes.settings("replication { window = 1, batch-bytes = 200, pending-bytes = 300 }"),
      TestNodes.settings("functions { min-copies = 3, away-after = 3 s, check-interval = 1 s }"),
      TestNodes.settings(
          "functions { drop-after = 1 s, idle-after = 1 s }, replication { collect-after = 20 s, repair-interval = 2 s }"),
      TestNodes.settings("replication { interval = 0, window = 2, pending-bytes = 1000 }"),
      TestNodes.settings("replication.interval = 1 s, limits.stashed-operations = 2"));

  /** A peer's queue overflows after a few entries. */
  private static final NodeSettings SHORT_LOG =
      TestNodes.settings("replication { window = 2, batch-bytes = 2000, pending-bytes = 1000 }");

  /** Copies go soon, and there are others that have not changed for long. */
  static final NodeSettings DEPARTING = TestNodes.settings(
      "functions { drop-after = 1 s, idle-after = 200 ms }, replication.repair-interval = 1 s");

  /** What deletions left goes while others are away, and copies lose their actors between two changes. */
  static final NodeSettings FORGETFUL = TestNodes.settings(
      "functions.idle-after = 1 ms, replication { collect-after = 2 s, repair-interval = 1 s }");

  /** And so that functions end between two calls. */
  private static final List<NodeSettings> SETTINGS = Stream.concat(
          STEADY_SETTINGS.stream(),
          Stream.of(
              TestNodes.settings(
                  "functions { lease = 4 s, check-interval = 1 s, drop-after = 5 s }"),
              FORGETFUL,
              TestNodes.settings("""
                  functions { lease = 2 s, check-interval = 1 s, min-copies = 2, away-after = 3 s }
                  replication { batch-bytes = 3000, pending-bytes = 5000, window = 2 }""")))
      .toList();

  @Test
  void whateverGoesWrong_nothingAcknowledgedIsLost_andAllAgreeInTheEnd() {
    runs(CASES, seed -> run(seed, CoreVariant.SOUND), report -> {
      System.out.println("core simulation: " + report);
      assertMetEverything(report);
    });
  }

  @Test
  void databaseTransactions_takeEffectOnceAndAsAWhole() {
    CoreVariant withDatabases = new CoreVariant() {
      @Override
      public boolean usesDatabases() {
        return true;
      }
    };
    runs(CASES_WITH_DATABASES, seed -> run(seed, withDatabases), report -> {
      assertThat(report.transactionsChecked).isPositive();
      assertThat(report.retriedTransactions).isPositive();
      assertThat(report.cameBack).isPositive();
    });
  }

  @Test
  void primaryThatMoves_servesAlone_andIssuesNoIdTwice() {
    CoreVariant withPrimary = new CoreVariant() {
      @Override
      public boolean hasPrimary() {
        return true;
      }
    };
    runs(
        CASES_WITH_A_PRIMARY,
        seed -> run(seed, withPrimary),
        report -> assertThat(report.idsAfterMoves).isGreaterThan(CASES_WITH_A_PRIMARY));
  }

  /** The faults overlap, so lost disks could take all copies. {@code FailoverFaultsSimTest} has them one at a time. */
  @Test
  void functionWithFailover_isLinearizable_andRecoversByItself() {
    NodeSettings settings = TestNodes.settings(
        "storage { mode = async, directory = unused }, failover { voters = [n0, n1, n2], functions = [locks], timeout = 1 s }");
    CoreVariant keepingDisks = new CoreVariant() {
      @Override
      public Set<FaultKind> faults() {
        return EnumSet.complementOf(EnumSet.of(FaultKind.CRASH_WITHOUT_DISK));
      }
    };
    runs(
        CASES_WITH_A_PRIMARY,
        seed -> run(seed, settings, keepingDisks),
        report ->
            assertThat(report.idsAfterMoves).as("failovers").isGreaterThanOrEqualTo(report.runs));
  }

  @Test
  void takeoverThatIsForcedInAPartition_failsTheCheckOfPrimaries() {
    Scenario run = new Scenario(1, TestNodes.settings(""), CoreVariant.SOUND);
    PrimaryWorkload primary = new PrimaryWorkload(run.world);
    run.start(run.a);
    primary.assign();
    run.isolate(run.a);
    primary.request(run.b, run.b, false);
    run.pass(10_000);

    primary.request(run.b, run.b, true);

    assertThatThrownBy(() -> run.pass(10_000)).hasMessageContaining("serve as the primary at once");
  }

  /** Functions end, copies are handed over, and those who took them end without a disk. */
  @Test
  void copyThatGoes_isWithANodeThatLives() {
    runs(
        CASES_OF_DEPARTURES,
        seed -> run(seed, DEPARTING, new Departures()),
        report ->
            assertThat(report.dropped).as("copies dropped").isGreaterThan(CASES_OF_DEPARTURES));
  }

  /** Copies have an actor for no longer than they need it, and none for what peers send. */
  @Test
  void whereMemoryIsTight_nothingIsLost() {
    CoreVariant tight = new CoreVariant() {
      @Override
      public HeapRoom heap(HeapRoom sound) {
        sound.tighten(true);
        return sound;
      }
    };
    runs(
        CASES_OF_FULL_NODES,
        seed -> run(seed, tight),
        report -> assertThat(report.cameBack).isPositive());
  }

  /** Copies leave memory between two changes, and of one of them alone may something wait for a peer. */
  @Test
  void changesThatOverflowAQueue_arrive() {
    NodeSettings narrow = TestNodes.settings(
        "functions.idle-after = 1 ms, replication { pending-bytes = 1000, repair-interval = 1 s }");
    runs(
        CASES_OF_DEPARTURES,
        seed -> run(seed, narrow, CoreVariant.SOUND),
        report -> assertThat(report.batches).isPositive());
  }

  /** Full nodes take no CRDT that they do not have, and get all of it once there is room. */
  @Test
  void whatFullNodesDoNotTake_comesOnceThereIsRoom() {
    runs(
        CASES_OF_FULL_NODES,
        seed -> run(seed, new BrokenCores.FullNodes()),
        report ->
            assertThat(report.refusals).as("batches refused").isGreaterThan(CASES_OF_FULL_NODES));
  }

  @Test
  void fieldsThatLast_areThereForAll_andGoEverywhere() {
    CoreVariant endingFields = new CoreVariant() {
      @Override
      public boolean endsFields() {
        return true;
      }
    };
    runs(
        CASES_OF_ENDING_FIELDS,
        seed -> run(seed, endingFields),
        report -> assertThat(report.expiring).as("changes that expire").isPositive());
  }

  @Test
  void whereClocksDiffer_andOneJumpsByAYear_whatExpiresLastsUntilItsEnd() {
    runs(
        CASES_OF_A_VARIANT,
        seed -> run(seed, new BrokenCores.SkewedClocks()),
        report ->
            assertThat(report.endsChecked).as("ends checked").isGreaterThan(CASES_OF_A_VARIANT));
  }

  @Test
  void ofAScarceStock_noMoreIsSold_thanThereIs() {
    runs(
        CASES_OF_A_VARIANT,
        seed -> run(seed, new BrokenCores.ScarceStocks()),
        report -> assertThat(report.sold).as("sales of what was left").isPositive());
  }

  @Test
  void rightsThatAreSpread_areNeverOversold_andComeToRestEvenly() {
    runs(
        CASES_OF_A_VARIANT,
        seed -> run(seed, new BrokenCores.SpreadStocks()),
        report -> assertThat(report.sharesChecked).as("spread stocks").isPositive());
  }

  @Test
  void nodeThatStartsFromAnOldBackup_whereItReachesTheOthers_losesNothing() {
    runs(
        CASES_OF_A_VARIANT,
        seed -> run(seed, new BrokenCores.OldBackups()),
        report ->
            assertThat(report.outdated).as("outdated copies").isGreaterThan(CASES_OF_A_VARIANT));
  }

  @Test
  void firstReadOfALargeState_seesAllItsParts() {
    runs(
        CASES_OF_A_VARIANT,
        seed -> run(seed, IN_PARTS, new BrokenCores.LargeReads()),
        report -> assertThat(report.readsInParts).as("reads of states in parts").isPositive());
  }

  @Test
  void scans_replaceDroppedEntries() {
    runs(
        CASES_OF_A_VARIANT,
        seed -> run(seed, SHORT_LOG, new BrokenCores.LinkFaults()),
        report -> assertThat(report.bulkRanges).isPositive());
  }

  /** The other runs have the default mode. Leases end here, so that functions start again and again. */
  @ParameterizedTest
  @ValueSource(strings = {"always", "reads", "never"})
  void inEveryRestoreMode_nothingIsLost(String mode) {
    NodeSettings settings = inRestoreMode(mode);
    runs(
        CASES_OF_DEPARTURES,
        seed -> run(seed, settings, CoreVariant.SOUND),
        report -> assertThat(report.restoresChecked).as("restores checked").isPositive());
  }

  private static NodeSettings inRestoreMode(String mode) {
    return TestNodes.settings(
        "functions { lease = 4 s, check-interval = 1 s, drop-after = 5 s }, restore.mode = "
            + mode);
  }

  @Test
  void oneSeed_isOneRun() {
    assertThat(run(7, CoreVariant.SOUND)).hasToString(run(7, CoreVariant.SOUND).toString());
  }

  /** Where cores go through objects by their hash codes, a failure in one process is none in the next, and cannot be replayed. */
  @Test
  @Tag("long")
  void oneSeed_isOneRun_inOtherProcesses() throws Exception {
    List<String> usual = tracesOfAnotherProcess();

    assertThat(usual).hasSize(CASES_IN_OTHER_PROCESSES);
    assertThat(tracesOfAnotherProcess("-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=2"))
        .as("one hash code for all objects")
        .isEqualTo(usual);
  }

  private static List<String> tracesOfAnotherProcess(String... options) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(options));
    command.addAll(List.of(
        "-Xmx512m",
        "-XX:TieredStopAtLevel=1",
        "-Dmiso.trace=1000000",
        "-Dmiso.repeated=" + CASES_IN_OTHER_PROCESSES,
        "-cp",
        System.getProperty("java.class.path"),
        CoreSimTest.class.getName()));
    Process process = new ProcessBuilder(command)
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      return lines.lines().toList();
    } finally {
      process.destroyForcibly();
    }
  }

  /** Prints a line for each seed, which tells whether two runs were the same. */
  public static void main(String[] none) {
    QuietFaults.setLevel(Level.OFF);
    for (long seed = 0; seed < CASES_IN_OTHER_PROCESSES; seed++) {
      CoreRun run = new CoreRun(seed, settings(seed, CoreVariant.SOUND), CoreVariant.SOUND, true);
      RunReport report = run.run();
      System.out.println(seed + " " + run.trace().hashCode() + " " + report);
    }
  }

  private static void assertMetEverything(RunReport report) {
    for (FaultKind kind : FaultKind.values()) {
      assertThat(report.faults(kind)).as("faults of kind %s", kind).isPositive();
    }
    assertThat(report.joint).as("updates in batches").isPositive();
    assertThat(report.expiring).as("changes that expire").isPositive();
    assertThat(report.refusals)
        .as("batches of which a full node did not take all")
        .isPositive();
    assertThat(report.summaries).as("summaries of large states").isPositive();
    assertThat(report.bulkRanges).as("ranges of scans").isPositive();
    assertThat(report.leasesEnded).as("leases ended").isPositive();
    assertThat(report.leasesRenewed).as("leases begun again").isPositive();
    assertThat(report.dropped).as("copies dropped").isPositive();
    assertThat(report.evicted).as("copies that left memory").isPositive();
    assertThat(report.cameBack).as("copies that came back from disk").isPositive();
    assertThat(report.restoresChecked).as("restores checked").isPositive();
    assertThat(report.catchUpsChecked).as("catch-ups checked").isPositive();
    assertThat(report.syncsChecked).as("syncs checked").isPositive();
    assertThat(report.sold).as("sales of what was left").isPositive();
    assertThat(report.valuesChecked).as("values checked").isPositive();
  }

  /**
   * Runs the seeds from 0 on, or the one that is asked for, and fails with the lowest that was seen to fail.
   *
   * @param check what all of them together have to have met
   */
  private static void runs(int cases, LongFunction<RunReport> run, Consumer<RunReport> check) {
    Long only = Long.getLong("miso.seed");
    if (only != null) {
      System.out.println(run.apply(only));
      return;
    }
    Map<Long, AssertionError> failures = new ConcurrentSkipListMap<>();
    RunReport all = SeededCases.seeds(cases)
        .parallel()
        .filter(seed -> failures.isEmpty())
        .mapToObj(seed -> {
          try {
            return run.apply(seed);
          } catch (AssertionError failure) {
            failures.put(seed, failure);
            return new RunReport();
          }
        })
        .collect(RunReport::new, RunReport::add, RunReport::add);
    for (AssertionError failure : failures.values()) {
      throw failure;
    }
    check.accept(all);
  }

  private static RunReport run(long seed, CoreVariant variant) {
    return run(seed, settings(seed, variant), variant);
  }

  private static RunReport run(long seed, NodeSettings settings, CoreVariant variant) {
    try {
      return new CoreRun(seed, settings, variant, false).run();
    } catch (RuntimeException | AssertionError failure) {
      throw new AssertionError(explained(seed, settings, variant), failure);
    }
  }

  /** Runs the seed once more, and tells what happened before it failed. */
  private static String explained(long seed, NodeSettings settings, CoreVariant variant) {
    CoreRun again = new CoreRun(seed, settings, variant, true);
    String end = "does not fail again: the simulator is not deterministic";
    try {
      again.run();
    } catch (RuntimeException | AssertionError failure) {
      end = "ends with " + failure;
    }
    return "seed " + seed + " fails; replay with: mvn -pl actors -am test -Dtest=CoreSimTest"
        + " -Dsurefire.failIfNoSpecifiedTests=false -Dmiso.seed=" + seed + "\n" + again.trace()
        + "\n" + end;
  }

  /** Nodes that lose what they took from one that no longer runs the function. */
  private static final class Departures implements CoreVariant {
    @Override
    public Set<FaultKind> faults() {
      return EnumSet.of(
          FaultKind.UNREGISTRATION,
          FaultKind.CRASH_WITHOUT_DISK,
          FaultKind.STREAM_BREAK,
          FaultKind.CUT,
          FaultKind.DELAY);
    }
  }

  private static NodeSettings settings(long seed, CoreVariant variant) {
    List<NodeSettings> all = variant.leasesEnd() ? SETTINGS : STEADY_SETTINGS;
    return all.get((int) (seed % all.size()));
  }
}
