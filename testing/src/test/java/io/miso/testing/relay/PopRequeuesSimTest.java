package io.miso.testing.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.Crdt;
import io.miso.node.primary.Primaries;
import io.miso.node.primary.Route;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Popped elements return to their list unless a client has received them. */
final class PopRequeuesSimTest {
  private static final Duration MOMENT = Duration.ofMillis(300);
  private static final Duration PATIENCE = Duration.ofSeconds(25);

  private final FailoverCluster nodes = new FailoverCluster(
      1, index -> Map.of("miso.failover.requeue", List.of(FailoverCluster.FUNCTION)));
  private final int primary = nodes.awaitCopies(2);
  private final int standby = nodes.standby();
  private final int third = FailoverCluster.NODES - primary - standby;

  @AfterEach
  void close() {
    nodes.close();
  }

  /** The login makes the positions in a tunnel differ from those in the socket. */
  private SimulatedSocket worker(int node) {
    SimulatedSocket worker = nodes.connect(node);
    List.of("HELLO 3", "SADD set member", "SPOP set", "RPUSH jobs a b c").forEach(worker::send);
    nodes.pass(MOMENT);
    assertThat(worker.takeReplies()).endsWith("member", ":3");
    return worker;
  }

  /** The standby gets the pop, and the primary does not learn that. */
  private void popWithoutReply(SimulatedSocket worker, String pop) {
    nodes
        .cluster
        .network()
        .delay(nodes.cluster.node(standby), nodes.cluster.node(primary), Duration.ofMinutes(1));
    worker.send(pop);
    nodes.pass(MOMENT);
    assertThat(worker.takeReplies()).isEmpty();
  }

  /** Returns before the worker's node has sent the receipt. */
  private void pop(SimulatedSocket worker) {
    List<String> replies = new ArrayList<>();
    worker.send("RPOP jobs");
    nodes.await("the reply", () -> replies.addAll(worker.takeReplies()));
    assertThat(replies).singleElement().isIn("a", "b", "c");
  }

  private String jobsAfterTheWait() {
    nodes.pass(PATIENCE);
    return nodes.call(nodes.primary(), "LRANGE jobs 0 -1");
  }

  @ParameterizedTest
  @CsvSource({
    "BRPOP none jobs 0, 1",
    "LPOP jobs, 1",
    "RPOP jobs 5, 3",
    "BLMPOP 0 2 none jobs LEFT COUNT 2, 2"
  })
  void popOfADeadNode_returnsToItsEnd(String pop, int count) {
    popWithoutReply(worker(primary), pop);

    nodes.kill(primary);

    assertThat(jobsAfterTheWait()).isEqualTo("a b c");
    assertThat(nodes.call(third, "INFO miso")).contains("miso_requeued_elements:" + count);
  }

  @Test
  void element_survivesALongOutageAndFurtherFailovers_andReturnsOnce() {
    popWithoutReply(worker(third), "BRPOP jobs 0");
    List.of(primary, standby).forEach(nodes::kill);
    nodes.cluster.network().restore();
    nodes.pass(Duration.ofMinutes(2));
    List.of(primary, standby).forEach(nodes::start);
    int next = nodes.awaitCopies(2);
    assertThat(nodes.call(next, "LLEN jobs")).isEqualTo(":2");

    nodes.kill(next);
    assertThat(jobsAfterTheWait()).isEqualTo("a b c");

    nodes.start(next);
    nodes.kill(nodes.awaitCopies(2));
    assertThat(jobsAfterTheWait()).isEqualTo("a b c");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void recoveredReply_isRequeuedOnlyIfItsClientHasLeft(boolean hasLeft) {
    SimulatedSocket worker = worker(third);
    popWithoutReply(worker, "RPOP jobs");
    if (hasLeft) {
      worker.hangUp();
    }

    nodes.kill(primary);

    assertThat(jobsAfterTheWait()).isEqualTo(hasLeft ? "a b c" : "a b");
    assertThat(worker.takeReplies()).isEqualTo(hasLeft ? List.of() : List.of("c"));
  }

  @Test
  void requeuedElement_isNotAlsoRecovered() {
    SimulatedSocket worker = worker(primary);
    popWithoutReply(worker, "RPOP jobs");
    nodes.cluster.pause(primary);
    assertThat(jobsAfterTheWait()).isEqualTo("a b c");

    nodes.cluster.network().restore();
    nodes.cluster.network().breakStreams(nodes.cluster.node(standby), nodes.cluster.node(primary));
    nodes.cluster.resume(primary);

    nodes.await("the end of the connection", worker::isClosed);
    assertThat(worker.takeReplies()).isEmpty();
  }

  @Test
  void elementOfAClientThatHasLeft_waitsForMemory_andWakesAnotherWorker() {
    SimulatedSocket gone = nodes.connect(primary);
    List.of("SELECT 3", "RPUSH jobs a").forEach(gone::send);
    nodes.pass(MOMENT);
    gone.send("BRPOP jobs 0");
    gone.hangUp();
    nodes.pass(MOMENT);
    SimulatedSocket other = nodes.connect(third);
    List.of("SELECT 3", "BRPOP jobs 0").forEach(other::send);

    nodes.cluster.node(primary).heapIsFull(true);
    nodes.pass(PATIENCE);
    assertThat(other.takeReplies()).containsExactly("+OK");
    nodes.cluster.node(primary).heapIsFull(false);
    nodes.pass(PATIENCE);

    assertThat(other.takeReplies()).containsExactly("jobs", "a");
  }

  @Test
  void keyOfAnotherType_isKept() {
    popWithoutReply(worker(primary), "RPOP jobs");
    nodes.kill(primary);
    nodes.call(nodes.awaitCopies(1), "SET jobs text");

    nodes.pass(PATIENCE);

    assertThat(nodes.call(third, "GET jobs")).isEqualTo("text");
    assertThat(nodes.stored(third).values()).filteredOn(Crdt::isLive).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void runningJob_isNotRepeatedIfItsNodeDies(boolean isOnPrimary) {
    int node = isOnPrimary ? primary : third;
    pop(worker(node));
    nodes.pass(MOMENT);

    nodes.kill(node);

    assertThat(jobsAfterTheWait()).isEqualTo("a b");
  }

  @Test
  void receipt_outlastsItsConnectionAndAnOutage() {
    pop(worker(third));

    List.of(primary, standby).forEach(nodes::kill);
    nodes.pass(Duration.ofMinutes(2));
    List.of(primary, standby).forEach(nodes::start);
    nodes.awaitCopies(2);

    assertThat(jobsAfterTheWait()).isEqualTo("a b");
  }

  @Test
  void nodeThatStops_sendsItsReceipts() {
    pop(worker(third));

    nodes.drain(third);
    nodes.kill(third);

    assertThat(jobsAfterTheWait()).isEqualTo("a b");
  }

  @Test
  void clientThatLeavesDuringADrain_getsNoReceipt() {
    SimulatedSocket worker = worker(third);
    nodes.cluster.pause(standby);
    worker.send("RPOP jobs");
    Future<?> drain = nodes.startDrain(third);
    nodes.pass(MOMENT);

    worker.hangUp();
    nodes.cluster.resume(standby);

    nodes.await("the drain", drain::isDone);
    assertThat(jobsAfterTheWait()).isEqualTo("a b c");
  }

  @Test
  void pipelineThatEndsItsInput_getsItsReplies() {
    SimulatedSocket worker = worker(third);
    List.of("RPOP jobs", "RPOP jobs").forEach(worker::send);
    worker.hangUp();

    assertThat(jobsAfterTheWait()).isEqualTo("a");
    assertThat(worker.takeReplies()).containsExactly("c", "b");
  }

  @Test
  void receiptOfAStoppedPort_waitsUntilThePrimaryServes() {
    pop(worker(third));
    Primaries table = nodes.cluster.node(primary).databaseHost().primaries();
    Route serving = table.route(FailoverCluster.FUNCTION);
    table.reserve(FailoverCluster.FUNCTION, Route.Kind.WAITING, "it is starting");

    nodes.stopPort(third);
    nodes.pass(MOMENT);
    table.endReservation(FailoverCluster.FUNCTION);
    table.publish(FailoverCluster.FUNCTION, serving);

    assertThat(jobsAfterTheWait()).isEqualTo("a b");
  }

  @Test
  void slowReader_keepsItsElement() {
    SimulatedSocket worker = worker(third);
    worker.setFull(true);
    worker.send("RPOP jobs");
    assertThat(jobsAfterTheWait()).isEqualTo("a b");

    worker.setFull(false);

    assertThat(jobsAfterTheWait()).isEqualTo("a b");
    assertThat(worker.takeReplies()).containsExactly("c");
  }

  @Test
  void plannedMoves_repeatNothing_andLeaveNoRecord() {
    List<SimulatedSocket> workers =
        IntStream.range(0, FailoverCluster.NODES).mapToObj(nodes::connect).toList();
    for (int next : List.of(standby, primary, third)) {
      assertThat(nodes.call(next, "RPUSH jobs a b c")).isEqualTo(":3");
      workers.forEach(this::pop);
      nodes.await(
          "the move", nodes.setPrimary(next, "node-" + next, false).toCompletableFuture()::isDone);
      assertThat(nodes.awaitCopies(2)).isEqualTo(next);
    }

    nodes.pass(PATIENCE);

    assertThat(nodes.stored(third).values()).noneMatch(Crdt::isLive);
  }

  @Test
  void failover_endsOnlyAfterItsPendingRequeues() {
    popWithoutReply(worker(primary), "RPOP jobs");
    for (int node : List.of(primary, standby, third)) {
      nodes.restart(
          node, Map.of("miso.failover.requeue", List.of(), "miso.failover.functions", List.of()));
    }
    nodes.cluster.network().restore();
    int last = nodes.awaitCopies(2);

    assertThatThrownBy(() -> nodes.cluster.await(nodes.setPrimary(last, "", false)))
        .hasMessageContaining("1 list pop(s)");
    nodes.pass(PATIENCE);
    nodes.cluster.await(nodes.setPrimary(last, "", false));
    nodes.pass(Duration.ofSeconds(5));

    assertThat(nodes.call(third, "LRANGE jobs 0 -1")).isEqualTo("a b c");
  }

  @Test
  void clientOfANodeWithoutTheSetting_getsNoRequeue() {
    nodes.restart(third, Map.of("miso.failover.requeue", List.of()));
    nodes.awaitCopies(2);
    pop(worker(third));

    nodes.kill(third);

    assertThat(jobsAfterTheWait()).isEqualTo("a b");
  }
}
