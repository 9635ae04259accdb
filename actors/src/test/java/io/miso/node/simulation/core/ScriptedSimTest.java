package io.miso.node.simulation.core;

import static io.miso.node.simulation.core.CoreSimTest.DEPARTING;
import static io.miso.node.simulation.core.CoreSimTest.FORGETFUL;
import static io.miso.node.simulation.core.CoreSimTest.IN_PARTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.Effort;
import io.miso.node.SeededCases;
import io.miso.node.TestNodes;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.settings.NodeSettings;
import io.miso.node.storage.MemoryDisk;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Shows that the checks of the core simulation catch each of the {@link BrokenCores}. A script must fail with the defect and pass without it, for every seed.
 */
@ExtendWith(QuietFaults.class)
final class ScriptedSimTest {
  private static final int CASES = Effort.of("miso.cases", 3, 30);
  private static final NodeSettings DEFAULTS = TestNodes.settings("");

  /** Far longer than the timers that a script lets run out. */
  private static final long LONG_MS = 60_000;

  private static final ObjectKey OBJECT = ObjectKey.defaultOf(Workload.FUNCTIONS.get(0));
  private static final CrdtKey TOTAL = new CrdtKey(OBJECT, "total", CrdtType.PNCOUNTER);
  private static final CrdtKey ERASED = new CrdtKey(OBJECT, "erased", CrdtType.PNCOUNTER);
  private static final CrdtKey STOCK = new CrdtKey(OBJECT, "stock", CrdtType.BOUNDED_COUNTER);
  private static final CrdtKey TEXTS = new CrdtKey(OBJECT, "texts", CrdtType.OR_SET);

  @Test
  void wrongClockThatExpiresDataOnOtherNodes_isCaught() {
    assertCaught(new BrokenCores.RawClocks(), DEFAULTS, "expires early on another node", run -> {
      run.start(run.a, run.b, run.c);
      WrongClocks clocks = new WrongClocks(run.world, run.a);
      CrdtKey counter = clocks.create(run.b, 10_000);
      run.await("the counter arrives", () -> clocks.isShown(counter, run.a));
      run.a.jumpClock(-WrongClocks.YEAR_MS);
      clocks.renew(counter, run.a, 10_000);
      run.await("the counter expires", () -> !clocks.isShown(counter, run.b));
    });
  }

  @Test
  void wrongClockThatRevivesExpiredData_isCaught() {
    assertCaught(new BrokenCores.RawClocks(), DEFAULTS, "returns without a renewal", run -> {
      run.start(run.a, run.b, run.c);
      WrongClocks clocks = new WrongClocks(run.world, run.a);
      CrdtKey counter = clocks.create(run.b, 10_000);
      run.await("the counter arrives", () -> clocks.isShown(counter, run.a));
      run.await("the counter expires", () -> !clocks.isShown(counter, run.a));
      run.a.pause();
      run.pass(1_000);
      run.a.jumpClock(-WrongClocks.YEAR_MS);
      run.a.resume();
      run.pass(1_000);
    });
  }

  @Test
  void lostExpiryTime_isCaught() {
    assertCaught(new BrokenCores.EndlessCopies(), DEFAULTS, "keeps data that has expired", run -> {
      run.start(run.a, run.b);
      run.write(
          run.a,
          Expiring.COUNTER,
          new Update.Lasting(new Update.CounterAdd(1), new Update.Expire(1_500, true)));
      Expiring.checkGone(run.world);
    });
  }

  @Test
  void nodeThatNeverAsksForItsShare_isCaught() {
    assertCaught(new BrokenCores.NoRefill(), DEFAULTS, "are not spread", run -> {
      run.start(run.a, run.b);
      run.add(run.a, STOCK, 90);
      run.write(run.a, STOCK, new Update.Spread(Update.Spread.Mode.CONTINUOUSLY));
      run.register(run.c);
      run.settle();
      new SpreadCheck(run.world, () -> {}).of(List.of(STOCK));
    });
  }

  @Test
  void doubledTransferOfRights_isCaught() {
    assertCaught(
        new BrokenCores.DoubledRights(), DEFAULTS, "more are sold than were ever in stock", run -> {
          run.start(run.a, run.b);
          run.add(run.a, STOCK, 10);
          run.settle();
          run.write(run.b, STOCK, new Update.CounterSubtract(10));
          run.pass(1_000);
          run.tryWrite(run.b, STOCK, new Update.CounterSubtract(1));
        });
  }

  @Test
  void nodeThatNeverAsksForRights_isCaught() {
    assertCaught(new BrokenCores.MissingRights(), DEFAULTS, "cannot sell", run -> {
      run.start(run.a, run.b);
      run.add(run.a, STOCK, 10);
      run.settle();
      new SellOut(run.world).of(List.of(STOCK), () -> {});
    });
  }

  @Test
  void backupThatIsTakenForCurrent_isCaught() {
    assertCaught(new BrokenCores.TrustedBackup(), DEFAULTS, ", not 111", run -> {
      run.start(run.a, run.b);
      run.add(run.a, TOTAL, 1);
      run.settle();
      MemoryDisk backup = run.a.disk().copied();
      run.add(run.a, TOTAL, 10);
      run.settle();
      run.a.restore(backup, 0);
      run.await("the node is up", run.a::isUp);
      run.add(run.a, TOTAL, 100);
      run.settle();
    });
  }

  @Test
  void replicaIdThatOutlivesItsDisk_isCaught() {
    assertCaught(
        new BrokenCores.ReusedReplicaId(),
        DEFAULTS,
        "under a replica id that another copy wrote under",
        run -> {
          run.start(run.a, run.b);
          run.add(run.a, TOTAL, 1);
          run.settle();
          run.isolate(run.a);
          run.restart(run.a, false);
          run.add(run.a, TOTAL, 10);
          run.settle();
        });
  }

  @Test
  void replicaIdThatIsResumedWithoutItsWrites_isCaught() {
    assertCaught(new BrokenCores.HastyReturn(), DEPARTING, "is 10, not 11", run -> {
      run.start(run.a, run.b);
      run.add(run.a, TOTAL, 1);
      run.settle();
      run.unregister(run.a);
      run.awaitDropped(run.a, TOTAL);
      run.isolate(run.a);
      run.register(run.a);
      run.add(run.a, TOTAL, 10);
      run.settle();
    });
  }

  @Test
  void skippedInitialFetch_isCaught() {
    assertCaught(
        new BrokenCores.MissingRestore(), DEFAULTS, "went on without what holders have", run -> {
          run.start(run.a, run.b);
          run.add(run.a, TOTAL, 1);
          run.settle();
          run.read(run.c, TOTAL);
        });
  }

  @Test
  void fetchThatEndsWithItsFirstPart_isCaught() {
    assertCaught(
        new BrokenCores.FirstPartOnly(), IN_PARTS, "went on without what holders have", run -> {
          run.start(run.a);
          addTexts(run);
          run.settle();
          run.read(run.c, TEXTS);
        });
  }

  @Test
  void fetchAnswerWithUnsavedChanges_isCaught() {
    assertCaught(
        new BrokenCores.UnsavedAnswers(), DEFAULTS, "answers with unsaved changes", run -> {
          run.start(run.a, run.b);
          run.add(run.a, TOTAL, 1);
          run.settle();
          run.a.disk().full(true);
          run.tryWrite(run.a, TOTAL, new Update.CounterAdd(10));
          run.read(run.c, TOTAL);
        });
  }

  @Test
  void earlyConfirmationOfACatchUp_isCaught() {
    assertCaught(new BrokenCores.EarlyCatchUp(), DEFAULTS, "has not caught up", run -> {
      run.start(run.a, run.b);
      run.add(run.a, TOTAL, 1);
      run.settle();
      run.register(run.c);
      run.settle();
    });
  }

  @Test
  void evictedReplicaThatIsTakenForAbsent_isCaught() {
    assertCaught(new BrokenCores.AbsentWhenEvicted(), FORGETFUL, "is lost", run -> {
      run.start(run.a);
      run.add(run.a, TOTAL, 1);
      run.awaitEvicted(run.a, TOTAL);
      run.world.ledger().stillThere(TOTAL);
      run.add(run.a, TOTAL, 10);
      run.settle();
    });
  }

  @Test
  void diskThatForgets_isCaught() {
    assertCaught(new BrokenCores.ForgetfulDisk(), DEFAULTS, "is lost", run -> {
      run.start(run.a);
      run.add(run.a, TOTAL, 1);
      run.restart(run.a, true);
      run.settle();
    });
  }

  @Test
  void staleIndex_isCaught() {
    assertCaught(new BrokenCores.StaleIndex(), FORGETFUL, "is wrong about", run -> {
      run.start(run.a);
      for (int checkpoint = 0; checkpoint < 2; checkpoint++) {
        run.add(run.a, TOTAL, 1);
        run.awaitEvicted(run.a, TOTAL);
      }
      run.restart(run.a, true);
    });
  }

  @Test
  void batchThatIsNotSentAgain_isCaught() {
    assertCaught(new BrokenCores.LostResend(), DEFAULTS, "which it has not", run -> {
      run.start(run.a, run.b);
      run.add(run.a, TOTAL, 1);
      run.settle();
      run.block(run.a, run.b);
      run.awaitBatchAfter(() -> run.add(run.a, TOTAL, 10));
      run.partition(run.a, run.b);
      run.heal();
      run.awaitConnected();
      syncAndSettle(run, run.a);
    });
  }

  @Test
  void scanWithoutItsRanges_isCaught() {
    assertCaught(new BrokenCores.SkippedRanges(), DEFAULTS, "lack some of", run -> {
      run.start(run.a);
      run.write(run.a, TEXTS, new Update.SetAdd(Value.of("old")));
      run.pass(LONG_MS);
      run.register(run.b);
      run.settle();
    });
  }

  @Test
  void acknowledgementOfSkippedEntries_isCaught() {
    assertCaught(
        new BrokenCores.SkippedEntries(),
        TestNodes.settings("replication { interval = 0, window = 1 }"),
        "which it has not",
        ScriptedSimTest::queueTexts);
  }

  @Test
  void overstatedPosition_isCaught() {
    assertCaught(new BrokenCores.OverstatedPosition(), DEFAULTS, "has not caught up", run -> {
      run.start(run.a, run.b);
      run.add(run.a, TOTAL, 1);
      run.settle();
      exchangePositions(run);
      run.isolate(run.b);
      run.add(run.a, TOTAL, 10);
      run.restart(run.a, true);
      run.settle();
    });
  }

  @Test
  void overstatedPositionInAThirdLog_isCaught() {
    assertCaught(new BrokenCores.OverstatedOthers(), DEFAULTS, "which it has not", run -> {
      run.start(run.a, run.b, run.c);
      run.add(run.a, TOTAL, 1);
      exchangePositions(run);
      run.block(run.a, run.c);
      run.add(run.a, TOTAL, 10);
      run.await(
          "the change arrives",
          () -> Workload.state(run.node(run.b), TOTAL).equals(run.world.union(TOTAL)));
      run.sync(run.b, TOTAL);
      run.pass(LONG_MS);
      run.settle();
    });
  }

  @Test
  void positionThatOutlivesItsData_isCaught() {
    assertCaught(new BrokenCores.KeptPositions(), DEPARTING, "lack some of", run -> {
      run.start(run.a, run.b);
      addTexts(run);
      exchangePositions(run);
      run.unregister(run.b);
      run.awaitDropped(run.b, TEXTS);
      run.register(run.b);
      run.settle();
    });
  }

  @Test
  void unconfirmedHandover_isCaught() {
    assertCaught(
        new BrokenCores.UnconfirmedHandover(), DEPARTING, "no other node has all of it", run -> {
          run.start(run.a, run.b);
          run.add(run.a, TOTAL, 1);
          run.settle();
          run.block(run.a, run.b);
          run.add(run.a, TOTAL, 10);
          run.unregister(run.a);
          run.pass(LONG_MS);
          run.settle();
        });
  }

  @Test
  void acknowledgementOfARefusedBatch_isCaught() {
    assertCaught(
        new BrokenCores.HollowAcknowledgement(),
        DEFAULTS,
        "which it has not",
        ScriptedSimTest::sendToAFullNode);
  }

  @Test
  void fullNodeThatTakesANewReplica_isCaught() {
    assertCaught(
        new BrokenCores.Insatiable(),
        DEFAULTS,
        "is full, and takes",
        ScriptedSimTest::sendToAFullNode);
  }

  @Test
  void tombstoneThatIsDroppedByAge_isCaught() {
    assertCaught(new BrokenCores.GoneByAge(), FORGETFUL, "was deleted, and is", run -> {
      run.start(run.a, run.b);
      run.add(run.a, ERASED, 1);
      run.settle();
      run.isolate(run.b);
      run.write(run.a, ERASED, new Update.Delete());
      run.pass(LONG_MS);
      // The restart empties the queue that still has the deletion.
      run.restart(run.a, true);
      run.add(run.b, ERASED, 10);
      run.settle();
    });
  }

  @Test
  void tombstoneThatStays_isCaught() {
    assertCaught(
        new BrokenCores.OtherSettings("replication.collect-after = 1 h"),
        FORGETFUL,
        "keeps the tombstone",
        run -> {
          run.start(run.a, run.b);
          run.add(run.a, ERASED, 1);
          run.settle();
          run.write(run.a, ERASED, new Update.Delete());
          run.pass(LONG_MS);
          run.quiet().checkCollected(LONG_MS);
        });
  }

  @Test
  void queueBeyondItsLimit_isCaught() {
    assertCaught(
        new BrokenCores.OtherSettings("replication { interval = 0, window = 1 }"),
        TestNodes.settings("replication { interval = 0, window = 1, pending-bytes = 1000 }"),
        "bytes wait",
        ScriptedSimTest::queueTexts);
  }

  @Test
  void windowBeyondItsLimit_isCaught() {
    assertCaught(
        new BrokenCores.OtherSettings("replication { interval = 0, window = 2 }"),
        TestNodes.settings("replication { interval = 0, window = 1 }"),
        "batches are unacknowledged",
        ScriptedSimTest::queueTexts);
  }

  @Test
  void batchBeyondItsLimit_isCaught() {
    assertCaught(
        new BrokenCores.OtherSettings("replication { interval = 0, window = 1 }"),
        TestNodes.settings("replication { interval = 0, window = 1, batch-bytes = 500 }"),
        "into a batch",
        ScriptedSimTest::queueTexts);
  }

  @Test
  void stashBeyondItsLimit_isCaught() {
    assertCaught(
        new BrokenCores.OtherSettings("limits.stashed-operations = 3"),
        TestNodes.settings("limits.stashed-operations = 2"),
        "stashes 3 operations",
        run -> {
          run.start(run.a, run.b);
          run.add(run.a, TOTAL, 1);
          run.settle();
          for (int i = 0; i < 3; i++) {
            var unused = run.submit(run.c, TOTAL, new Update.CounterAdd(1));
          }
          run.settle();
        });
  }

  @Test
  void leaseThatEndsEarly_isCaught() {
    assertCaught(
        new BrokenCores.OtherSettings("functions { lease = 2 s, check-interval = 1 s }"),
        DEFAULTS,
        "the lease of",
        run -> {
          run.start(run.a);
          run.stopCalling();
          run.pass(LONG_MS);
        });
  }

  @Test
  void missingKeeper_isCaught() {
    assertCaught(
        new BrokenCores.OtherSettings(""),
        TestNodes.settings("functions { min-copies = 2, check-interval = 1 s }"),
        "is run or kept by",
        run -> {
          run.start(run.a);
          run.add(run.a, TOTAL, 1);
          run.settle();
        });
  }

  /** An assertion of the production code catches this defect. */
  @Test
  void changeThatIsSentBeforeItIsSaved_isCaught() {
    Consumer<Scenario> script = run -> {
      run.start(run.a, run.b);
      run.a.disk().full(true);
      run.tryWrite(run.a, TOTAL, new Update.CounterAdd(1));
      run.pass(LONG_MS);
    };
    assertPasses(DEFAULTS, script);
    assertFails(
        new BrokenCores.HastyCore(),
        DEFAULTS,
        AssertionError.class,
        "is sent before it is on disk",
        script);
  }

  @Test
  void fullNode_passesOnNoRequestForRights_ofACounterThatItLacks() {
    assertPasses(DEFAULTS, run -> {
      run.start(run.a, run.b, run.c);
      run.add(run.a, TOTAL, 1);
      run.settle();
      run.setHeapFull(run.b, true);
      run.add(run.a, STOCK, 10);
      run.await("the stock arrives", () -> run.node(run.c).table().hasContent(STOCK));
      run.partition(run.a, run.c);
      run.pass(LONG_MS);

      assertThat(run.tryWrite(run.c, STOCK, new Update.CounterSubtract(1))).isFalse();
      assertThat(run.world.report().rightsFrames).isPositive();

      run.setHeapFull(run.b, false);
      run.pass(LONG_MS);
      run.write(run.c, STOCK, new Update.CounterSubtract(1));
    });
  }

  @Test
  void fullNode_declinesAnInvitation_toACounterThatItHasOnlyRead() {
    assertPasses(DEFAULTS, run -> {
      run.start(run.a, run.b);
      run.add(run.a, TOTAL, 1);
      run.settle();
      run.setHeapFull(run.b, true);
      run.read(run.b, STOCK);
      run.add(run.a, STOCK, 10);
      assertThat(run.node(run.b).table().here(STOCK)).isNotNull();
      var unused = run.submit(run.a, STOCK, new Update.Spread(Update.Spread.Mode.CONTINUOUSLY));
      run.pass(500);

      assertThat(run.world.report().rightsFrames).isPositive();
      assertThat(run.node(run.b).table().hasContent(STOCK)).isFalse();
    });
  }

  /** Nodes report their positions only now and then. */
  private static void exchangePositions(Scenario run) {
    run.pass(LONG_MS);
  }

  /** Writes 6 KB that cannot be compressed, in 20 commits. */
  private static void addTexts(Scenario run) {
    for (int i = 0; i < 20; i++) {
      byte[] bytes = new byte[300];
      run.world.random().nextBytes(bytes);
      run.write(
          run.a, TEXTS, new Update.SetAdd(Value.of(Base64.getEncoder().encodeToString(bytes))));
    }
  }

  /** Holds back the acknowledgements, so that changes queue up behind a full window. */
  private static void queueTexts(Scenario run) {
    run.start(run.a, run.b);
    run.write(run.a, TEXTS, new Update.SetAdd(Value.of("first")));
    run.settle();
    run.block(run.b, run.a);
    addTexts(run);
    syncAndSettle(run, run.a);
  }

  /** Sends a new CRDT before the sender can learn that the receiver is full. */
  private static void sendToAFullNode(Scenario run) {
    run.start(run.a, run.b);
    run.block(run.a, run.b);
    run.awaitBatchAfter(() -> run.add(run.a, TOTAL, 1));
    run.sync(run.a, TOTAL);
    run.setHeapFull(run.b, true);
    run.heal();
    run.pass(LONG_MS);
    run.setHeapFull(run.b, false);
    run.settle();
  }

  private static void syncAndSettle(Scenario run, Place place) {
    run.heal();
    run.await("a sync succeeds", () -> {
      run.sync(place, TOTAL);
      run.pass(1_000);
      return run.world.report().syncsChecked > 0;
    });
    run.settle();
  }

  private static void assertCaught(
      CoreVariant defect, NodeSettings settings, String message, Consumer<Scenario> script) {
    assertPasses(settings, script);
    assertFails(defect, settings, Violation.class, message, script);
  }

  private static void assertPasses(NodeSettings settings, Consumer<Scenario> script) {
    SeededCases.seeds(CASES).forEach(seed -> {
      Scenario run = new Scenario(seed, settings, CoreVariant.SOUND);
      Throwable failure = catchThrowable(() -> script.accept(run));
      if (failure != null) {
        throw failed("the sound core fails", seed, run, failure);
      }
    });
  }

  private static void assertFails(
      CoreVariant defect,
      NodeSettings settings,
      Class<? extends AssertionError> type,
      String message,
      Consumer<Scenario> script) {
    SeededCases.seeds(CASES).forEach(seed -> {
      Scenario run = new Scenario(seed, settings, defect);
      Throwable failure = catchThrowable(() -> script.accept(run));
      if (!type.isInstance(failure) || !String.valueOf(failure).contains(message)) {
        throw failed("the defect is not caught as '" + message + "'", seed, run, failure);
      }
    });
  }

  private static AssertionError failed(
      String what, long seed, Scenario run, @Nullable Throwable cause) {
    return new AssertionError(
        what + "; replay with -Dmiso.seed=" + seed + "\n" + run.world.trace(), cause);
  }
}
