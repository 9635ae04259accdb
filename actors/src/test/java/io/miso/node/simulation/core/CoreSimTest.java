package io.miso.node.simulation.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.miso.node.Effort;
import io.miso.node.TestNodes;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.replica.ReplicaUpdater;
import io.miso.node.identity.HybridClock;
import io.miso.node.runtime.AgreedClock;
import io.miso.node.settings.NodeSettings;
import io.miso.node.storage.Committing;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * The cores under random faults, one run for each seed. {@code -Dmiso.cases=N} runs that many, {@code -Dmiso.seed=N} one of them; a failure
 * tells the last {@code -Dmiso.trace=N} events before it.
 */
final class CoreSimTest {
  private static final int CASES = Effort.of("miso.cases", 12, 300);

  /** In fewer, something may be missing by chance. */
  private static final int CASES_THAT_MEET_EVERYTHING = 30;

  /** A mistake has to be seen in so many runs, whatever the number of cases. */
  private static final int CASES_FOR_A_MISTAKE = Integer.getInteger("miso.search", 300);

  /** The first seed that is tried for a mistake. A seed that no longer shows it only costs time. */
  private static final Map<String, Integer> KNOWN_SEEDS = Map.ofEntries(
      Map.entry("bytes wait", 22),
      Map.entry("DoubledRights", 43),
      Map.entry("EndlessCopies", 187),
      Map.entry("ForgetfulDisk", 187),
      Map.entry("GoneByAge", 14),
      Map.entry("HastyReturn", 51),
      Map.entry("HollowAcknowledgement", 10),
      Map.entry("Insatiable", 22),
      Map.entry("into a batch", 37),
      Map.entry("is run or kept by", 20),
      Map.entry("KeptPositions", 71),
      Map.entry("LostResend", 20),
      Map.entry("OverstatedOthers", 75),
      Map.entry("OverstatedPosition", 44),
      Map.entry("RawClocks", 40),
      Map.entry("returns without a renewal", 1),
      Map.entry("ReusedReplicaId", 262),
      Map.entry("SkippedEntries", 188),
      Map.entry("SkippedRanges", 188),
      Map.entry("StaleIndex", 75),
      Map.entry("stashes 3 operations", 188),
      Map.entry("TrustedBackup", 78),
      Map.entry("UnconfirmedHandover", 37),
      Map.entry("UnsavedAnswers", 20));

  private static final int CASES_IN_OTHER_PROCESSES = Effort.of("miso.repeated", 2, 12);

  private static final int CASES_OF_FULL_NODES = Effort.of("miso.full-nodes", 6, 50);

  private static final int CASES_OF_ENDING_FIELDS = Effort.of("miso.ending-fields", 6, 50);

  private static final int CASES_OF_DEPARTURES = Effort.of("miso.departures", 6, 50);

  private static final int CASES_WITH_DATABASES = Effort.of("miso.databases", 6, 45);

  /** For each of wrong clocks, scarce stocks, spread stocks, old backups and large reads. */
  private static final int CASES_OF_A_VARIANT = Effort.of("miso.variant-cases", 3, 8);

  /** Large states come in many parts, and there is time for all of them. */
  private static final NodeSettings IN_PARTS =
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
  private static final NodeSettings DEPARTING = TestNodes.settings(
      "functions { drop-after = 1 s, idle-after = 200 ms }, replication.repair-interval = 1 s");

  /** What deletions left goes while others are away, and copies lose their actors between two changes. */
  private static final NodeSettings FORGETFUL = TestNodes.settings(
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

  /** Full disks and wrong clocks are part of what is simulated, and each would be in the log. */
  @BeforeAll
  static void keepsFaultsOutOfTheLog() {
    setLevel(Level.OFF);
  }

  @AfterAll
  static void letsOthersLog() {
    setLevel(null);
  }

  private static void setLevel(@Nullable Level level) {
    for (Class<?> told : List.of(Committing.class, AgreedClock.class, HybridClock.class)) {
      ((Logger) LoggerFactory.getLogger(told)).setLevel(level);
    }
  }

  /** A copy warns where peers know more of its events than it does, which some runs bring about on purpose. */
  private static void whileCopiesWarn(Runnable test) {
    Logger copies = (Logger) LoggerFactory.getLogger(ReplicaUpdater.class);
    copies.setLevel(Level.ERROR);
    try {
      test.run();
    } finally {
      copies.setLevel(null);
    }
  }

  @Test
  void whateverGoesWrong_nothingAcknowledgedIsLost_andAllAgreeInTheEnd() {
    runs(CASES, seed -> run(seed, CoreVariant.SOUND), report -> {
      System.out.println("core simulation: " + report);
      if (CASES >= CASES_THAT_MEET_EVERYTHING) {
        assertMetEverything(report);
      }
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
  void coreThatLetsOneWrongClock_endWhatOthersShow_isCaught() {
    assertCaught(new BrokenCores.RawClocks(), null, "vanishes before its end on another node");
  }

  @Test
  void coreThatLetsAWrongClock_bringBackWhatIsOver_isCaught() {
    assertCaught(new BrokenCores.RawClocks(), null, "returns without a renewal");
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
  void coreThatDoesNotSpreadRights_isCaught() {
    assertCaught(new BrokenCores.NoRefill(), "are not spread");
  }

  @Test
  void coreThatSellsMore_thanTheStock_isCaught() {
    whileCopiesWarn(() -> assertCaught(
        new BrokenCores.DoubledRights(), null, "more are sold than were ever in stock"));
  }

  @Test
  void nodeThatStartsFromAnOldBackup_whereItReachesTheOthers_losesNothing() {
    whileCopiesWarn(() -> runs(
        CASES_OF_A_VARIANT,
        seed -> run(seed, new BrokenCores.OldBackups()),
        report ->
            assertThat(report.outdated).as("outdated copies").isGreaterThan(CASES_OF_A_VARIANT)));
  }

  @Test
  void coreThatTakesAnOldBackup_forTheLatest_isCaught() {
    whileCopiesWarn(() -> assertCaught(new BrokenCores.TrustedBackup(), null, ", not "));
  }

  @Test
  void firstReadOfALargeState_seesAllItsParts() {
    runs(
        CASES_OF_A_VARIANT,
        seed -> run(seed, IN_PARTS, new BrokenCores.LargeReads()),
        report -> assertThat(report.readsInParts).as("reads of states in parts").isPositive());
  }

  @Test
  void restoreThatIsOver_beforeTheLastPart_isCaught() {
    assertCaught(new BrokenCores.FirstPartOnly(), IN_PARTS, "went on without what holders have");
  }

  @Test
  void coreThatTakesACopyOnDisk_forGone_isCaught() {
    assertCaught(new BrokenCores.AbsentWhenEvicted(), FORGETFUL, "is lost");
  }

  @Test
  void coreThatDoesNotSendAgain_whatWasUnacknowledged_isCaught() {
    assertCaught(new BrokenCores.LostResend(), "which it has not");
  }

  @Test
  void scans_replaceDroppedEntries() {
    runs(
        CASES_OF_A_VARIANT,
        seed -> run(seed, SHORT_LOG, new BrokenCores.LinkFaults()),
        report -> assertThat(report.bulkRanges).isPositive());
  }

  @Test
  void coreThatSkipsTheRangesOfAScan_isCaught() {
    assertCaught(new BrokenCores.SkippedRanges(), SHORT_LOG, "which it has not");
  }

  @Test
  void coreThatOverstatesItsPosition_isCaught() {
    assertCaught(new BrokenCores.OverstatedPosition(), "has not caught up");
  }

  @Test
  void coreThatOverstatesItsPositionsInOtherLogs_isCaught() {
    assertCaught(new BrokenCores.OverstatedOthers(), "which it has not");
  }

  @Test
  void coreThatKeepsItsPositions_afterItDroppedTheData_isCaught() {
    assertCaught(new BrokenCores.KeptPositions(), DEPARTING, "lack some of");
  }

  @Test
  void coreThatHandsOver_withoutAConfirmation_isCaught() {
    assertCaught(new BrokenCores.UnconfirmedHandover(), DEPARTING, "nobody else has all of it");
  }

  @Test
  void coreThatAcknowledgesAPosition_withoutItsEntry_isCaught() {
    assertCaught(new BrokenCores.SkippedEntries(), STEADY_SETTINGS.get(0), "which it has not");
  }

  @Test
  void coreThatAcknowledges_whatItDoesNotTake_isCaught() {
    assertCaught(new BrokenCores.HollowAcknowledgement(), "which it has not");
  }

  @Test
  void coreThatTakesMore_thanThereIsRoomFor_isCaught() {
    assertCaught(new BrokenCores.Insatiable(), "is full, and takes");
  }

  @Test
  void coreThatGoesOnWithoutARestore_isCaught() {
    assertCaught(new BrokenCores.MissingRestore(), "went on without what holders have");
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

  @Test
  void fullNode_passesOnNoRequestForRights_ofACounterThatItLacks() {
    assertThat(run(377, inRestoreMode("never"), CoreVariant.SOUND).rightsFrames).isPositive();
  }

  private static NodeSettings inRestoreMode(String mode) {
    return TestNodes.settings(
        "functions { lease = 4 s, check-interval = 1 s, drop-after = 5 s }, restore.mode = "
            + mode);
  }

  @Test
  void coreThatAnswersAFetch_withUnsavedChanges_isCaught() {
    assertCaught(new BrokenCores.UnsavedAnswers(), "answers with unsaved changes");
  }

  @Test
  void coreThatConfirmsACatchUp_tooEarly_isCaught() {
    assertCaught(new BrokenCores.EarlyCatchUp(), "has not caught up");
  }

  @Test
  void coreThatDropsByAge_whatADeletionLeft_isCaught() {
    assertCaught(new BrokenCores.GoneByAge(), FORGETFUL, "was deleted, and is");
  }

  @Test
  void coreThatKeepsWhatDeletionsLeft_isCaught() {
    assertCaught(
        new BrokenCores.OtherSettings("replication.collect-after = 1 h"),
        "has what a deletion left");
  }

  @Test
  void coreThatLosesTheEndsOfCopies_isCaught() {
    assertCaught(new BrokenCores.EndlessCopies(), "keeps data that has expired");
  }

  @Test
  void coreThatAsksNobodyForRights_isCaught() {
    assertCaught(new BrokenCores.MissingRights(), "cannot sell");
  }

  @Test
  void coreThatReusesAReplicaId_isCaught() {
    assertCaught(
        new BrokenCores.ReusedReplicaId(), "under a replica id that another copy wrote under");
  }

  @Test
  void copyThatGoesOnUnderItsId_withoutAllThatItWrote_isCaught() {
    assertCaught(new BrokenCores.HastyReturn(), DEPARTING, ", not ");
  }

  @Test
  void diskThatForgets_isCaught() {
    assertCaught(new BrokenCores.ForgetfulDisk(), "is lost");
  }

  @Test
  void indexThatDoesNotSayWhatTheDiskHolds_isCaught() {
    assertCaught(new BrokenCores.StaleIndex(), FORGETFUL, "is wrong about");
  }

  @Test
  void coreThatTellsOthers_whatIsNotOnDisk_isCaught() {
    CoreVariant hasty = new BrokenCores.HastyCore();

    assertThatThrownBy(() -> new CoreRun(0, settings(0, hasty), hasty, false).run())
        .hasMessageContaining("is sent before it is on disk");
  }

  @Test
  void coreThatLetsMoreWait_thanMay_isCaught() {
    assertCaught(
        new BrokenCores.OtherSettings(
            "replication { window = 1, batch-bytes = 200, pending-bytes = 1000000 }"),
        "bytes wait");
  }

  @Test
  void coreWithAWiderWindow_isCaught() {
    assertCaught(
        new BrokenCores.OtherSettings("replication.window = 9"), "batches are unacknowledged");
  }

  @Test
  void coreThatPacksLargerBatches_isCaught() {
    assertCaught(new BrokenCores.OtherSettings("replication.window = 1"), "into a batch");
  }

  @Test
  void coreThatStashesMore_isCaught() {
    assertCaught(
        new BrokenCores.OtherSettings("limits.stashed-operations = 3"),
        TestNodes.settings("limits.stashed-operations = 2"),
        "stashes 3 operations");
  }

  @Test
  void coreThatEndsALeaseEarly_isCaught() {
    assertCaught(
        new BrokenCores.OtherSettings(
            "replication { window = 1, batch-bytes = 200, pending-bytes = 300 }, functions { lease = 1 s, check-interval = 1 s }"),
        "the lease of");
  }

  @Test
  void coresWithoutKeepers_areCaught() {
    assertCaught(
        new BrokenCores.OtherSettings(
            "replication { window = 1, batch-bytes = 200, pending-bytes = 300 }"),
        "is run or kept by");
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
    keepsFaultsOutOfTheLog();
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

  /** Some run ends with what the mistake leads to; which of several rules it breaks first is chance. */
  private static void assertCaught(CoreVariant mistake, String broken) {
    assertCaught(mistake, null, broken);
  }

  /**
   * Searches the seeds for a run that reports the mistake, unless the known seed does.
   *
   * @param always null if the settings differ from run to run
   */
  private static void assertCaught(
      CoreVariant mistake, @Nullable NodeSettings always, String broken) {
    String name = mistake instanceof BrokenCores.OtherSettings || KNOWN_SEEDS.containsKey(broken)
        ? broken
        : mistake.getClass().getSimpleName();
    Set<String> others = new ConcurrentSkipListSet<>();
    IntPredicate shows = seed -> {
      try {
        new CoreRun(seed, always == null ? settings(seed, mistake) : always, mistake, false).run();
        return false;
      } catch (AssertionError caught) {
        // A broken core may also trip an assertion of the production code.
        others.add("seed " + seed + ": " + caught.getMessage());
        return caught instanceof Violation
            && String.valueOf(caught.getMessage()).contains(broken);
      }
    };
    if (!shows.test(KNOWN_SEEDS.getOrDefault(name, 0))) {
      int seed = IntStream.range(0, CASES_FOR_A_MISTAKE)
          .parallel()
          .filter(shows)
          .findAny()
          .orElseThrow(
              () -> new AssertionError("not caught as '" + broken + "', only as " + others));
      System.out.printf("\"%s\" is caught by seed %d: put that into KNOWN_SEEDS%n", name, seed);
    }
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
    RunReport all = LongStream.range(0, cases)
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
