package io.miso.testing.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
