package io.miso.node.session;

import io.miso.grpc.node.v1.SyncResponse;
import io.miso.grpc.session.v1.Delivered;
import io.miso.grpc.session.v1.Delivery;
import io.miso.grpc.session.v1.Group;
import io.miso.grpc.session.v1.Operation;
import io.miso.node.codec.SyncCodec;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncScope;
import io.miso.node.session.frame.Failures;
import io.miso.node.session.frame.ResultCodec;
import io.miso.node.session.frame.StepCodec;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Produces the delivery reports of one stream, which say which nodes have an operation's changes.
 * Operations of one group with equal delivery options share a wait, which covers the replica's
 * state after all of them. Not thread-safe: confined like its stream.
 */
final class Deliveries {
  /** The reference or slot of a group, and its key in {@link Answers}. */
  private record Recipient(int crdt, Object order) {}

  private final NodeOperations node;
  private final Answers answers;
  private final int most;
  private final Consumer<Runnable> inStream;
  private final LimitCounts refusals;

  private final Map<Long, CompletableFuture<SyncResult>> underWay = new HashMap<>();

  private long begun;
  private int awaited;
  private boolean ended;

  /**
   * Creates an instance without waits.
   *
   * @param most the maximum number of operations that may wait for a report
   */
  Deliveries(
      NodeOperations node,
      Answers answers,
      int most,
      Consumer<Runnable> inStream,
      LimitCounts refusals) {
    this.node = node;
    this.answers = answers;
    this.most = most;
    this.inStream = inStream;
    this.refusals = refusals;
  }

  boolean isEmpty() {
    return underWay.isEmpty();
  }

  /**
   * Starts the waits for those operations of a completed group that were applied and requested a
   * report.
   */
  void begin(CrdtKey key, Group group, List<StepResult> results, Object order) {
    if (ended) {
      return;
    }
    Map<Delivery, List<Long>> numbers = new LinkedHashMap<>();
    int additions = group.getAdditionsCount();
    for (int i = 0; i < group.getOperationsCount(); i++) {
      Operation operation = group.getOperations(i);
      if (operation.hasDelivery() && isApplied(results.get(additions + i))) {
        numbers
            .computeIfAbsent(operation.getDelivery(), same -> new ArrayList<>())
            .add(group.getFirst() + additions + i);
      }
    }
    numbers.forEach(
        (delivery, asking) -> begin(key, delivery, new Recipient(group.getCrdt(), order), asking));
  }

  /** Cancels all waits. */
  void end() {
    ended = true;
    List.copyOf(underWay.values()).forEach(wait -> wait.cancel(false));
  }

  private void begin(CrdtKey key, Delivery delivery, Recipient recipient, List<Long> asking) {
    int room = Math.min(asking.size(), most - awaited);
    List<Long> waiting = asking.subList(0, room);
    if (room > 0) {
      awaited += room;
      CompletionStage<SyncResult> delivered = node.deliver(
          key, scope(delivery), StepCodec.unsigned(delivery.getNodes()), timeout(delivery));
      long wait = begun++;
      underWay.put(wait, delivered.toCompletableFuture());
      delivered.whenComplete((result, failure) ->
          inStream.accept(() -> over(wait, recipient, waiting, result, failure)));
    }
    if (room < asking.size()) {
      tell(recipient, asking.subList(room, asking.size()), limit());
    }
  }

  private void over(
      long wait,
      Recipient recipient,
      List<Long> waiting,
      SyncResult result,
      @Nullable Throwable failure) {
    awaited -= waiting.size();
    underWay.remove(wait);
    if (!ended) {
      tell(recipient, waiting, report(result, failure));
    }
  }

  private void tell(Recipient recipient, List<Long> numbers, Delivered delivered) {
    for (long number : numbers) {
      answers.add(
          delivered.toBuilder().setCrdt(recipient.crdt()).setNumber(number).build(),
          recipient.order());
    }
  }

  private static boolean isApplied(StepResult result) {
    return !(result instanceof StepResult.Refused refused) || refused.applied();
  }

  /** Returns the scope of a delivery that has been validated. */
  static SyncScope scope(Delivery delivery) {
    return SyncCodec.scope(delivery.getScope()).orElseThrow();
  }

  static Duration timeout(Delivery delivery) {
    return Duration.ofMillis(Integer.toUnsignedLong(delivery.getTimeoutMs()));
  }

  /** Returns the report of a wait that has ended with a result or a failure. */
  static Delivered report(SyncResult result, @Nullable Throwable failure) {
    return failure == null ? delivered(result) : refused(failure);
  }

  private static Delivered delivered(SyncResult result) {
    SyncResponse labels = SyncCodec.response(result);
    return Delivered.newBuilder()
        .addAllAcknowledged(labels.getAcknowledgedList())
        .addAllMissing(labels.getMissingList())
        .addAllUnreachable(labels.getUnreachableList())
        .build();
  }

  private Delivered limit() {
    return refused(new LimitException("delivery report limit reached: this session has " + most
        + " pending reports " + refusals.refusedBy(Limit.UNANSWERED)));
  }

  private static Delivered refused(Throwable failure) {
    return Delivered.newBuilder()
        .setRefusal(ResultCodec.refusal(Failures.refused(failure)).setApplied(true))
        .build();
  }
}
