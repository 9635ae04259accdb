package io.miso.node.engine.object;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.AppendLog;
import io.miso.crdt.CrdtType;
import io.miso.crdt.LogId;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.engine.DatabaseTransaction;
import io.miso.node.engine.NotReadyException;
import io.miso.node.engine.table.Intake;
import io.miso.node.engine.types.RangeRemoval;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A worker computes a large trim. Its loop serves other names meanwhile, and the trimmed name's requests keep their order. */
final class LargeTrimsCoreTest {
  private static final ObjectKey DATABASE = ObjectKey.database("f", 0);
  private static final CrdtKey LOG = new CrdtKey(DATABASE, "log", CrdtType.LOG);
  private static final CrdtKey OTHER = new CrdtKey(DATABASE, "other", CrdtType.PNCOUNTER);
  private static final Update TRIM = new Update.Append(Value.of("trims"), 10);
  private static final int ENTRIES = 12_000;
  private static final AppendLog LARGE = largeLog();

  private final TestEngine node = new TestEngine(TestEngine.RARELY_ACTIVE);
  private final List<String> finished = new ArrayList<>();

  LargeTrimsCoreTest() {
    node.join(LOG, LARGE);
    node.increment(OTHER);
  }

  private static AppendLog largeLog() {
    AppendLog log = AppendLog.empty();
    for (int i = 1; i <= ENTRIES; i++) {
      log = log.append(TestEngine.PEER, new LogId(i, 0), Value.of("x".repeat(300)))
          .state();
    }
    return log;
  }

  @Test
  void append_letsOtherNamesPass() {
    assertOthersPass(() -> note("trim", node.change(LOG, TRIM)));
  }

  @Test
  void batch_letsOtherNamesPass() {
    assertOthersPass(() -> {
      CompletableFuture<BatchOutcome> reply = new CompletableFuture<>();
      note("trim", reply);
      node.engine.batch(DATABASE, List.of(new BatchStep(LOG, new Step.Change(TRIM))), reply);
    });
  }

  @Test
  void databaseTransaction_letsOtherNamesPass() {
    assertOthersPass(() -> trim(node.engine.databases().transaction()));
  }

  private void trim(DatabaseTransaction transaction) {
    transaction.begin();
    transaction.expect(true, false);
    try {
      int size = ((AppendLog) requireNonNull(transaction.read(DATABASE, LOG.name()))).size();
      transaction.remove(DATABASE, LOG.name(), LOG.type(), new RangeRemoval(0, size - 10), null);
      transaction.commit();
      finished.add("trim");
    } catch (NotReadyException e) {
      transaction.retryWhenReady(() -> trim(transaction));
    }
  }

  private void assertOthersPass(Runnable trim) {
    AppendLog late = AppendLog.empty()
        .append(new ReplicaId(8, 8, 1), new LogId(1, 1), Value.of("late"))
        .delta();

    node.together(() -> {
      trim.run();
      note("append", node.change(LOG, new Update.Append(Value.of("next"), 0)));
      node.engine.join(List.of(new Intake.Incoming(LOG, late)), () -> finished.add("join"));
      note("other", node.add(OTHER, 1));
    });

    assertThat(finished).containsExactly("other", "trim", "join", "append");
    assertThat(log().size()).isEqualTo(12);
    assertThat(log().entries().get(0).payload()).isEqualTo(Value.of("late"));
  }

  @Test
  void refusedAppend_trimsNothing() {
    CompletableFuture<StepResult> reply =
        node.change(LOG, new Update.Append(Value.nullValue(), 10));

    assertThat(TestEngine.done(reply)).isInstanceOf(StepResult.Refused.class);
    assertThat(log().size()).isEqualTo(ENTRIES);
  }

  @Test
  void replayOfAPrimarysTrim_letsOtherNamesPass() {
    AppendLog delta = LARGE.trim(TestEngine.PEER, ENTRIES - 10).delta();

    node.together(() -> {
      CompletableFuture<Boolean> replayed = new CompletableFuture<>();
      note("replay", replayed);
      node.engine.replay(List.of(new Intake.Incoming(LOG, delta, false)), replayed);
      note("other", node.add(OTHER, 1));
    });

    assertThat(finished).containsExactly("other", "replay");
    assertThat(log()).isEqualTo(LARGE.join(delta));
  }

  private void note(String name, CompletableFuture<?> reply) {
    var unused = reply.thenRun(() -> finished.add(name));
  }

  private AppendLog log() {
    return (AppendLog) node.replica(LOG).published().state();
  }
}
