package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.counter;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.TestNodes;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which evicted replicas leave a tombstone for a peer that is offline. */
final class UnseenReplicasCoreTest {
  private static final CrdtKey KEY = counter("counter");

  private final TestEngine node = TestEngine.withDisk("");

  UnseenReplicasCoreTest() throws IOException {
    node.replication.holders =
        new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    node.replication.hasTargets = false;
    node.replication.isolation = 1;
    node.increment(counter("first"));
  }

  @Test
  void replicaOfTheOutage_leavesNothing_evenAfterTwoEvictions() throws IOException {
    node.increment(KEY);
    node.evict(KEY);
    node.increment(KEY);
    node.evict(KEY);

    assertThat(deletionLeavesATombstone()).isFalse();
  }

  @Test
  void replicaFromBeforeTheOutage_leavesATombstone() throws IOException {
    node.replication.isolation = 0;
    node.increment(KEY);
    node.replication.isolation = 2;
    node.evict(KEY);

    assertThat(deletionLeavesATombstone()).isTrue();
  }

  @Test
  void replicaThatWasEvictedWhileAStreamWasOpen_leavesATombstone() throws IOException {
    node.increment(KEY);
    node.evict(KEY);
    node.replication.isolation = 2;

    assertThat(deletionLeavesATombstone()).isTrue();
  }

  @Test
  void replicaWhoseChangeWasQueued_leavesATombstone_evenAfterTwoEvictions() throws IOException {
    node.replication.hasTargets = true;
    node.increment(KEY);
    node.evict(KEY);
    node.replication.hasTargets = false;
    node.increment(KEY);
    node.evict(KEY);

    assertThat(deletionLeavesATombstone()).isTrue();
  }

  @Test
  void replicaThatJoinedAState_leavesATombstone() throws IOException {
    node.increment(KEY);
    node.join(KEY, 5);
    node.evict(KEY);

    assertThat(deletionLeavesATombstone()).isTrue();
  }

  private boolean deletionLeavesATombstone() throws IOException {
    node.apply(KEY, new Update.Delete());
    for (int seconds = 0; seconds < 90; seconds++) {
      node.time.passes(1_000);
      node.commit();
    }
    return node.objects.table().get(KEY) != null;
  }
}
