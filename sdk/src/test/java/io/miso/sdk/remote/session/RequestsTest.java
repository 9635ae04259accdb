package io.miso.sdk.remote.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.session.v1.Batch;
import io.miso.grpc.session.v1.BatchOperation;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.DeleteObject;
import io.miso.grpc.session.v1.Limits;
import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.Response;
import io.miso.grpc.session.v1.Sync;
import io.miso.sdk.remote.session.Call.RequestCall;
import java.time.Duration;
import java.util.Collections;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** What requests confirm, and how much they have the node keep. */
final class RequestsTest {
  private static final Limits LIMITS =
      Limits.newBuilder().setUnanswered(10).setFrameBytes(1 << 20).build();
  private static final Request SYNC =
      Request.newBuilder().setSync(Sync.getDefaultInstance()).build();
  private static final Request DELETION =
      Request.newBuilder().setDeleteObject(DeleteObject.getDefaultInstance()).build();

  private final Requests requests = new Requests(new Endings("a node"), () -> Long.MAX_VALUE);

  @Test
  void readThatTakesLong_holdsNoConfirmationUp() {
    send(SYNC, false);
    for (long number = 2; number <= 1_000; number++) {
      assertThat(send(DELETION, true).getConfirmed()).isEqualTo(number - 1);
      answer(number);
    }
  }

  @Test
  void changeThatTakesLong_isWaitedFor_beforeTheNodeKeepsTooMuchBehindIt() {
    send(DELETION, true);
    for (long number = 2; number <= 4; number++) {
      assertThat(send(batch(3), true).getConfirmed()).isZero();
      answer(number);
    }
    requests.add(call(batch(3), true));
    assertThat(requests.nextFrame(free(), LIMITS)).isNull();

    answer(1);

    assertThat(next().getConfirmed()).isEqualTo(4);
  }

  @Test
  void batch_takesAsMuchOfTheWindow_asItHasOperations() {
    send(batch(7), true);
    assertThat(free()).isEqualTo(3);

    answer(1);

    assertThat(free()).isEqualTo(10);
  }

  private Request send(Request request, boolean changes) {
    requests.add(call(request, changes));
    return next();
  }

  private void answer(long number) {
    requests.response(Response.newBuilder().setNumber(number).build());
  }

  private Request next() {
    return Objects.requireNonNull(requests.nextFrame(free(), LIMITS)).getRequest();
  }

  /** What is left of the window. */
  private int free() {
    return LIMITS.getUnanswered() - requests.underWay();
  }

  private static RequestCall<Response> call(Request request, boolean changes) {
    return new RequestCall<>(() -> null, request, changes, Duration.ofNanos(1), answer -> answer);
  }

  private static Request batch(int operations) {
    BatchOperation operation =
        BatchOperation.newBuilder().setType(CrdtType.GCOUNTER).build();
    return Request.newBuilder()
        .setBatch(Batch.newBuilder().addAllOperations(Collections.nCopies(operations, operation)))
        .build();
  }
}
