package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.ActorTestKitExtension;
import io.miso.node.engine.Engine;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchOutcome.Applied;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches on an object with its actors. */
@ParameterizedClass
@ValueSource(ints = {1, 64})
final class ObjectBatchTest {
  @RegisterExtension
  static final ActorTestKitExtension KIT = new ActorTestKitExtension();

  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey A = counter("a");
  private static final CrdtKey B = counter("b");
  private static final CrdtKey SET = new CrdtKey(OBJECT, "set", CrdtType.OR_SET);

  private final CrdtTable table = new CrdtTable();
  private final RecordedReplication replication = new RecordedReplication(true);

  private final String activation;

  ObjectBatchTest(int activateAfter) {
    this.activation = "engine.activate-after = " + activateAfter + "\n";
  }

  @Test
  void allStepsAreApplied_andAnsweredInTheirPlaces() throws Exception {
    Engine objects = start("");

    assertThat(batch(objects, add(A, 5), add(SET, "x"), add(A, 2), look(A)))
        .isEqualTo(new Applied(List.of(
            new StepResult.Count(5),
            StepResult.DONE,
            new StepResult.Count(7),
            new StepResult.State(state(objects, A)))));
    assertThat(state(objects, SET).isLive()).isTrue();
  }

  @Test
  void oneStepThatIsRefused_leavesEverythingAsItWas() throws Exception {
    Engine objects = start("");
    batch(objects, add(A, 1), add(B, 1));

    BatchOutcome outcome = batch(objects, add(A, 5), add(B, Long.MAX_VALUE), add(B, 5));

    assertThat(((BatchOutcome.Refused) outcome).index()).isEqualTo(1);
    assertThat(((BatchOutcome.Refused) outcome).refused().reason()).isEqualTo(Reason.OUT_OF_RANGE);
    assertThat(value(objects, A)).isEqualTo(1);
    assertThat(value(objects, B)).isEqualTo(1);
  }

  @Test
  void refusedBatch_startsNoCrdt_andTakesNoName() throws Exception {
    Engine objects = start("");
    CrdtKey setOfThatName = new CrdtKey(OBJECT, "a", CrdtType.GSET);

    assertThat(batch(objects, add(A, 5), add(SET, "x"), add(setOfThatName, "x")))
        .isInstanceOf(BatchOutcome.Refused.class);

    assertThat(batch(objects, add(setOfThatName, "x"))).isInstanceOf(Applied.class);
  }

  @Test
  void batchThatWouldPassTheLimitOfCrdts_isRefusedAsAWhole() throws Exception {
    Engine objects = start("limits.crdts-per-object = 2");

    BatchOutcome outcome = batch(objects, add(A, 1), add(B, 1), add(SET, "x"));

    assertThat(((BatchOutcome.Refused) outcome).refused().reason()).isEqualTo(Reason.LIMIT);
    assertThat(table.ofObject(OBJECT)).isEmpty();
    assertThat(batch(objects, add(A, 1), add(B, 1))).isInstanceOf(Applied.class);
  }

  @Test
  void readsOfWhatNobodyWrote_startNothing() throws Exception {
    Engine objects = start("");

    assertThat(batch(objects, look(A), look(B)))
        .isEqualTo(new Applied(List.of(
            new StepResult.State(CrdtType.PNCOUNTER.empty()),
            new StepResult.State(CrdtType.PNCOUNTER.empty()))));
    assertThat(table.ofObject(OBJECT)).isEmpty();
  }

  @Test
  void nameIsNotFree_beforeItsDeletionIsDecided() throws Exception {
    Engine objects = start("");
    CrdtKey setOfThatName = new CrdtKey(OBJECT, "a", CrdtType.GSET);
    batch(objects, add(A, 1), add(B, Long.MAX_VALUE));
    List<CompletableFuture<BatchOutcome>> refused = new ArrayList<>();
    List<CompletableFuture<BatchOutcome>> others = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      BatchStep deletion = new BatchStep(A, new Step.Change(new Update.Delete()));
      refused.add(begin(objects, deletion, add(B, 1)));
      others.add(begin(objects, add(setOfThatName, "x")));
    }

    for (int i = 0; i < refused.size(); i++) {
      assertThat(refused.get(i).get(20, TimeUnit.SECONDS)).isInstanceOf(BatchOutcome.Refused.class);
      assertThat(others.get(i).get(20, TimeUnit.SECONDS)).isInstanceOf(BatchOutcome.Refused.class);
    }
    assertThat(value(objects, A)).isEqualTo(1);
  }

  /** Amounts go from one counter to the other in both directions, beside single operations; whoever looks at both sees the same sum. */
  @Test
  void manyBatchesAtOnce_noneWaitsForEver_andNoneSeesPartOfAnother() throws Exception {
    Engine objects = start("replication.interval = 0");
    List<CompletableFuture<BatchOutcome>> moved = new ArrayList<>();
    List<CompletableFuture<BatchOutcome>> seen = new ArrayList<>();
    for (int i = 1; i <= 2_000; i++) {
      CrdtKey from = i % 2 == 0 ? A : B;
      CrdtKey to = i % 2 == 0 ? B : A;
      moved.add(begin(objects, add(from, i), subtract(to, i)));
      seen.add(begin(objects, look(to), look(from)));
    }

    for (CompletableFuture<BatchOutcome> each : moved) {
      assertThat(each.get(20, TimeUnit.SECONDS)).isInstanceOf(Applied.class);
    }
    for (CompletableFuture<BatchOutcome> each : seen) {
      assertThat(sum((Applied) each.get(20, TimeUnit.SECONDS))).isZero();
    }
  }

  @Test
  void whatABatchChanged_leavesTogether_andWhatCameLaterWithIt() throws Exception {
    TestObjects running =
        TestObjects.start(KIT, table, replication, activation + "replication.interval = 200 ms");
    Engine objects = running.engine();
    batch(objects, add(A, 1), add(B, 1));
    batch(objects, add(A, 1));

    running.passes(Duration.ofMillis(200));

    assertThat(replication.together).hasSize(1);
    assertThat(replication.together.get(0)).containsOnlyKeys(A, B);
    assertThat(replication.published)
        .containsExactlyInAnyOrder(state(objects, A), state(objects, B));
  }

  @Test
  void statesOfOneFrame_areSeenTogether() throws Exception {
    Engine objects = start("");
    List<CompletableFuture<BatchOutcome>> seen = new ArrayList<>();
    for (int i = 1; i <= 500; i++) {
      objects.join(List.of(theirs(A, i), theirs(B, i)), () -> {});
      seen.add(begin(objects, look(A), look(B)));
    }

    for (CompletableFuture<BatchOutcome> each : seen) {
      List<StepResult> both = ((Applied) each.get(20, TimeUnit.SECONDS)).results();
      assertThat(both.get(0)).isEqualTo(both.get(1));
    }
  }

  private Engine start(String changedSettings) {
    return TestObjects.start(KIT, table, replication, activation + changedSettings)
        .engine();
  }

  private static BatchOutcome batch(Engine objects, BatchStep... steps) throws Exception {
    return begin(objects, steps).get(20, TimeUnit.SECONDS);
  }

  private static CompletableFuture<BatchOutcome> begin(Engine objects, BatchStep... steps) {
    CompletableFuture<BatchOutcome> reply = new CompletableFuture<>();
    objects.batch(OBJECT, List.of(steps), reply);
    return reply;
  }

  private static BatchStep add(CrdtKey key, long amount) {
    return new BatchStep(key, new Step.Change(new Update.CounterAdd(amount)));
  }

  private static BatchStep subtract(CrdtKey key, long amount) {
    return new BatchStep(key, new Step.Change(new Update.CounterSubtract(amount)));
  }

  private static BatchStep add(CrdtKey key, String element) {
    return new BatchStep(key, new Step.Change(new Update.SetAdd(Value.of(element))));
  }

  private static BatchStep look(CrdtKey key) {
    return new BatchStep(key, Step.Look.LOOK);
  }

  private static Incoming theirs(CrdtKey key, long amount) {
    return new Incoming(
        key, PNCounter.empty().add(new ReplicaId(9, 9, 1), amount).state());
  }

  private static long sum(Applied looks) {
    return looks.results().stream()
        .mapToLong(look -> ((PNCounter) ((StepResult.State) look).state()).value())
        .sum();
  }

  private static Crdt<?> state(Engine objects, CrdtKey key) throws Exception {
    Applied look = (Applied) batch(objects, look(key));
    return ((StepResult.State) look.results().get(0)).state();
  }

  private static long value(Engine objects, CrdtKey key) throws Exception {
    return ((PNCounter) state(objects, key)).value();
  }

  private static CrdtKey counter(String name) {
    return new CrdtKey(OBJECT, name, CrdtType.PNCOUNTER);
  }
}
