package io.miso.sdk.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.grpc.Status;
import io.miso.sdk.Batch;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.remote.session.StrictNode;
import io.miso.sdk.remote.session.StrictServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Batches over real connections that break. */
@Timeout(60)
final class RemoteBatchTest {

  private StrictServer server;
  private Miso miso;
  private StatefulObject object;

  @BeforeEach
  void connect() throws IOException {
    server = StrictServer.open();
    miso = server.client().connect();
    object = miso.statefulObject();
  }

  @AfterEach
  void close() throws Exception {
    miso.close();
    server.close();
  }

  @Test
  void batch_isOneRequest_andAnswersEachOperation() {
    Batch batch = object.batch();
    CompletionStage<Long> sum = batch.getPNCounter("sum").addAsync(5);
    CompletionStage<Void> added = batch.getORSet("names").addAsync("ann");
    CompletionStage<Set<String>> names = batch.getORSet("names").getValueAsync();
    batch.apply();

    assertThat(sum.toCompletableFuture()).isCompletedWithValue(5L);
    assertThat(added.toCompletableFuture()).isCompleted();
    assertThat(names.toCompletableFuture()).isCompletedWithValue(Set.of("ann"));
  }

  @Test
  void refusedOperation_isNamed_andEndsAll() {
    Batch batch = object.batch();
    CompletionStage<Long> sum = batch.getPNCounter("sum").addAsync(5);
    CompletionStage<Long> refused = batch.getGCounter("views").addAsync(1);

    assertThatExceptionOfType(MisoException.WrongType.class)
        .isThrownBy(batch::apply)
        .withMessage("GCounter 'views': no counter; the batch was not applied");
    assertThat(sum.toCompletableFuture()).isCompletedExceptionally();
    assertThat(refused.toCompletableFuture()).isCompletedExceptionally();
    assertThat(object.getPNCounter("sum").getValue()).isZero();
  }

  @Test
  void batchWhoseStreamBreaks_isAppliedOnce() throws Exception {
    server.silence();
    Batch batch = object.batch();
    CompletionStage<Long> sum = batch.getPNCounter("sum").addAsync(5);
    CompletableFuture<Void> applying = batch.applyAsync().toCompletableFuture();
    server.awaitFrames(2);
    server.breakStreams(Status.UNAVAILABLE);
    server.speak();

    applying.join();
    assertThat(sum.toCompletableFuture()).isCompletedWithValue(5L);
    assertThat(object.getPNCounter("sum").getValue()).isEqualTo(5);
  }

  @Test
  void batchThatWasSent_toANodeThatForgotTheSession_isUnconfirmed() throws Exception {
    server.silence();
    Batch batch = object.batch();
    CompletionStage<Long> sum = batch.getPNCounter("sum").addAsync(5);
    CompletableFuture<Void> applying = batch.applyAsync().toCompletableFuture();
    server.awaitFrames(2);
    server.change(StrictNode::restart);
    server.breakStreams(Status.UNAVAILABLE);
    server.speak();

    assertThat(applying)
        .failsWithin(Duration.ofSeconds(20))
        .withThrowableThat()
        .withCauseInstanceOf(MisoException.Unconfirmed.class);
    assertThat(sum.toCompletableFuture()).isCompletedExceptionally();
  }
}
