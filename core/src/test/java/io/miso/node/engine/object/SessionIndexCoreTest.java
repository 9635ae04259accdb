package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.OBJECT;
import static io.miso.node.engine.object.TestEngine.count;
import static io.miso.node.engine.object.TestEngine.counter;
import static io.miso.node.engine.object.TestEngine.done;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.engine.replica.Operation;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Replicas keep the results of a session only until the session ends. */
final class SessionIndexCoreTest {
  private static final CrdtKey KEY = counter("a");
  private static final SessionId ONE = new SessionId(1, 1);
  private static final SessionId TWO = new SessionId(2, 2);
  private static final Step ADD = new Step.Change(new Update.CounterAdd(1));

  private final TestEngine node = new TestEngine("");

  @Test
  void endOfASession_freesItsRecordsInAllObjects_andKeepsThoseOfOthers() {
    List<CrdtKey> keys = IntStream.range(0, 8)
        .mapToObj(i -> new CrdtKey(new ObjectKey("f", "o" + i), "a", KEY.type()))
        .toList();
    keys.forEach(key -> done(perform(ONE, key, ADD)));
    done(perform(ONE, KEY, ADD));
    done(perform(TWO, KEY, ADD));

    node.engine.sessionOver(ONE);

    assertThat(keys).allMatch(key -> node.replica(key).sessions() == null);
    assertThat(requireNonNull(node.replica(KEY).sessions()).sessions()).containsExactly(TWO);
    assertThat(done(perform(TWO, KEY, ADD))).as("sent again").containsExactly(count(2));
    node.engine.retainSessions(ONE::equals);
    assertThat(node.replica(KEY).sessions()).isNull();
  }

  @Test
  void droppedReplica_keepsItsResults_untilTheSessionEnds() {
    Step delete = new Step.Change(new Update.Delete());
    node.increment(KEY);
    List<StepResult> first = done(perform(ONE, KEY, ADD, delete));
    node.time.passes(120_000);
    assertThat(done(perform(ONE, KEY, ADD, delete))).isEqualTo(first);

    node.engine.sessionOver(ONE);

    assertThat(node.objects.table().here(KEY)).isNull();
  }

  @Test
  void operationThatRunsAfterItsSessionEnded_leavesNoRecord() {
    node.replication.isAlone = false;
    CompletableFuture<List<StepResult>> reply = perform(ONE, KEY, ADD);
    node.engine.sessionOver(ONE);

    node.replication.asked.get(0).proceed().run();

    assertThat(done(reply)).containsExactly(count(1));
    assertThat(node.replica(KEY).sessions()).isNull();
  }

  @Test
  void resentBatch_isAppliedOnce_andItsRecordEndsWithTheSession() {
    SessionRequest request = new SessionRequest(ONE, 1, 0);
    List<BatchStep> steps =
        List.of(new BatchStep(KEY, ADD, request), new BatchStep(counter("b"), ADD));
    for (int attempt = 0; attempt < 2; attempt++) {
      CompletableFuture<BatchOutcome> reply = new CompletableFuture<>();
      node.engine.batch(OBJECT, steps, reply);
      assertThat(done(reply)).isEqualTo(new BatchOutcome.Applied(List.of(count(1), count(1))));
    }

    node.engine.sessionOver(ONE);

    assertThat(node.replica(KEY).sessions()).isNull();
    assertThat(node.value(KEY)).isOne();
  }

  private CompletableFuture<List<StepResult>> perform(
      SessionId session, CrdtKey key, Step... steps) {
    CompletableFuture<List<StepResult>> reply = new CompletableFuture<>();
    node.engine.submit(key, new Operation.Perform(new Steps(session, 1, 0, List.of(steps)), reply));
    return reply;
  }
}
