package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.engine.table.RecordedReplication.Asked;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.RestoreMode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The fetches that follow blind writes in restore mode {@code reads}. */
final class BackgroundFetchCoreTest {
  private static final CrdtKey KEY = TestEngine.counter("new");
  private static final long DELAY_MS = BackgroundFetches.DELAY.toMillis();

  private final TestEngine node = new TestEngine("restore.mode = reads");
  private final List<Asked> asked = node.replication.asked;

  BackgroundFetchCoreTest() {
    node.replication.isAlone = false;
    node.replication.isCaughtUp = true;
    node.replication.hasNearTarget = true;
    node.increment(KEY);
  }

  @Test
  void firstRead_afterTheAnswer_asksNoPeer() {
    node.time.passes(DELAY_MS);
    node.join(KEY, 5);
    asked.get(0).proceed().run();

    assertThat(node.replica(KEY).isFetched()).isTrue();
    assertThat(node.read(KEY)).isCompletedWithValue(6L);
    assertThat(asked).extracting(Asked::mode).containsExactly(RestoreMode.NEAR);
  }

  @Test
  void beforeTheAnswer_writesContinue_andAReadWaits() {
    node.time.passes(DELAY_MS);

    assertThat(node.add(KEY, 1)).isCompletedWithValue(TestEngine.count(2));
    CompletableFuture<Long> read = node.read(KEY);
    assertThat(read).isNotDone();
    asked.forEach(each -> each.proceed().run());
    assertThat(read).isCompletedWithValue(2L);
  }

  @Test
  void unansweredFetch_isRepeated_andDelaysTheNextBatch() {
    node.time.passes(DELAY_MS);
    node.increment(TestEngine.counter("next"));
    asked.get(0).proceed().unanswered();

    node.time.passes(DELAY_MS);
    assertThat(asked).hasSize(1);
    node.time.passes(BackgroundFetches.BACKOFF.toMillis());
    assertThat(asked).extracting(Asked::name).containsExactly("new", "next", "new");
    assertThat(node.read(KEY)).isNotDone();
  }

  @Test
  void answer_afterTheFunctionHasLeft_isVoid() {
    node.time.passes(DELAY_MS);
    node.engine.unrestore("f");
    node.join(KEY, 5);
    asked.get(0).proceed().run();

    assertThat(node.replica(KEY).isFetched()).isFalse();
  }

  @Test
  void oneBatch_isInFlight() {
    for (int i = 0; i < BackgroundFetches.BATCH; i++) {
      node.increment(TestEngine.counter("n" + i));
    }
    node.time.passes(10 * DELAY_MS);
    assertThat(asked).hasSize(BackgroundFetches.BATCH);

    asked.forEach(each -> each.proceed().run());
    node.time.passes(DELAY_MS);
    assertThat(asked).hasSize(BackgroundFetches.BATCH + 1);
  }

  @Test
  void nameThatNeverGetsAnAnswer_isLeftToItsFirstRead() {
    node.time.passes(DELAY_MS);
    for (int attempt = 0; attempt < BackgroundFetches.MAX_ATTEMPTS; attempt++) {
      asked.get(attempt).proceed().unanswered();
      node.time.passes(2 * BackgroundFetches.BACKOFF.toMillis());
    }

    assertThat(asked).hasSize(BackgroundFetches.MAX_ATTEMPTS);
    assertThat(node.read(KEY)).isNotDone();
  }
}
