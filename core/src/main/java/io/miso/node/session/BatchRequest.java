package io.miso.node.session;

import io.miso.crdt.CrdtType;
import io.miso.grpc.session.v1.Batch;
import io.miso.grpc.session.v1.BatchOperation;
import io.miso.grpc.session.v1.BatchResults;
import io.miso.grpc.session.v1.Delivered;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Refusal;
import io.miso.grpc.session.v1.Response;
import io.miso.grpc.session.v1.Result;
import io.miso.node.codec.SyncCodec;
import io.miso.node.engine.types.ComputedList;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.PopLimit;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.session.Session.Reply;
import io.miso.node.session.frame.FrameRoom;
import io.miso.node.session.frame.ResultCodec;
import io.miso.node.session.frame.SessionFault.FieldFault;
import io.miso.node.session.frame.StepCodec;
import io.miso.node.session.frame.StepCodec.KeyCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes a client's batch and encodes its results. */
final class BatchRequest {
  private static final Result READ_AGAIN = Result.newBuilder()
      .setRefusal(
          Refusal.newBuilder()
              .setReason(Refusal.Reason.UNAVAILABLE)
              .setMessage(
                  "the batch was applied, but this read result was lost when the connection broke; repeat only the read"))
      .build();

  private final Batch batch;
  private final ObjectKey object;
  private final List<BatchStep> steps = new ArrayList<>();

  /**
   * Decodes a batch. An invalid operation becomes a step that is rejected.
   *
   * @param most the maximum number of operations
   * @param frameBytes the maximum size of the response
   * @throws FieldFault if a CRDT key or the delivery request is invalid, or if the batch has no operations or too many
   */
  BatchRequest(Batch batch, KeyCodec keys, int most, int frameBytes) {
    this.batch = batch;
    this.object = keys.object(batch.getObjectId());
    int count = batch.getOperationsCount();
    if (count == 0 || count > most) {
      throw new FieldFault(
          "operations", "a batch must have 1 to " + most + " operations, not " + count);
    }
    long timeoutMs = Deliveries.timeout(batch.getDelivery()).toMillis();
    if (batch.hasDelivery() && (timeoutMs < 1 || timeoutMs > StepCodec.LONGEST_WAIT_MS)) {
      throw new FieldFault(
          "delivery.timeout_ms",
          "must be from 1 to " + StepCodec.LONGEST_WAIT_MS + ", not " + timeoutMs);
    }
    if (SyncCodec.scope(batch.getDelivery().getScope()).isEmpty()) {
      throw new FieldFault("delivery.scope", SyncCodec.UNKNOWN_SCOPE);
    }
    List<Step> decoded = new ArrayList<>(count);
    for (BatchOperation operation : batch.getOperationsList()) {
      decoded.add(StepCodec.stepOfBatch(operation.getOperation()));
    }
    PopLimit popLimit = PopLimit.ofBatch(frameBytes, decoded);
    for (int i = 0; i < count; i++) {
      steps.add(
          new BatchStep(key(batch.getOperations(i), i, keys), popLimit.applyTo(decoded.get(i))));
    }
  }

  /** Returns true if the batch only reads or is a preview, and so is safe to repeat. */
  static boolean isRead(Batch batch) {
    boolean onlyReads = true;
    for (BatchOperation each : batch.getOperationsList()) {
      Operation operation = each.getOperation();
      if (operation.getCondition().hasPreview()) {
        return true;
      }
      onlyReads &= operation.hasRead() || operation.hasReadEnd() || operation.hasReadVersion();
    }
    return onlyReads;
  }

  ObjectKey object() {
    return object;
  }

  List<BatchStep> steps() {
    return List.copyOf(steps);
  }

  /** Returns the CRDTs that a delivery report covers: those that the batch writes, or all if it only reads. */
  List<CrdtKey> deliveredKeys() {
    boolean isRead = steps.stream().allMatch(step -> step.step().isRead());
    return steps.stream()
        .filter(step -> isRead || !step.step().isRead())
        .map(BatchStep::key)
        .distinct()
        .toList();
  }

  /**
   * Returns a reply with one result per operation. If the results do not fit into one frame, the
   * largest are replaced by errors. Popped elements take precedence over reads and the report.
   *
   * @param delivered null if the batch has no delivery report
   */
  Reply reply(long number, BatchOutcome outcome, @Nullable Delivered delivered, FrameRoom room) {
    Delivered report = delivered == null ? null : room.fitting(delivered, claimedBytes(outcome));
    int besides = report == null ? 0 : report.getSerializedSize();
    return new Reply(
        number,
        () -> response(number, fitting(outcome, besides, room), report),
        () -> response(number, results(outcome, true, room), report));
  }

  private long claimedBytes(BatchOutcome outcome) {
    return outcome instanceof BatchOutcome.Applied applied
        ? PopLimit.claimedBytes(i -> steps.get(i).step(), applied.results())
        : 0;
  }

  private List<Result> fitting(BatchOutcome outcome, int besides, FrameRoom room) {
    List<Result> results = room.fitting(
        results(outcome, false, room), besides, i -> steps.get(i).step().isPop());
    return outcome instanceof BatchOutcome.Applied ? markApplied(results) : results;
  }

  /** A write, such as a renewal, was applied even if its result does not fit into the frame. */
  private List<Result> markApplied(List<Result> results) {
    for (int i = 0; i < results.size(); i++) {
      Refusal refusal = results.get(i).getRefusal();
      if (refusal.getReason() == Refusal.Reason.TOO_LARGE && steps.get(i).step().mayChange()) {
        results.set(
            i,
            Result.newBuilder().setRefusal(refusal.toBuilder().setApplied(true)).build());
      }
    }
    return results;
  }

  private static Response response(
      long number, List<Result> results, @Nullable Delivered delivered) {
    BatchResults.Builder all = BatchResults.newBuilder().addAllResults(results);
    if (delivered != null) {
      all.setDelivered(delivered);
    }
    return Response.newBuilder().setNumber(number).setBatch(all).build();
  }

  /**
   * Returns a view that encodes the results.
   *
   * @param small true to omit the values read, which are large and may be outdated when resent
   */
  private List<Result> results(BatchOutcome outcome, boolean small, FrameRoom room) {
    return outcome instanceof BatchOutcome.Applied applied
        ? applied(applied, small, room)
        : refused((BatchOutcome.Refused) outcome);
  }

  private CrdtKey key(BatchOperation operation, int index, KeyCodec keys) {
    String field = "operations[" + index + "].";
    CrdtType type = StepCodec.type(operation.getType())
        .orElseThrow(() -> new FieldFault(field + "type", "unknown CRDT type"));
    return new CrdtKey(object, keys.checked(field + "name", operation.getName()), type);
  }

  private List<Result> applied(BatchOutcome.Applied applied, boolean small, FrameRoom room) {
    return new ComputedList<>(steps.size(), i -> {
      StepResult result = applied.results().get(i);
      return small && StepResult.isOfRead(result)
          ? READ_AGAIN
          : asApplied(room.encode(
              result, steps.get(i).key().type(), batch.getOperations(i).getOperation()));
    });
  }

  /** A read can exceed a limit after its batch was applied. To a client, {@code LIMIT} would mean that the batch was refused. */
  private static Result asApplied(Result result) {
    return result.getRefusal().getReason() == Refusal.Reason.LIMIT
        ? Result.newBuilder()
            .setRefusal(result.getRefusal().toBuilder().setReason(Refusal.Reason.TOO_LARGE))
            .build()
        : result;
  }

  private List<Result> refused(BatchOutcome.Refused refused) {
    BatchOperation first = batch.getOperations(refused.index());
    Result other = Result.newBuilder()
        .setRefusal(Refusal.newBuilder()
            .setReason(Refusal.Reason.BATCH)
            .setMessage(
                "the batch was not applied because its operation " + refused.index() + ", on '"
                    + first.getName() + "', was rejected: " + refused.refused().message()))
        .build();
    List<Result> results = new ArrayList<>(Collections.nCopies(steps.size(), other));
    results.set(refused.index(), ResultCodec.refused(refused.refused(), false));
    return results;
  }
}
