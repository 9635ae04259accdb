package io.miso.node.session;

import static io.miso.node.session.SessionClient.add;
import static io.miso.node.session.SessionClient.group;
import static io.miso.node.session.SessionClient.read;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.miso.crdt.CrdtType;
import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.node.v1.SyncScope;
import io.miso.grpc.session.v1.Batch;
import io.miso.grpc.session.v1.Delivered;
import io.miso.grpc.session.v1.Delivery;
import io.miso.grpc.session.v1.Field;
import io.miso.grpc.session.v1.GroupResults;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Refusal.Reason;
import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.Result;
import io.miso.grpc.session.v1.Sync;
import io.miso.grpc.session.v1.UpdateField;
import io.miso.grpc.session.v1.Value;
import io.miso.grpc.session.v1.Welcome;
import io.miso.node.MisoNode;
import io.miso.node.NodeCalls;
import io.miso.node.RealNodes;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.Update;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Who has the change of an operation, between two nodes that by themselves would tell each other nothing for an hour. */
final class DeliveryTest {
  private static final int UNANSWERED = 4;
  private static final int TIMEOUT_MS = 20_000;
  private static final String SETTINGS = """
      replication.interval = 1 h
      replication.repair-interval = 1 h
      sessions.unanswered = %d
      """.formatted(UNANSWERED);

  private static MisoNode node;
  private static MisoNode other;

  @BeforeAll
  static void start() {
    node = RealNodes.start(SETTINGS);
    other = RealNodes.start(SETTINGS + RealNodes.seed(node));
  }

  @AfterAll
  static void stop() {
    other.close();
    node.close();
  }

  @Test
  void resultComesFirst_thenWhoHasTheChange(TestInfo test) throws Exception {
    CrdtKey counter = runOnBoth(test);
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.perform(0, 1, add(1), delivered(add(10), 0, TIMEOUT_MS));

      assertThat(client.results().getCountsList()).containsExactly(3L, 13L);
      Delivered told = client.next().getDelivered();

      assertThat(told.getNumber()).isEqualTo(2);
      assertAcknowledged(told);
      assertThat(NodeCalls.value(other, counter)).isEqualTo(13);
    }
  }

  @Test
  void eachOperationOfAGroup_isToldOf(TestInfo test) throws Exception {
    runOnBoth(test);
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.perform(
          0,
          1,
          delivered(add(1), 1, TIMEOUT_MS),
          delivered(add(1), 0, TIMEOUT_MS),
          add(1),
          delivered(add(1), 1, TIMEOUT_MS));
      client.results();

      List<Delivered> told =
          Stream.generate(() -> client.next().getDelivered()).limit(3).toList();

      assertThat(told).allSatisfy(DeliveryTest::assertAcknowledged);
      assertThat(told).extracting(Delivered::getNumber).containsExactlyInAnyOrder(1L, 2L, 4L);
    }
  }

  @Test
  void functionThatRunsNowhereElse_isDeliveredToNobody(TestInfo test) {
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.perform(0, 1, delivered(add(1), 3, TIMEOUT_MS));
      client.results();

      assertThat(client.next().getDelivered())
          .isEqualTo(Delivered.newBuilder().setNumber(1).build());
    }
  }

  @Test
  void operationThatIsSentAgain_isToldOfAnew(TestInfo test) throws Exception {
    runOnBoth(test);
    try (SessionClient client = new SessionClient(node)) {
      Welcome welcome = client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.perform(0, 1, delivered(add(1), 1, TIMEOUT_MS));
      client.results();

      try (SessionClient again = new SessionClient(node)) {
        again.greet(test.getDisplayName(), welcome.getToken());
        again.perform(0, 1, delivered(add(1), 1, TIMEOUT_MS));

        assertThat(again.results().getCountsList()).as("applied once").containsExactly(3L);
        assertAcknowledged(again.next().getDelivered());
      }
    }
  }

  @Test
  void clientThatSendsNoMore_isStillTold(TestInfo test) throws Exception {
    runOnBoth(test);
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.perform(0, 1, delivered(add(1), 0, TIMEOUT_MS));
      client.complete();

      client.results();
      assertAcknowledged(client.next().getDelivered());
      assertThat(client.ended().getCode()).isEqualTo(Status.Code.OK);
    }
  }

  @Test
  void deliveryThatCannotBe_isRefusedWithItsOperation_andNothingIsApplied(TestInfo test) {
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.bind(1, io.miso.grpc.session.v1.CrdtType.OR_MAP, "map");
      client.perform(
          0,
          1,
          delivered(add(1), 0, 0),
          delivered(add(1), 0, 600_001),
          delivered(read(), 0, TIMEOUT_MS),
          read());
      GroupResults results = client.results();
      assertRefused(results.getResults(0), "delivery.timeout_ms: must be from 1 to 600000, not 0");
      assertRefused(
          results.getResults(1), "delivery.timeout_ms: must be from 1 to 600000, not 600001");
      assertRefused(results.getResults(2), "delivery: a read cannot have a delivery report");
      assertThat(results.getResults(3).getCount()).isZero();

      Field field = Field.newBuilder()
          .setKey(Value.newBuilder().setText("k"))
          .setType(io.miso.grpc.session.v1.CrdtType.PNCOUNTER)
          .build();
      client.perform(group(1, 1)
          .addOperations(Operation.newBuilder()
              .setUpdateField(UpdateField.newBuilder()
                  .setField(field)
                  .setOperation(delivered(add(1), 0, TIMEOUT_MS))))
          .addOperations(read()));
      results = client.results();
      assertRefused(
          results.getResults(0),
          "delivery: set it on the map update, not on the operation of the field");
      assertThat(results.getResults(1).getMap().getEntriesList()).isEmpty();
    }
  }

  @Test
  void unknownScope_isRefused_andNothingIsApplied(TestInfo test) {
    Delivery.Builder delivery = Delivery.newBuilder().setTimeoutMs(TIMEOUT_MS).setScopeValue(9);
    Batch.Builder batch = Batch.newBuilder().setDelivery(delivery);
    batch
        .addOperationsBuilder()
        .setName("n")
        .setType(io.miso.grpc.session.v1.CrdtType.PNCOUNTER)
        .setOperation(add(5));
    Sync.Builder sync = Sync.newBuilder().setTimeoutMs(TIMEOUT_MS);
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.ask(Request.newBuilder().setNumber(1).setBatch(batch));
      assertThat(client.next().getResponse().getRefusal().getField()).isEqualTo("delivery.scope");
      client.ask(Request.newBuilder().setNumber(2).setSync(sync.setScopeValue(9)));
      assertThat(client.next().getResponse().getRefusal().getField()).isEqualTo("scope");
      client.ask(
          Request.newBuilder().setNumber(3).setSync(sync.setScope(SyncScope.SYNC_SCOPE_ALL)));
      assertThat(client.next().getResponse().getSync().getScope())
          .isEqualTo(SyncScope.SYNC_SCOPE_ALL);

      client.perform(0, 1, add(1).toBuilder().setDelivery(delivery).build(), read());

      GroupResults results = client.results();
      assertThat(results.getResults(0).getRefusal().getField()).isEqualTo("delivery.scope");
      assertThat(results.getResults(1).getCount()).isZero();
    }
  }

  @Test
  void responseToABatch_waitsForItsDelivery(TestInfo test) throws Exception {
    CrdtKey counter = runOnBoth(test);
    Batch.Builder batch = Batch.newBuilder();
    for (String name : List.of("first", "n")) {
      batch
          .addOperationsBuilder()
          .setName(name)
          .setType(io.miso.grpc.session.v1.CrdtType.PNCOUNTER)
          .setOperation(add(5));
    }
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.ask(
          Request.newBuilder().setNumber(1).setBatch(batch.setDelivery(Delivery.newBuilder())));
      assertThat(client.next().getResponse().getRefusal().getField())
          .isEqualTo("delivery.timeout_ms");

      batch.setDelivery(Delivery.newBuilder().setTimeoutMs(TIMEOUT_MS));
      client.ask(Request.newBuilder().setNumber(2).setBatch(batch));

      assertAcknowledged(client.next().getResponse().getBatch().getDelivered());
      assertThat(NodeCalls.value(other, counter)).isEqualTo(7);
    }
  }

  @Test
  void writeThroughAView_isDeliveredInTheViewedCrdt(TestInfo test) throws Exception {
    ObjectKey object = runOnBoth(test).object();
    CrdtKey scores = new CrdtKey(object, "scores", CrdtType.SORTED_SET);
    CrdtKey view = new CrdtKey(object, "scores", CrdtType.OR_MAP);
    io.miso.crdt.Value ada = io.miso.crdt.Value.of("ada");
    NodeOperations writer = node.operations();
    NodeCalls.result(writer.change(scores, new Update.SetScore(ada, 1)));
    NodeCalls.result(writer.deliver(scores, 0, Duration.ofMillis(TIMEOUT_MS)));
    assertThat(NodeCalls.result(other.operations().lookup(object, "scores"))).isPresent();

    NodeCalls.result(writer.change(view, new Update.MapRemove(ada)));
    SyncResult report = NodeCalls.result(writer.deliver(view, 0, Duration.ofMillis(TIMEOUT_MS)));

    assertThat(report.acknowledged()).hasSize(1);
    assertThat(NodeCalls.result(other.operations().lookup(object, "scores"))).isEmpty();
  }

  /** The counter that sessions have as reference 0; it is 2 on both. */
  private static CrdtKey runOnBoth(TestInfo test) throws Exception {
    CrdtKey counter =
        new CrdtKey(ObjectKey.defaultOf(test.getDisplayName()), "n", CrdtType.PNCOUNTER);
    NodeCalls.add(node, counter);
    NodeCalls.add(other, counter);
    NodeCalls.awaitAcknowledged(node, counter.object());
    NodeCalls.awaitAcknowledged(other, counter.object());
    return counter;
  }

  private static Operation delivered(Operation operation, int nodes, int timeoutMs) {
    return operation.toBuilder()
        .setDelivery(Delivery.newBuilder().setNodes(nodes).setTimeoutMs(timeoutMs))
        .build();
  }

  private static void assertAcknowledged(Delivered told) {
    assertThat(told.hasRefusal()).as("%s", told).isFalse();
    assertThat(told.getMissingList()).isEmpty();
    assertThat(told.getUnreachableList()).isEmpty();
    assertThat(told.getAcknowledgedList())
        .extracting(NodeLabel::getNodeId)
        .containsExactly(other.nodeId());
  }

  private static void assertRefused(Result result, String message) {
    assertThat(result.getRefusal().getReason()).isEqualTo(Reason.INVALID);
    assertThat(result.getRefusal().getMessage()).isEqualTo(message);
  }
}
