package io.miso.sdk.remote.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.session.v1.Delivered;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Result;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.remote.session.Call.OperationCall;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** A call is to its caller what a stage would be that depends on the result. */
final class OperationCallTest {
  private static final CrdtRef COUNTER = new CrdtRef("cart", "sum", CrdtKind.PNCOUNTER);

  private final OpResult.Stage<Delivered> report = new OpResult.Stage<>(() -> null);

  @Test
  void answer_isWhatTheCallerMakesOfTheResult() {
    OperationCall<String> call = call(result -> "has " + result.count());

    call.count(7);

    assertThat(call).isCompletedWithValue("has 7");
  }

  @Test
  void callerThatFailsOnTheResult_isToldSo_andStillHearsOfTheDelivery() {
    RuntimeException unfit = new IllegalStateException("no count");
    OperationCall<String> call = call(result -> {
      throw unfit;
    });

    call.result(Result.newBuilder().setCount(7).build());
    call.delivered(Delivered.getDefaultInstance());

    assertThat(failureOf(call)).isInstanceOf(CompletionException.class).hasCause(unfit);
    assertThat(report).isCompletedWithValue(Delivered.getDefaultInstance());
  }

  @Test
  void failure_comesInACompletionException() {
    MisoException away = new MisoException.Unavailable("away", null);
    OperationCall<String> call = call(OpResult::toString);

    call.failed(away);

    assertThat(failureOf(call)).isInstanceOf(CompletionException.class).hasCause(away);
    assertThat(failureOf(report)).isSameAs(away);
  }

  private OperationCall<String> call(Function<OpResult, String> answer) {
    Operation addition = Operation.newBuilder().setAdd(1).build();
    return new OperationCall<>(() -> null, CoreFixture.CODEC, COUNTER, addition, report, answer);
  }

  private static Throwable failureOf(OpResult.Stage<?> stage) {
    return stage.handle((answer, failure) -> failure).getNow(null);
  }
}
