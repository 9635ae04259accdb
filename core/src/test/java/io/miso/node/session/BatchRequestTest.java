package io.miso.node.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Value;
import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.session.v1.Batch;
import io.miso.grpc.session.v1.BatchOperation;
import io.miso.grpc.session.v1.BatchResults;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.Delivered;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Pop;
import io.miso.grpc.session.v1.Refusal;
import io.miso.grpc.session.v1.Response;
import io.miso.grpc.session.v1.Result;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.PopLimit;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import io.miso.node.session.frame.FrameRoom;
import io.miso.node.session.frame.StepCodec.KeyCodec;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.Names;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The responses to batches of pops that fill a frame. */
final class BatchRequestTest {
  private static final int FRAME_BYTES = 10_000;
  private static final BatchOperation POP = BatchOperation.newBuilder()
      .setName("jobs")
      .setType(CrdtType.LIST)
      .setOperation(Operation.newBuilder().setPop(Pop.getDefaultInstance()))
      .build();

  private static BatchResults respond(int pops, BatchOutcome outcome, @Nullable Delivered report) {
    LimitCounts counts = new LimitCounts();
    Batch batch =
        Batch.newBuilder().addAllOperations(Collections.nCopies(pops, POP)).build();
    FrameRoom room = new FrameRoom(FRAME_BYTES, counts);
    Response response = new BatchRequest(
            batch, new KeyCodec("f", new Names(100, counts)), pops, FRAME_BYTES)
        .reply(1, outcome, report, room)
        .told()
        .get();
    assertThat(room.fitting(response)).isSameAs(response);
    assertThat(response.getSerializedSize()).isLessThan(FRAME_BYTES);
    return response.getBatch();
  }

  /** Returns the result of a pop that takes this many bytes, of which three are framing. */
  private static StepResult popped(long bytes) {
    return new StepResult.Element(Value.of("x".repeat((int) bytes - 3)));
  }

  private static long roomFor(int pops) {
    Step pop = new Step.Change(new Update.Pop(false));
    return PopLimit.ofBatch(FRAME_BYTES, Collections.nCopies(pops, pop)).totalBytes();
  }

  @Test
  void manyPopsThatFillTheirLimit_fitWithTheLargestFraming() {
    int pops = 50;
    long each = roomFor(pops) / pops;
    assertThat(each).isGreaterThan(140);
    OperationResult.Item item =
        new OperationResult.Item(Value.of("x".repeat((int) each - 3)), 0.1, "", Integer.MAX_VALUE);
    StepResult member = new StepResult.Member(item, Integer.MAX_VALUE);
    assertThat(PopLimit.bytes(member)).isEqualTo(each);

    assertThat(respond(pops, new BatchOutcome.Applied(Collections.nCopies(pops, member)), null)
            .getResultsList())
        .allMatch(Result::hasItems);
  }

  @Test
  void preview_isARead_althoughItHasWrites() {
    Batch.Builder batch = Batch.newBuilder().addOperations(POP);
    assertThat(BatchRequest.isRead(batch.build())).isFalse();

    batch.addOperationsBuilder().getOperationBuilder().getConditionBuilder().setPreview(true);

    assertThat(BatchRequest.isRead(batch.build())).isTrue();
  }

  @Test
  void deliveryReport_failsInsteadOfTheLargestPossiblePop() {
    StepResult largest = popped(roomFor(1));
    Delivered report = Delivered.newBuilder()
        .addAcknowledged(NodeLabel.newBuilder().setName("n".repeat(1_000)))
        .build();

    BatchResults response = respond(1, new BatchOutcome.Applied(List.of(largest)), report);

    assertThat(response.getResults(0).hasValues()).isTrue();
    assertThat(response.getDelivered().getRefusal().getReason())
        .isEqualTo(Refusal.Reason.TOO_LARGE);
  }

  @Test
  void resultOfAnySize_leavesTheResponseWithinItsFrame() {
    for (int bytes = 8_700; bytes < 9_100; bytes++) {
      BatchOutcome outcome = new BatchOutcome.Applied(List.of(popped(1_000), popped(bytes)));

      assertThat(respond(2, outcome, null).getResults(0).hasValues()).isTrue();
    }
  }

  @Test
  void primaryThatIgnoresTheLimit_losesOnlyTheLargestElement() {
    BatchOutcome outcome = new BatchOutcome.Applied(List.of(popped(7_000), popped(6_000)));

    BatchResults response = respond(2, outcome, null);

    assertThat(response.getResults(0).getRefusal().getApplied()).isTrue();
    assertThat(response.getResults(1).hasValues()).isTrue();
  }

  @Test
  void refusedBatch_whoseErrorsExceedTheFrame_isNotReportedAsApplied() {
    Outcome.Refused why = new Outcome.Refused(Outcome.Reason.LIMIT, "", "x".repeat(200));

    assertThat(respond(50, new BatchOutcome.Refused(0, why), null).getResultsList())
        .map(Result::getRefusal)
        .anyMatch(refusal -> refusal.getReason() == Refusal.Reason.TOO_LARGE)
        .noneMatch(Refusal::getApplied);
  }
}
