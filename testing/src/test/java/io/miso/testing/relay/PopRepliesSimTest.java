package io.miso.testing.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A worker's pop is in flight when the primary fails, and the worker's own node survives. */
final class PopRepliesSimTest {
  private static final Duration MOMENT = Duration.ofMillis(200);

  private final FailoverCluster nodes = new FailoverCluster(1, index -> Map.of());
  private final int primary = nodes.awaitCopies(2);
  private final int standby = nodes.standby();
  private final int third = FailoverCluster.NODES - primary - standby;

  @AfterEach
  void close() {
    nodes.close();
  }

  /** Connects a worker that has had a first job, and waits for the next. */
  private SimulatedSocket blockedWorker(int node) {
    SimulatedSocket worker = nodes.connect(node);
    List.of("LPUSH jobs first", "RPOP jobs", "BRPOP jobs 0").forEach(worker::send);
    nodes.pass(MOMENT);
    assertThat(worker.takeReplies()).containsExactly(":1", "first");
    return worker;
  }

  private void pushWhileCut(int from, int to) {
    nodes
        .cluster
        .network()
        .delay(nodes.cluster.node(from), nodes.cluster.node(to), Duration.ofMinutes(1));
    nodes.connect(primary).send("LPUSH jobs second third");
    nodes.pass(MOMENT);
  }

  private List<String> lastReplies(SimulatedSocket worker) {
    assertThat(worker.takeReplies()).isEmpty();
    nodes.await("the end of the connection", worker::isClosed);
    return worker.takeReplies();
  }

  @ParameterizedTest
  @CsvSource({"true, true", "false, false"})
  void popThatTheStandbyHas_isAnswered(boolean isOnStandby, boolean isKilled) {
    SimulatedSocket worker = blockedWorker(isOnStandby ? standby : third);
    pushWhileCut(standby, primary);

    if (isKilled) {
      nodes.kill(primary);
    } else {
      nodes.cluster.network().isolate(nodes.cluster.node(primary));
    }

    assertThat(lastReplies(worker)).containsExactly("jobs", "second");
    assertThat(nodes.call(third, "LRANGE jobs 0 -1")).isEqualTo("third");
  }

  @Test
  void workerThatWaitsForItsReply_doesNotDelayTheNextPrimary() {
    SimulatedSocket worker = blockedWorker(third);

    nodes.kill(primary);
    nodes.await(
        "the promotion",
        () -> nodes.cluster.node(standby).route(FailoverCluster.FUNCTION).isHere());
    nodes.pass(Duration.ofMillis(700));

    assertThat(nodes.primary()).isEqualTo(standby);
    assertThat(worker.isClosed()).isTrue();
  }

  @Test
  void drainOfAFormerPrimary_answersThePopThatWaitsForItsSuccessor() {
    List<SimulatedSocket> idle = List.of(
        blockedWorker(primary),
        nodes.connect(primary),
        nodes.connect(standby),
        nodes.connect(third));
    idle.subList(1, idle.size()).forEach(each -> each.send("SUBSCRIBE news"));
    nodes.call(primary, "RPUSH other job");
    SimulatedSocket worker = nodes.connect(primary);
    nodes.cluster.await(nodes.cluster.node(primary).movePrimaries(Duration.ofSeconds(8)));

    worker.send("BRPOP other 0");
    Future<?> drain = nodes.startDrain(primary);

    assertThat(nodes.cluster.advanceUntil(Duration.ofMillis(500), drain::isDone))
        .isTrue();
    assertThat(worker.takeReplies()).containsExactly("other", "job");
  }

  @Test
  void standbyThatStopsWithoutAReplacement_confirmsThePopUnderWay() {
    nodes.kill(third);
    nodes.awaitCopies(1);
    nodes.call(primary, "RPUSH jobs job");
    SimulatedSocket worker = nodes.connect(primary);
    nodes.cluster.network().delay(nodes.cluster.node(standby), nodes.cluster.node(primary), MOMENT);
    nodes.cluster.await(nodes.cluster.node(standby).movePrimaries(Duration.ofSeconds(8)));

    // These fill the feed's window, so the pop is still unsent when the primary hears of the stop.
    for (int i = 0; i < 10; i++) {
      nodes.connect(primary).send("SETRANGE large" + i + " 500000 x");
    }
    nodes.pass(MOMENT.dividedBy(2));
    worker.send("RPOP jobs");
    nodes.pass(Duration.ofSeconds(3));

    assertThat(worker.takeReplies()).containsExactly("job");
  }

  @Test
  void popThatTheStandbyLacks_getsNoReply_notEvenAnEarlierOne() {
    SimulatedSocket worker = blockedWorker(third);
    pushWhileCut(primary, standby);

    nodes.cluster.network().isolate(nodes.cluster.node(primary));

    assertThat(lastReplies(worker)).isEmpty();
  }

  @Test
  void clientOfAPrimaryThatWasFrozen_getsItsReply() {
    SimulatedSocket worker = blockedWorker(primary);
    pushWhileCut(standby, primary);

    nodes.cluster.pause(primary);
    nodes.await("the failover", () -> nodes.primary() == standby);
    nodes.cluster.network().restore();
    nodes.cluster.network().breakStreams(nodes.cluster.node(standby), nodes.cluster.node(primary));
    nodes.cluster.resume(primary);

    assertThat(lastReplies(worker)).containsExactly("jobs", "second");
  }

  @Test
  void popBehindAnotherLostReply_isNotAnsweredInItsPlace() {
    SimulatedSocket worker = nodes.connect(third);
    pushWhileCut(standby, primary);
    List.of("INCR ids", "RPOP jobs").forEach(worker::send);
    nodes.pass(MOMENT);

    nodes.kill(primary);

    assertThat(lastReplies(worker)).isEmpty();
  }

  @Test
  void recordsExpire_andAFullHeapRefusesNoPop() {
    nodes.call(third, "LPUSH jobs first second third");
    assertThat(nodes.call(third, "RPOP jobs")).isEqualTo("first");
    assertThat(nodes.stored(standby).values())
        .map(Crdt::expires)
        .containsExactlyInAnyOrder(true, false);

    nodes.cluster.node(primary).heapIsFull(true);
    assertThat(nodes.call(third, "RPOP jobs")).isEqualTo("second");
  }
}
