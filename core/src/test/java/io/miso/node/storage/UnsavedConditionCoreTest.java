package io.miso.node.storage;

import static io.miso.node.storage.NodeOnStorage.OBJECT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.Condition;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.Step;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.UnsavedException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** In mode {@code sync}, the result of a condition depends only on changes that survive a crash. */
final class UnsavedConditionCoreTest {
  private static final CrdtKey FLAG =
      new CrdtKey(OBJECT, Condition.Once.PREFIX + "call", CrdtType.EW_FLAG);

  @Test
  void retryOfOnce_isUnavailable_untilTheFirstAttemptIsOnDisk() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    disk.full(true);

    CompletableFuture<BatchOutcome> first = once(node);
    CompletableFuture<BatchOutcome> retry = once(node);
    assertThatThrownBy(node.storage::commit).isInstanceOf(IOException.class);

    assertThatThrownBy(() -> first.getNow(null)).hasCauseInstanceOf(UnsavedException.class);
    assertThatThrownBy(() -> retry.getNow(null)).hasCauseInstanceOf(UnavailableException.class);

    disk.full(false);
    node.storage.commit();
    CompletableFuture<BatchOutcome> later = once(node);
    node.storage.commit();

    assertThat(later).isCompletedWithValueMatching(BatchOutcome.Refused.class::isInstance);
  }

  @Test
  void resentBatch_isUnconfirmed_untilTheFirstAttemptIsOnDisk() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    SessionRequest request = new SessionRequest(new SessionId(1, 2), 1, 0);
    disk.full(true);

    CompletableFuture<BatchOutcome> first = once(node, request);
    CompletableFuture<BatchOutcome> resent = once(node, request);
    assertThatThrownBy(node.storage::commit).isInstanceOf(IOException.class);

    assertThatThrownBy(() -> first.getNow(null)).hasCauseInstanceOf(UnsavedException.class);
    assertThatThrownBy(() -> resent.getNow(null)).hasCauseInstanceOf(UnsavedException.class);

    disk.full(false);
    node.storage.commit();
    CompletableFuture<BatchOutcome> later = once(node, request);
    node.storage.commit();

    assertThat(later).isCompletedWithValueMatching(BatchOutcome.Applied.class::isInstance);
  }

  private static CompletableFuture<BatchOutcome> once(NodeOnStorage node) {
    return once(node, null);
  }

  private static CompletableFuture<BatchOutcome> once(
      NodeOnStorage node, @Nullable SessionRequest request) {
    CompletableFuture<BatchOutcome> reply = new CompletableFuture<>();
    Step once = new Step.Require(new Condition.Once(60_000));
    node.objects.way().batch(OBJECT, List.of(new BatchStep(FLAG, once, request)), reply);
    return reply;
  }
}
