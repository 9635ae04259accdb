package io.miso.node;

import static io.miso.node.ClusterCalls.counter;
import static io.miso.node.ClusterCalls.done;
import static io.miso.node.ClusterCalls.everybodyReads;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.RestoreMode;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Node 0 creates many names, so that it requests the promise of its peers to be passive. */
final class PassivePeerSimTest {
  private static final Update ADD = new Update.CounterAdd(1);

  private int names;

  @Test
  void passivePeer_isNotAsked_untilItCreatesAName() {
    try (SimulatedCluster cluster = caughtUp(2, 1, "200 ms")) {
      assertThat(asksPeers(cluster)).isTrue();
      beBusy(cluster);
      assertThat(asksPeers(cluster)).isFalse();

      done(cluster, cluster.node(1), key("login"), ADD);

      assertThat(counter(cluster, cluster.node(0), key("login"))).isEqualTo(1);
      assertThat(asksPeers(cluster)).isTrue();
      beBusy(cluster);
      assertThat(asksPeers(cluster)).isFalse();
    }
  }

  @Test
  void peerWithAnUnsentName_makesNoPromise() {
    try (SimulatedCluster cluster = caughtUp(2, 1, "1 h")) {
      done(cluster, cluster.node(1), key("login"), ADD);

      beBusy(cluster);

      assertThat(counter(cluster, cluster.node(0), key("login"))).isEqualTo(1);
    }
  }

  @Test
  void nameThatWasFetchedBeforeThePromise_endsItWhenItIsCreated() {
    try (SimulatedCluster cluster = caughtUp(2, 1, "200 ms")) {
      assertThat(counter(cluster, cluster.node(1), key("login"))).isZero();
      beBusy(cluster);
      assertThat(asksPeers(cluster)).isFalse();

      done(cluster, cluster.node(1), key("login"), ADD);

      assertThat(counter(cluster, cluster.node(0), key("login"))).isEqualTo(1);
    }
  }

  @Test
  void passivePeer_isAsked_whileAnotherHolderIsOutOfReach() {
    try (SimulatedCluster cluster = caughtUp(3, 1, "200 ms")) {
      beBusy(cluster);
      cluster.network().cut(cluster.node(0), cluster.node(2));
      cluster.advance(Duration.ofSeconds(5));
      beBusy(cluster);

      done(cluster, cluster.node(2), key("login"), ADD);
      cluster.advance(Duration.ofMillis(400));

      assertThat(counter(cluster, cluster.node(0), key("login"))).isEqualTo(1);
    }
  }

  @Test
  void newNameOfAPeer_isVisibleAtOnce_atAnyMomentAndInAnyMode() {
    List<RestoreMode> modes = List.of(RestoreMode.values());
    int skipped = 0;
    for (int seed = 0; seed < 4; seed++) {
      Random random = new Random(seed);
      try (SimulatedCluster cluster = caughtUp(3, seed, "200 ms")) {
        for (int round = 0; round < 10; round++) {
          createNames(cluster);
          cluster.advance(Duration.ofSeconds(1));
          createNames(cluster);
          cluster.advance(Duration.ofMillis(random.nextInt(1_500)));
          if (random.nextInt(6) == 0) {
            cluster.network().breakStreams(cluster.node(0), cluster.node(1));
            cluster.advance(Duration.ofSeconds(10));
          }
          skipped += asksPeers(cluster) ? 0 : 1;
          CrdtKey login = key("login-" + round);
          RestoreMode mode = modes.get(random.nextInt(modes.size()));

          cluster.await(cluster
              .node(1 + random.nextInt(2))
              .operations()
              .withRestoreMode(mode)
              .update(login, ADD));

          assertThat(counter(cluster, cluster.node(0), login))
              .as("seed %d, round %d, mode %s", seed, round, mode)
              .isEqualTo(1);
        }
      }
    }
    assertThat(skipped).as("rounds in which both peers were passive").isGreaterThan(5);
  }

  @Test
  void firstReadAfterABlindWrite_seesThePeersLaterWrite() {
    long[] seen = new long[2];
    for (int busy = 0; busy < 2; busy++) {
      try (SimulatedCluster cluster = caughtUp(2, 1, "200 ms")) {
        cluster.await(cluster
            .node(0)
            .operations()
            .withRestoreMode(RestoreMode.READS)
            .update(key("cart"), ADD));
        cluster.advance(Duration.ofSeconds(1));
        if (busy == 1) {
          beBusy(cluster);
        }
        done(cluster, cluster.node(1), key("cart"), ADD);
        seen[busy] = counter(cluster, cluster.node(0), key("cart"));
      }
    }
    assertThat(seen).containsExactly(2, 2);
  }

  @Test
  void nameThatIsCreatedAgainJustAfterItsExpiry_isSeen() {
    String[] seen = {"", ""};
    for (int busy = 0; busy < 2; busy++) {
      for (int offset = 20; offset < 1_000; offset += 100) {
        try (SimulatedCluster cluster = caughtUp(2, 1, "200 ms")) {
          done(
              cluster,
              cluster.node(1),
              key("rate"),
              new Update.Lasting(ADD, new Update.Expire(4_100, true)));
          cluster.advance(Duration.ofSeconds(1));
          if (busy == 1) {
            beBusy(cluster);
          } else {
            cluster.advance(Duration.ofSeconds(3));
          }
          cluster.advance(Duration.ofMillis(100 + offset));
          done(cluster, cluster.node(1), key("rate"), new Update.CounterAdd(7));
          cluster.advance(Duration.ofMillis(150));
          seen[busy] += counter(cluster, cluster.node(0), key("rate")) + " ";
        }
      }
    }
    assertThat(seen[1]).isEqualTo(seen[0]);
  }

  @Test
  void frozenHolderOfThePromise_costsOneNearDeadline() {
    int[] waitedMs = new int[2];
    for (int expired = 0; expired < 2; expired++) {
      try (SimulatedCluster cluster = caughtUp(3, 1, "200 ms")) {
        if (expired == 1) {
          done(
              cluster,
              cluster.node(2),
              key("rate"),
              new Update.Lasting(ADD, new Update.Expire(500, true)));
        }
        cluster.advance(Duration.ofSeconds(2));
        beBusy(cluster);
        cluster.pause(0);
        CompletableFuture<?> call =
            cluster.node(1).operations().update(key("rate"), ADD).toCompletableFuture();
        while (!call.isDone() && waitedMs[expired] < 20_000) {
          cluster.advance(Duration.ofMillis(10));
          waitedMs[expired] += 10;
        }
        cluster.resume(0);
      }
    }
    assertThat(waitedMs[1]).as("a new name waited %d ms", waitedMs[0]).isLessThan(200);
  }

  @Test
  void nameOfADistantNode_thatThePassivePeerHasChanged_isSeen() {
    long[] seen = new long[2];
    for (int busy = 0; busy < 2; busy++) {
      try (SimulatedCluster cluster = caughtUp(3, 1, "200 ms")) {
        cluster.network().delay(cluster.node(2), cluster.node(0), Duration.ofMillis(300));
        cluster.network().delay(cluster.node(2), cluster.node(1), Duration.ofMillis(100));
        cluster.advance(Duration.ofMinutes(2));
        if (busy == 1) {
          beBusy(cluster);
        }
        done(cluster, cluster.node(2), key("login"), ADD);
        cluster.advance(Duration.ofMillis(350));
        done(cluster, cluster.node(1), key("login"), ADD);
        seen[busy] = counter(cluster, cluster.node(0), key("login"));
      }
    }
    assertThat(seen).containsExactly(2, 2);
  }

  private void beBusy(SimulatedCluster cluster) {
    for (int second = 0; second < 3; second++) {
      createNames(cluster);
      cluster.advance(Duration.ofSeconds(1));
    }
  }

  private void createNames(SimulatedCluster cluster) {
    CompletableFuture<?>[] calls = new CompletableFuture<?>[60];
    for (int i = 0; i < calls.length; i++) {
      calls[i] = createName(cluster);
    }
    cluster.await(CompletableFuture.allOf(calls));
  }

  private CompletableFuture<?> createName(SimulatedCluster cluster) {
    return cluster.node(0).operations().update(key("name-" + names++), ADD).toCompletableFuture();
  }

  /** Returns true if a new name takes as long as a round trip. */
  private boolean asksPeers(SimulatedCluster cluster) {
    CompletableFuture<?> call = createName(cluster);
    cluster.advance(Duration.ofMillis(1));
    boolean waits = !call.isDone();
    cluster.await(call);
    return waits;
  }

  private static SimulatedCluster caughtUp(int size, long seed, String interval) {
    SimulatedCluster cluster = SimulatedCluster.of(
        size,
        seed,
        Map.of(
            "miso.storage.directory", "data",
            "miso.replication.interval", interval,
            "miso.replication.repair-interval", "1 h"));
    for (int from = 0; from < size; from++) {
      for (int to = 0; to < size; to++) {
        if (from != to) {
          cluster.network().delay(cluster.node(from), cluster.node(to), Duration.ofMillis(1));
        }
      }
    }
    everybodyReads(cluster, key("warm"));
    cluster.advance(Duration.ofSeconds(5));
    return cluster;
  }

  private static CrdtKey key(String name) {
    return new CrdtKey(ObjectKey.defaultOf("f"), name, CrdtType.PNCOUNTER);
  }
}
