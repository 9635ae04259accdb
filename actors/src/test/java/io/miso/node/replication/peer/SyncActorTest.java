package io.miso.node.replication.peer;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.miso.node.ActorTestKitExtension;
import io.miso.node.TestNodes;
import io.miso.node.actor.CoreActor;
import io.miso.node.function.KnownRows;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.operation.SyncScope;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import io.miso.node.replication.sync.SyncAnswer;
import io.miso.node.replication.sync.SyncOutcome;
import io.miso.node.replication.sync.SyncPlan;
import io.miso.node.replication.sync.SyncReport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class SyncActorTest {
  @RegisterExtension
  static final ActorTestKitExtension KIT = new ActorTestKitExtension();

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final TestScope node =
      new TestScope(KIT, KnownRows.running(TestNodes.id(1), "f", TestNodes.id(2), TestNodes.id(3)));
  private final PeerTable table = new PeerTable();
  private final CompletableFuture<SyncReport> report = new CompletableFuture<>();
  private final CompletableFuture<SyncResult> reply = report.thenApply(SyncReport::result);

  @Test
  void syncFlushesFirst_andIsCompleteOnceEveryPeerAcknowledged() throws Exception {
    TestProbe<PeerCore.Command> two = peer(2);
    TestProbe<PeerCore.Command> three = peer(3);
    node.add(TestScope.COUNTER, 1);
    start();

    PeerCore.Sync second = two.expectMessageClass(PeerCore.Sync.class);
    assertThat(node.replication.published).hasSize(1);
    answer(second, 2, true);
    assertThat(reply).isNotDone();
    answer(three.expectMessageClass(PeerCore.Sync.class), 3, true);

    SyncResult result = reply.get(20, TimeUnit.SECONDS);
    assertThat(result.complete()).isTrue();
    assertThat(result.acknowledged()).containsExactly(info(2), info(3));
    assertThat(second.cancelled()).isCompleted();
  }

  @Test
  void peersThatCannotBeReached_areNamed_knownOrNot() throws Exception {
    TestProbe<PeerCore.Command> two = peer(2);
    start();

    answer(two.expectMessageClass(PeerCore.Sync.class), 2, false);

    SyncResult result = reply.get(20, TimeUnit.SECONDS);
    assertThat(result.complete()).isFalse();
    assertThat(result.unreachable())
        .containsExactly(
            info(2), new NodeInfo(TestNodes.id(3).hex(), TestNodes.id(3).hex(), ""));
  }

  @Test
  void timeout_namesWhoDidNotAcknowledge() throws Exception {
    TestProbe<PeerCore.Command> two = peer(2);
    TestProbe<PeerCore.Command> three = peer(3);
    start();
    answer(two.expectMessageClass(PeerCore.Sync.class), 2, true);
    PeerCore.Sync open = three.expectMessageClass(PeerCore.Sync.class);

    KIT.passes(TIMEOUT);

    SyncResult result = reply.get(20, TimeUnit.SECONDS);
    assertThat(result.missing()).contains(info(3)).doesNotContain(info(1));
    assertThat(result.complete()).isFalse();
    assertThat(open.cancelled()).isCompleted();
  }

  @Test
  void peerThatIsForgottenMeanwhile_isUnreachable_withoutWaitingForTheTimeout() throws Exception {
    TestProbe<PeerCore.Command> two = peer(2);
    TestProbe<PeerCore.Command> three = peer(3);
    start();
    answer(two.expectMessageClass(PeerCore.Sync.class), 2, true);
    three.expectMessageClass(PeerCore.Sync.class);

    three.stop();

    assertThat(reply.get(20, TimeUnit.SECONDS).unreachable()).containsExactly(info(3));
  }

  @Test
  void timeoutBeforeChangesWereFlushed_namesEveryPeer() throws Exception {
    peer(2);
    peer(3);
    node.add(TestScope.COUNTER, 1);

    node.running.whilePaused(() -> {
      start();
      KIT.passes(TIMEOUT);
      assertThat(reply).succeedsWithin(Duration.ofSeconds(20));
      assertThat(node.replication.published).isEmpty();
    });

    SyncResult result = reply.get(20, TimeUnit.SECONDS);
    assertThat(result.complete()).isFalse();
    assertThat(result.missing()).containsExactly(info(2), info(3));
  }

  @Test
  void functionThatRunsNowhereElse_isInSyncAtOnce() throws Exception {
    start(Covered.all(ObjectKey.defaultOf("mine")), 0);

    assertThat(reply.get(20, TimeUnit.SECONDS))
        .isEqualTo(new SyncResult(List.of(), List.of(), List.of()));
  }

  @Test
  void deliveryOfOneCrdt_flushesItsObject_andAsksForItAlone() throws Exception {
    TestProbe<PeerCore.Command> two = peer(2);
    CrdtKey other = new CrdtKey(TestScope.OBJECT, "other", TestScope.COUNTER.type());
    node.add(TestScope.COUNTER, 1);
    node.add(other, 1);
    start(Covered.only(TestScope.COUNTER), 0);

    Covered asked = two.expectMessageClass(PeerCore.Sync.class).covered();

    assertThat(node.replication.published).hasSize(2);
    assertThat(asked.test(TestScope.COUNTER)).isTrue();
    assertThat(asked.test(other)).isFalse();
  }

  @Test
  void deliveryToSome_isOverOnceEnoughAcknowledged_andNamesNobodyElse() throws Exception {
    TestProbe<PeerCore.Command> two = peer(2);
    TestProbe<PeerCore.Command> three = peer(3);
    start(Covered.only(TestScope.COUNTER), 1);
    PeerCore.Sync open = two.expectMessageClass(PeerCore.Sync.class);

    answer(three.expectMessageClass(PeerCore.Sync.class), 3, true);

    assertThat(reply.get(20, TimeUnit.SECONDS))
        .isEqualTo(new SyncResult(List.of(info(3)), List.of(), List.of()));
    assertThat(open.cancelled()).isCompleted();
  }

  @Test
  void deliveryToMoreThanCanHaveIt_isOverOnceAllOfThoseDo() throws Exception {
    TestProbe<PeerCore.Command> two = peer(2);
    TestProbe<PeerCore.Command> three = peer(3);
    start(Covered.only(TestScope.COUNTER), 2);
    answer(two.expectMessageClass(PeerCore.Sync.class), 2, false);
    assertThat(reply).isNotDone();

    answer(three.expectMessageClass(PeerCore.Sync.class), 3, true);

    assertThat(reply.get(20, TimeUnit.SECONDS))
        .isEqualTo(new SyncResult(List.of(info(3)), List.of(), List.of(info(2))));
  }

  @Test
  void waitThatIsGivenUp_endsWithThePeersToo() {
    TestProbe<PeerCore.Command> two = peer(2);
    ActorRef<Runnable> sync = start();
    PeerCore.Sync open = two.expectMessageClass(PeerCore.Sync.class);

    report.cancel(false);

    KIT.probe().expectTerminated(sync);
    assertThat(open.cancelled()).isCompleted();
  }

  private ActorRef<Runnable> start() {
    return start(Covered.all(TestScope.OBJECT), 0);
  }

  private ActorRef<Runnable> start(Covered covered, int enough) {
    return KIT.spawn(CoreActor.create(runner -> SyncSteps.startSync(
        node.scope,
        table,
        SyncPlan.of(List.of(covered), SyncScope.SITE, List.of(), enough, TIMEOUT),
        report,
        runner)));
  }

  private TestProbe<PeerCore.Command> peer(long number) {
    TestProbe<PeerCore.Command> probe = KIT.probe();
    table.put(TestNodes.peer(number), CoreActor.mailbox(probe.ref()));
    return probe;
  }

  private static void answer(PeerCore.Sync sync, long number, boolean acknowledged) {
    sync.reply()
        .accept(
            new SyncAnswer(info(number), acknowledged ? SyncOutcome.SAVED : SyncOutcome.FAILED));
  }

  private static NodeInfo info(long number) {
    return TestNodes.peer(number).info();
  }
}
