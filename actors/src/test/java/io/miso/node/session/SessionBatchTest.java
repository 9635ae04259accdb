package io.miso.node.session;

import static io.miso.node.session.SessionClient.add;
import static io.miso.node.session.SessionClient.read;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.miso.grpc.session.v1.Batch;
import io.miso.grpc.session.v1.BatchOperation;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.Delivery;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Push;
import io.miso.grpc.session.v1.Refusal;
import io.miso.grpc.session.v1.Refusal.Reason;
import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.Response;
import io.miso.grpc.session.v1.Result;
import io.miso.grpc.session.v1.Value;
import io.miso.grpc.session.v1.Welcome;
import io.miso.node.MisoNode;
import io.miso.node.TestNodes;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Batches as a client sees them, over real sockets. */
final class SessionBatchTest {
  private static MisoNode node;

  @BeforeAll
  static void start() {
    node = MisoNode.start(TestNodes.settings("""
        grpc.port = 0
        discovery.methods = [config]
        sessions.unanswered = 100
        limits.request-bytes = 1100 KiB
        """));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void allOperationsAreAnswered(TestInfo test) {
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      Response response =
          batch(client, 1, 0, counter("a", add(5)), counter("b", add(-2)), counter("a", read()));

      assertThat(response.getBatch().getResultsList())
          .extracting(Result::getCount)
          .containsExactly(5L, -2L, 5L);
    }
  }

  @Test
  void oneRefusal_isTold_andToTheOthersThatNothingWasApplied(TestInfo test) {
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      List<Result> refused = batch(
              client,
              1,
              0,
              counter("a", add(5)),
              counter("b", add(0)),
              counter("c", add(1).toBuilder().setDelivery(Delivery.newBuilder()).build()))
          .getBatch()
          .getResultsList();

      assertThat(refused)
          .extracting(result -> result.getRefusal().getReason())
          .containsExactly(Reason.BATCH, Reason.INVALID, Reason.BATCH);
      assertThat(refused.get(0).getRefusal().getMessage()).contains("operation 1, on 'b'");
      assertThat(
              batch(client, 2, 1, counter("a", read())).getBatch().getResults(0).getCount())
          .isZero();
    }
  }

  @Test
  void nameThatIsNone_isNamedByItsPlace_andAnEmptyBatchIsNone(TestInfo test) {
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);

      Refusal noName =
          batch(client, 1, 0, counter("a", add(1)), counter("", add(1))).getRefusal();
      assertThat(noName.getReason()).isEqualTo(Reason.INVALID);
      assertThat(noName.getField()).isEqualTo("operations[1].name");
      assertThat(batch(client, 2, 1).getRefusal().getField()).isEqualTo("operations");
    }
  }

  @Test
  void batchThatIsSentAgain_isNotAppliedAgain_andOneThatReadsIsReadAgain(TestInfo test) {
    try (SessionClient client = new SessionClient(node)) {
      Welcome welcome = client.greet(test.getDisplayName(), ByteString.EMPTY);
      batch(client, 1, 0, counter("a", add(5)));
      batch(client, 2, 0, counter("a", read()));
      batch(client, 3, 0, counter("a", add(5)));

      try (SessionClient again = new SessionClient(node)) {
        again.greet(test.getDisplayName(), welcome.getToken());
        assertThat(count(batch(again, 1, 0, counter("a", add(5))))).isEqualTo(5);
        assertThat(count(batch(again, 2, 0, counter("a", read())))).isEqualTo(10);
        assertThat(count(batch(again, 4, 0, counter("a", read())))).isEqualTo(10);
      }
    }
  }

  @Test
  void refusedBatchThatIsSentAgain_isStillRefused(TestInfo test) {
    String longName = "n".repeat(200);
    BatchOperation[] refused = {counter(longName, add(5)), counter("b", add(0))};
    try (SessionClient client = new SessionClient(node)) {
      Welcome welcome = client.greet(test.getDisplayName(), ByteString.EMPTY);
      Response first = batch(client, 1, 0, refused);

      try (SessionClient again = new SessionClient(node)) {
        again.greet(test.getDisplayName(), welcome.getToken());
        assertThat(batch(again, 1, 0, refused)).isEqualTo(first);
      }
    }
  }

  @Test
  void whatWasReadBesideChanges_isNotKept_theChangesAre(TestInfo test) {
    try (SessionClient client = new SessionClient(node)) {
      Welcome welcome = client.greet(test.getDisplayName(), ByteString.EMPTY);
      batch(client, 1, 0, counter("a", add(5)), counter("a", read()));

      try (SessionClient again = new SessionClient(node)) {
        again.greet(test.getDisplayName(), welcome.getToken());
        List<Result> results = batch(again, 1, 0, counter("a", add(5)), counter("a", read()))
            .getBatch()
            .getResultsList();
        assertThat(results.get(0).getCount()).isEqualTo(5);
        assertThat(results.get(1).getRefusal().getReason()).isEqualTo(Reason.UNAVAILABLE);
      }
    }
  }

  @Test
  void ofReadsNothingIsKept_howeverManyAreUnconfirmed(TestInfo test) {
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      BatchOperation[] forty = new BatchOperation[40];
      java.util.Arrays.fill(forty, counter("a", read()));
      for (int i = 1; i <= 10; i++) {
        assertThat(batch(client, i, 0, forty).getBatch().getResultsCount()).isEqualTo(40);
      }
    }
  }

  @Test
  void clientThatConfirmsNothing_isEnded_onceTheNodeKeepsEnough(TestInfo test) throws Exception {
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      BatchOperation[] forty = new BatchOperation[40];
      java.util.Arrays.fill(forty, counter("a", add(1)));
      for (int i = 1; i <= 5; i++) {
        assertThat(batch(client, i, 0, forty).getBatch().getResultsCount()).isEqualTo(40);
      }
      client.ask(Request.newBuilder()
          .setNumber(6)
          .setBatch(Batch.newBuilder().addAllOperations(List.of(forty))));

      assertThat(client.ended().getDescription()).contains("200 operations and requests");
    }
  }

  @Test
  void whatDoesNotFitTheAnswer_givesWay_andTheRestIsTold(TestInfo test) {
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      for (int i = 1; i <= 4; i++) {
        assertThat(batch(client, i, i - 1, register("r" + i, assign("x".repeat(300_000 + i))))
                .hasBatch())
            .isTrue();
      }
      List<Result> results = batch(
              client,
              5,
              4,
              register("r1", read()),
              register("r2", read()),
              register("r3", read()),
              register("r4", read()),
              counter("a", add(1)))
          .getBatch()
          .getResultsList();

      assertThat(results.subList(0, 3)).allMatch(Result::hasValues);
      assertThat(results.get(3).getRefusal().getReason()).isEqualTo(Reason.TOO_LARGE);
      assertThat(results.get(4).getCount()).isEqualTo(1);
    }
  }

  @Test
  void readThatExceedsALimit_doesNotClaimThatItsBatchWasRefused(TestInfo test) {
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      Operation push = Operation.newBuilder()
          .setPush(Push.newBuilder().setElement(Value.newBuilder().setText("x".repeat(300_000))))
          .build();
      for (int i = 1; i <= 4; i++) {
        batch(client, i, i - 1, on("list", CrdtType.LIST, push));
      }

      Response response = batch(client, 5, 4, counter("a", add(1)), register("list", read()));

      assertThat(count(response)).isEqualTo(1);
      assertThat(response.getBatch().getResults(1).getRefusal().getReason())
          .isEqualTo(Reason.TOO_LARGE);
    }
  }

  private static Response batch(
      SessionClient client, long number, long confirmed, BatchOperation... operations) {
    client.ask(Request.newBuilder()
        .setNumber(number)
        .setConfirmed(confirmed)
        .setBatch(Batch.newBuilder().addAllOperations(List.of(operations))));
    return client.next().getResponse();
  }

  private static long count(Response response) {
    return response.getBatch().getResults(0).getCount();
  }

  private static BatchOperation counter(String name, Operation operation) {
    return on(name, CrdtType.PNCOUNTER, operation);
  }

  private static BatchOperation register(String name, Operation operation) {
    return on(name, CrdtType.LWW_REGISTER, operation);
  }

  private static BatchOperation on(String name, CrdtType type, Operation operation) {
    return BatchOperation.newBuilder()
        .setName(name)
        .setType(type)
        .setOperation(operation)
        .build();
  }

  private static Operation assign(String text) {
    return Operation.newBuilder().setAssign(Value.newBuilder().setText(text)).build();
  }
}
