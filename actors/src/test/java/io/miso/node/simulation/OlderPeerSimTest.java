package io.miso.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CountingRegister;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.engine.DatabaseTransaction;
import io.miso.node.engine.NotReadyException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.Update;
import io.miso.node.settings.NodeSettings.Seed;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Node 1 announces the capabilities of release 0.3. It would store a cell-based state that it got, so its number of replicas reveals any. */
class OlderPeerSimTest {
  private static final String FUNCTION = "shop";
  private static final ObjectKey DB = ObjectKey.database(FUNCTION, 0);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration SEVERAL_ROUNDS = Duration.ofSeconds(45);

  private final SimulatedCluster cluster = SimulatedCluster.of(0, 1, settings());
  private boolean isUpgraded;
  private int batchesAndQuestions;
  private int digestRanges;

  private static Map<String, Object> settings() {
    Map<String, Object> settings = new HashMap<>();
    settings.put("miso.storage.mode", "async");
    settings.put("miso.storage.directory", "simulated");
    settings.put("miso.functions.evict-after", "5 s");
    settings.put("miso.functions.drop-after", "20 s");
    settings.put("miso.replication.tombstone-retention", "20 s");
    // Sixty-four replicas are then enough for a bulk transfer.
    settings.put("miso.replication.pending-bytes", "256 KiB");
    return settings;
  }

  OlderPeerSimTest() {
    cluster.network().tap(this::sent);
    cluster.startNode();
    cluster.startNode();
    cluster.advance(Duration.ofSeconds(2));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private PeerFrame sent(Seed from, Seed to, PeerFrame frame) {
    batchesAndQuestions += frame.hasBatch() || frame.hasSummaryRequest() ? 1 : 0;
    digestRanges = Math.max(digestRanges, frame.getDigests().getRangesCount());
    return frame.hasHello() && from.host().endsWith(".2") && !isUpgraded
        ? frame.toBuilder()
            .setHello(frame.getHello().toBuilder().clearReadsCellTypes().clearReadsBroadcasts())
            .build()
        : frame;
  }

  @Test
  void transactionWithBothKinds_replicatesOnlyTheSets_andTheRestAfterTheUpgrade() {
    runOnOldNode();
    write(100);
    cluster.advance(Duration.ofSeconds(1));

    assertThat(onOldNode()).isEqualTo(100);
    assertQuiet();
    upgrade();
    cluster.awaitTrue("the upgraded node has everything", () -> onOldNode() == 200);
    assertThat(sync().complete()).isTrue();
  }

  @Test
  void bulkTransferOfEvictedReplicasAfterARestart_leavesOutTheNewTypes() {
    write(100);
    cluster.advance(SEVERAL_ROUNDS);
    cluster.crash(0);
    cluster.restart(0);
    cluster.advance(Duration.ofSeconds(5));
    cluster.node(0).operations().renew(FUNCTION);
    runOnOldNode();

    cluster.awaitTrue("the old node has the sets", () -> onOldNode() >= 100);
    assertQuiet();
    assertThat(onOldNode()).isEqualTo(100);
    assertThat(sync().missing()).hasSize(1);
    upgrade();
    cluster.awaitTrue("the upgraded node has everything", () -> onOldNode() == 200);
  }

  @Test
  void initialFetches_findOnlyTheSets() {
    write(3);
    cluster.advance(Duration.ofSeconds(1));

    assertThat(cluster.await(cluster.node(1).operations().lookup(DB, "string0")))
        .isEmpty();
    assertThat(cluster.await(cluster.node(1).operations().list(DB)))
        .hasSize(3)
        .allMatch(key -> key.type() == CrdtType.OR_SET);
  }

  @Test
  void syncAndDeliver_countTheOldNodeOnlyForWhatItCanDecode() {
    runOnOldNode();
    write(1);

    assertThat(sync().missing()).hasSize(1);
    assertThat(onOldNode()).isEqualTo(1);
    assertThat(deliver("string0", CrdtType.COUNTING_REGISTER).missing()).hasSize(1);
    assertThat(deliver("set0", CrdtType.OR_SET).acknowledged()).hasSize(1);
  }

  @Test
  void tombstoneOfANewType_waitsForAnOldNodeOnlyWhileItIsOffline() {
    runOnOldNode();
    write(1);
    cluster.advance(Duration.ofSeconds(1));
    cluster.crash(1);
    transact(transaction -> transaction.delete(DB, "string0"));

    cluster.advance(SEVERAL_ROUNDS);
    assertThat(cluster.node(0).copies(FUNCTION)).isEqualTo(2);
    cluster.restart(1);
    cluster.awaitTrue("the tombstone is dropped", () -> cluster.node(0).copies(FUNCTION) == 1);
  }

  @Test
  void functionThatLeaves_keepsItsNewTypesUntilThePeerIsUpgraded() {
    cluster.await(cluster.node(0).operations().register(FUNCTION, "pod", "", ""));
    write(5);
    cluster.advance(SEVERAL_ROUNDS);
    cluster.await(cluster.node(0).operations().unregister(FUNCTION, "pod"));
    runOnOldNode();

    cluster.advance(SEVERAL_ROUNDS.multipliedBy(2));
    assertThat(onOldNode()).isEqualTo(5);
    assertThat(count(0)).isEqualTo(5);
    upgrade();
    cluster.awaitTrue("all replicas have moved", () -> onOldNode() == 10 && count(0) == 0);
  }

  /** Asserts that each round of anti-entropy ends with the first fingerprint, and that nothing is sent again. */
  private void assertQuiet() {
    cluster.advance(SEVERAL_ROUNDS);
    batchesAndQuestions = 0;
    digestRanges = 0;
    cluster.advance(SEVERAL_ROUNDS);
    assertThat(List.of(batchesAndQuestions, digestRanges)).containsExactly(0, 1);
  }

  private void runOnOldNode() {
    cluster.node(1).operations().renew(FUNCTION);
    cluster.advance(Duration.ofSeconds(1));
  }

  private void upgrade() {
    cluster.crash(1);
    isUpgraded = true;
    cluster.restart(1);
    runOnOldNode();
  }

  private int onOldNode() {
    return count(1);
  }

  private int count(int node) {
    return cluster.node(node).copies(FUNCTION);
  }

  private SyncResult sync() {
    return cluster.await(cluster.node(0).operations().sync(DB, TIMEOUT));
  }

  private SyncResult deliver(String name, CrdtType type) {
    return cluster.await(
        cluster.node(0).operations().deliver(new CrdtKey(DB, name, type), 1, TIMEOUT));
  }

  /** Writes pairs of a string and a set, each in one transaction. */
  private void write(int pairs) {
    for (int i = 0; i < pairs; i++) {
      int index = i;
      transact(transaction -> {
        transaction.<CountingRegister>edit(
            DB,
            "string" + index,
            CrdtType.COUNTING_REGISTER,
            (state, writer) -> state.increment(writer, Value.of(1)));
        transaction.update(DB, "set" + index, CrdtType.OR_SET, new Update.SetAdd(Value.of("a")));
      });
    }
  }

  private void transact(Consumer<DatabaseTransaction> body) {
    DatabaseTransaction transaction = cluster.node(0).databases().transaction();
    while (true) {
      try {
        transaction.begin();
        transaction.expect(true, false);
        body.accept(transaction);
        transaction.commit();
        return;
      } catch (NotReadyException e) {
        CompletableFuture<Void> ready = new CompletableFuture<>();
        transaction.retryWhenReady(() -> ready.complete(null));
        cluster.await(ready);
      }
    }
  }
}
