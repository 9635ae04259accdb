package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.count;
import static io.miso.node.engine.object.TestEngine.counter;
import static io.miso.node.engine.object.TestEngine.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.RecordedLog;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.replica.ReplicaUpdater;
import io.miso.node.operation.BusyException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Operations on one name keep their order while it is loaded, fetched or throttled. */
final class BacklogCoreTest {
  private static final CrdtKey KEY = counter("a");

  private final List<CompletableFuture<?>> replies = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(ints = {1, 64})
  void whileANameIsLoaded(int activateAfter) throws IOException {
    TestEngine node = TestEngine.withDisk("engine.activate-after = " + activateAfter);
    node.join(KEY, 5);
    node.evict(KEY);

    node.together(() -> submitAll(node));

    assertInOrder();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 64})
  void whileANameIsFetched(int activateAfter) {
    TestEngine node = new TestEngine("engine.activate-after = " + activateAfter);
    node.increment(counter("other"));
    node.replication.isAlone = false;
    submitAll(node);
    node.join(KEY, 5);
    assertThat(replies).noneMatch(CompletableFuture::isDone);
    assertThat(done(node.add(counter("other"), 1))).isEqualTo(count(2));

    node.replication.asked.get(0).proceed().run();

    assertInOrder();
    assertThat(node.replication.asked).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 64})
  void whileANameIsLoaded_thenFetched_thenThrottled(int activateAfter) throws IOException {
    TestEngine node = TestEngine.withDisk("engine.activate-after = " + activateAfter);
    node.join(KEY, 5);
    node.evict(KEY);
    node.engine.unrestore("f");
    node.replication.isAlone = false;
    node.time.heap.allow(-1);

    node.together(() -> submitAll(node));
    node.commit();
    node.replication.asked.get(0).proceed().run();
    node.commit();
    node.time.passes(2_000);

    assertInOrder();
  }

  @Test
  void whileANameIsThrottled() throws IOException {
    TestEngine node = TestEngine.withDisk("");
    node.join(KEY, 5);
    assertThat(node.value(KEY)).isEqualTo(5);
    node.commit();
    node.time.heap.allow(-1);
    assertThat(node.value(KEY)).as("reads are not throttled").isEqualTo(5);
    submitAll(node);
    node.time.passes(500);
    assertThat(replies).noneMatch(CompletableFuture::isDone);

    node.time.heap.allow(1_000);
    node.time.passes(20);

    assertInOrder();
  }

  @Test
  void whileANameIsActivated() {
    TestEngine node = new TestEngine("engine.activate-after = 2");
    node.join(KEY, 5);
    node.together(() -> submitAll(node));
    assertInOrder();
  }

  @Test
  void beyondTheQueueLimit_operationsAreRefusedAtOnce() {
    TestEngine node = new TestEngine("limits.stashed-operations = 2");
    node.replication.isAlone = false;
    List<CompletableFuture<StepResult>> queued = List.of(node.add(KEY, 1), node.add(KEY, 1));

    assertThat(done(node.add(KEY, 1)))
        .isInstanceOfSatisfying(
            StepResult.Refused.class,
            refused ->
                assertThat(refused.refused().message()).contains("miso.limits.stashed-operations"));
    assertThatThrownBy(() -> done(node.transact(List.of("a"), tx -> tx.lookup("a"))))
        .hasCauseInstanceOf(BusyException.class);

    node.replication.asked.get(0).proceed().run();
    assertThat(queued).extracting(TestEngine::done).containsExactly(count(1), count(2));
  }

  @Test
  void afterTheFunctionLeft_theNameIsFetchedAgain() {
    TestEngine node = new TestEngine("");
    node.increment(KEY);
    node.replication.isAlone = false;
    node.engine.unrestore("f");

    CompletableFuture<Long> read = node.read(KEY);
    node.join(KEY, 5);
    assertThat(read).isNotDone();
    node.replication.asked.get(0).proceed().run();

    assertThat(read).isCompletedWithValue(6L);
  }

  @Test
  void bugInOneOperation_failsOnlyThatOne() {
    TestEngine node = new TestEngine("");
    node.increment(KEY);
    Update broken = new Update.CounterAdd(1);
    CompletableFuture<Void> failed = new CompletableFuture<>();
    RuntimeException bug = new IllegalStateException("a bug");

    try (RecordedLog log = new RecordedLog()) {
      node.together(() -> {
        node.engine.submit(KEY, new Operation() {
          @Override
          public void fail(RuntimeException failure) {
            failed.completeExceptionally(failure);
          }

          @Override
          public List<Update> updates() {
            return List.of(broken);
          }

          @Override
          public void refuse(Outcome.Refused refused) {
            failed.complete(null);
          }

          @Override
          public Consumer<Boolean> applyTo(ReplicaUpdater replica) {
            throw bug;
          }
        });
        replies.add(node.change(KEY, new Update.Delete()));
        replies.add(node.add(KEY, 5));
      });
      assertThat(log.onlyWarning()).contains("this is a bug");
    }

    assertThatThrownBy(() -> done(failed)).cause().isSameAs(bug);
    assertThat(done(replies.get(1))).isEqualTo(count(5));
  }

  private void submitAll(TestEngine node) {
    replies.add(node.add(KEY, 1));
    replies.add(node.read(KEY));
    replies.add(
        node.transact(List.of("a"), tx -> tx.update("a", KEY.type(), new Update.CounterAdd(10))));
    replies.add(node.change(KEY, new Update.Delete()).thenApply(result -> "deleted"));
    replies.add(node.add(KEY, 2));
    replies.add(node.read(KEY));
  }

  private void assertInOrder() {
    assertThat(replies.stream().<Object>map(TestEngine::done))
        .containsExactly(count(6), 6L, count(16), "deleted", count(2), 2L);
  }
}
