package io.miso.node.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.grpc.session.v1.Delivered;
import io.miso.grpc.session.v1.Delivery;
import io.miso.grpc.session.v1.Group;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Refusal;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import io.miso.node.session.frame.FrameRoom;
import io.miso.node.session.frame.Tellings;
import io.miso.node.settings.LimitCounts;
import io.miso.node.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Who has the changes of a session, while nobody answers. */
final class DeliveriesClusterSimTest {
  private static final CrdtKey COUNTER =
      new CrdtKey(ObjectKey.defaultOf("f"), "n", CrdtType.PNCOUNTER);
  private static final int MOST = 3;

  private final Queue<Runnable> turns = new ConcurrentLinkedQueue<>();
  private final LimitCounts refusals = new LimitCounts();
  private final Answers answers =
      new Answers(new FrameRoom(1 << 20, refusals), new Tellings(Runnable::run));

  @Test
  void operationBeyondTheLimit_isSaidToBeApplied_andWaitedForByNobody_untilThereIsRoom() {
    try (SimulatedCluster cluster = SimulatedCluster.of(2)) {
      cluster.nodes().forEach(node -> cluster.await(node.operations().read(COUNTER)));
      cluster.advance(Duration.ofSeconds(2));
      cluster.network().isolate(cluster.node(1));
      cluster.await(cluster.node(0).operations().update(COUNTER, new Update.CounterAdd(1)));
      Deliveries deliveries =
          new Deliveries(cluster.node(0).operations(), answers, MOST, turns::add, refusals);

      begin(deliveries, 1, MOST - 1);
      begin(deliveries, MOST, 2);

      assertThat(told()).singleElement().satisfies(beyond -> {
        assertThat(beyond.getNumber()).isEqualTo(MOST + 1);
        assertThat(beyond.getRefusal().getReason()).isEqualTo(Refusal.Reason.LIMIT);
        assertThat(beyond.getRefusal().getApplied()).isTrue();
        assertThat(beyond.getRefusal().getMessage())
            .isEqualTo("delivery report limit reached: this session has 3 pending reports"
                + " (setting miso.sessions.max-in-flight)");
      });
      List<String> counted = new ArrayList<>();
      refusals.forEach((limit, count) -> counted.add(limit.setting() + " " + count));
      assertThat(counted).containsExactly("miso.sessions.unanswered 1");

      cluster.network().heal();
      cluster.awaitTrue("the deliveries are over", () -> turns.size() == 2);
      assertThat(told())
          .allMatch(delivered -> delivered.getAcknowledgedCount() == 1)
          .extracting(Delivered::getNumber)
          .containsExactly(1L, 2L, 3L);
      begin(deliveries, MOST + 2, MOST);
      assertThat(told()).noneMatch(Delivered::hasRefusal);
    }
  }

  /** So many additions of one group, applied, each of which asks who has it. */
  private static void begin(Deliveries deliveries, long first, int operations) {
    Operation operation = Operation.newBuilder()
        .setAdd(1)
        .setDelivery(Delivery.newBuilder().setTimeoutMs(60_000))
        .build();
    deliveries.begin(
        COUNTER,
        Group.newBuilder()
            .setFirst(first)
            .addAllOperations(Collections.nCopies(operations, operation))
            .build(),
        LongStream.range(0, operations)
            .<StepResult>mapToObj(StepResult.Count::new)
            .toList(),
        COUNTER);
  }

  private List<Delivered> told() {
    for (Runnable turn = turns.poll(); turn != null; turn = turns.poll()) {
      turn.run();
    }
    List<Delivered> told = new ArrayList<>();
    for (ServerFrame frame = answers.next(); frame != null; frame = answers.next()) {
      told.add(frame.getDelivered());
    }
    return told;
  }
}
