package io.miso.node.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import io.miso.grpc.replication.v1.FunctionInstance;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.node.ActorTestKitExtension;
import io.miso.node.ExpectedLog;
import io.miso.node.TestNodes;
import io.miso.node.actor.FunctionDiscoveryActor;
import io.miso.node.engine.table.OrderedCopies;
import io.miso.node.function.DiscoveryCommand;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.FunctionScope;
import io.miso.node.function.FunctionUse;
import io.miso.node.function.FunctionUses;
import io.miso.node.function.FunctionsCore;
import io.miso.node.function.KnownRows;
import io.miso.node.function.RecordedStrategy;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.LimitException;
import io.miso.node.runtime.Mailbox;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class FunctionDiscoveryActorTest {
  @RegisterExtension
  static final ActorTestKitExtension KIT = new ActorTestKitExtension();

  private static final NodeId SELF = TestNodes.id(1);
  private static final NodeId PEER = TestNodes.id(2);
  private static final Duration LEASE = Duration.ofMinutes(10);

  private final AtomicLong clock = new AtomicLong(1_000_000);
  private final NodeSettings settings =
      TestNodes.settings("limits { functions = 2, instances-per-function = 2 }");
  private final AtomicLong correctionMs = new AtomicLong();
  private final NodeClock corrected = new NodeClock() {
    @Override
    public long millis() {
      return clock.get() + correctionMs.get();
    }

    @Override
    public long steadyMillis() {
      return clock.get();
    }
  };
  private final FunctionUses uses =
      new FunctionUses(corrected, settings.limits().functions());
  private final FunctionDirectory directory = new FunctionDirectory(SELF);
  private final List<Runnable> handovers = new CopyOnWriteArrayList<>();
  private volatile boolean peersAnswer = true;
  private final RecordedStrategy strategy = new RecordedStrategy();
  private final List<String> holding = new CopyOnWriteArrayList<>();
  private final List<String> ended = new CopyOnWriteArrayList<>();
  private final List<NodeId> gone = new CopyOnWriteArrayList<>();
  private final List<FunctionRow> forgotten = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Mailbox<DiscoveryCommand>> successor = new CompletableFuture<>();
  private FunctionRow before = FunctionRow.getDefaultInstance();

  @Test
  void functionRuns_fromItsFirstUse_untilTheLeaseEnds() throws Exception {
    ActorRef<DiscoveryCommand> discovery = start();
    uses.joined("f").touch();
    settle(discovery);
    assertThat(directory.view().runsHere("f")).isTrue();

    passes(discovery, LEASE);
    assertThat(directory.view().runsHere("f")).isTrue();
    passes(discovery, Duration.ofSeconds(5));

    assertThat(directory.view().runsHere("f")).isFalse();
    assertThat(ended).containsExactly("f");
    assertThat(strategy.published.get(strategy.published.size() - 1).getFunctionsCount())
        .isZero();
  }

  @Test
  void correctionOfTheClock_neitherEndsNorProlongsALease() throws Exception {
    ActorRef<DiscoveryCommand> discovery = start();
    uses.joined("f").touch();
    settle(discovery);

    correctionMs.set(Duration.ofDays(2).toMillis());
    passes(discovery, LEASE);
    assertThat(ended).isEmpty();
    correctionMs.set(-LEASE.toMillis());
    passes(discovery, Duration.ofSeconds(5));
    assertThat(ended).containsExactly("f");
  }

  @Test
  void use_renewsTheLease_andStartsItAnewOnceItEnded() throws Exception {
    ActorRef<DiscoveryCommand> discovery = start();
    FunctionUse use = uses.joined("f");
    for (int i = 0; i < 5; i++) {
      use.touch();
      passes(discovery, LEASE.minusSeconds(10));
      assertThat(directory.view().runsHere("f")).isTrue();
    }
    passes(discovery, LEASE);
    assertThat(directory.view().runsHere("f")).isFalse();

    use.touch();
    settle(discovery);

    assertThat(directory.view().runsHere("f")).isTrue();
  }

  @Test
  void functionWhoseLeaseEnds_runsOn_untilWhatIsPendingHasGoneOut() throws Exception {
    peersAnswer = false;
    ActorRef<DiscoveryCommand> discovery = start();
    uses.joined("f").touch();
    passes(discovery, LEASE.plusSeconds(5));
    assertThat(handovers).hasSize(1);
    assertThat(directory.view().runsHere("f")).isTrue();
    assertThat(ended).isEmpty();

    handovers.get(0).run();
    settle(discovery);

    assertThat(directory.view().runsHere("f")).isFalse();
    assertThat(ended).containsExactly("f");
  }

  @Test
  void functionWhoseLeaseEnds_waitsForSlowPeers_noLongerThanTheTimeout() throws Exception {
    peersAnswer = false;
    ActorRef<DiscoveryCommand> discovery = start();
    register(discovery, "f", "a");
    CompletableFuture<Boolean> unregistered = new CompletableFuture<>();
    discovery.tell(new DiscoveryCommand.Unregister("f", "a", unregistered));
    settle(discovery);
    assertThat(unregistered).isNotDone();
    assertThat(directory.view().runsHere("f")).isTrue();

    KIT.passes(settings.functions().handoverTimeout());
    settle(discovery);

    assertThat(unregistered).isCompletedWithValue(true);
    assertThat(directory.view().runsHere("f")).isFalse();
  }

  @Test
  void functionThatIsUsedWhileItEnds_runsOn_alsoAfterAnEarlierHandover() throws Exception {
    peersAnswer = false;
    ActorRef<DiscoveryCommand> discovery = start();
    register(discovery, "f", "a");
    CompletableFuture<Boolean> unregistered = new CompletableFuture<>();
    discovery.tell(new DiscoveryCommand.Unregister("f", "a", unregistered));
    settle(discovery);

    uses.joined("f").touch();
    settle(discovery);
    assertThat(unregistered).isCompletedWithValue(true);
    handovers.get(0).run();
    settle(discovery);

    assertThat(directory.view().runsHere("f")).isTrue();
    assertThat(ended).isEmpty();
    passes(discovery, LEASE.plusSeconds(5));
    assertThat(handovers).hasSize(2);
    handovers.get(0).run();
    settle(discovery);
    assertThat(directory.view().runsHere("f"))
        .as("that was the handover before")
        .isTrue();
  }

  @Test
  void instanceThatRegistersWhileTheFunctionEnds_isNotLost() throws Exception {
    peersAnswer = false;
    ActorRef<DiscoveryCommand> discovery = start();
    register(discovery, "f", "a");
    discovery.tell(new DiscoveryCommand.Unregister("f", "a", new CompletableFuture<>()));
    register(discovery, "f", "b");
    handovers.get(0).run();
    settle(discovery);

    assertThat(directory.view().runsHere("f")).isTrue();
    assertThat(unregister(discovery, "f", "c")).isFalse();
    assertThat(ended).isEmpty();
  }

  @Test
  void useBeforeTheActorRuns_counts() throws Exception {
    uses.joined("f").touch();

    settle(start());

    assertThat(directory.view().runsHere("f")).isTrue();
  }

  @Test
  void functionWhoseLastInstanceIsGone_runsHereUntilItsLeaseEnds() throws Exception {
    ActorRef<DiscoveryCommand> discovery = start();
    register(discovery, "f", "a");

    discovery.tell(new DiscoveryCommand.InstanceGone("f", "a"));
    settle(discovery);

    assertThat(directory.view().runsHere("f")).isTrue();
    assertThat(unregister(discovery, "f", "a")).as("known").isFalse();
    passes(discovery, LEASE.plusSeconds(5));
    assertThat(directory.view().runsHere("f")).isFalse();
  }

  @Test
  void register_answersWhetherTheInstanceIsNew_unregisterWhetherItWasKnown() throws Exception {
    ActorRef<DiscoveryCommand> discovery = start();

    assertThat(register(discovery, "f", "a")).isTrue();
    assertThat(register(discovery, "f", "a")).isFalse();
    assertThat(unregister(discovery, "f", "b")).isFalse();
    assertThat(ended).isEmpty();
    assertThat(unregister(discovery, "f", "a")).isTrue();
    assertThat(unregister(discovery, "f", "a")).isFalse();
    assertThat(ended).containsExactly("f");
    assertThat(directory.view().runsHere("f")).isFalse();
  }

  @Test
  void registrations_areBounded_inInstancesAndInFunctions() throws Exception {
    ActorRef<DiscoveryCommand> discovery = start();
    register(discovery, "f", "a");
    register(discovery, "f", "b");
    register(discovery, "g", "a");

    assertThatThrownBy(() -> register(discovery, "f", "c"))
        .hasCauseInstanceOf(LimitException.class);
    assertThatThrownBy(() -> register(discovery, "h", "a"))
        .hasCauseInstanceOf(LimitException.class);
    assertThat(directory.view().runBy(SELF)).containsExactlyInAnyOrder("f", "g");
  }

  @Test
  void functionWithoutLeaseOrData_freesItsPlace() throws Exception {
    ActorRef<DiscoveryCommand> discovery = start();
    register(discovery, "removed", "a");
    register(discovery, "stored", "a");
    holding.add("stored");

    passes(discovery, LEASE.plusSeconds(5));
    passes(discovery, Duration.ofSeconds(5));

    assertThat(register(discovery, "next", "a")).isTrue();
    assertThatThrownBy(() -> register(discovery, "third", "a"))
        .hasCauseInstanceOf(LimitException.class);
  }

  @Test
  void crashedInstance_yieldsItsPlace_afterALease() throws Exception {
    ActorRef<DiscoveryCommand> discovery = start();
    register(discovery, "f", "crashed");
    passes(discovery, LEASE.minusSeconds(10));
    register(discovery, "f", "running");
    passes(discovery, Duration.ofMinutes(1));

    assertThat(register(discovery, "f", "next")).isTrue();

    assertThatThrownBy(() -> register(discovery, "f", "third"))
        .hasCauseInstanceOf(LimitException.class);
    assertThat(unregister(discovery, "f", "crashed")).isFalse();
    assertThat(unregister(discovery, "f", "running")).isTrue();
  }

  @Test
  void peerRow_countsBeforeItIsAnswered_andNobodyWritesThisNodesRow() throws Exception {
    ActorRef<DiscoveryCommand> discovery = start();

    heard(KnownRows.table(KnownRows.row(PEER, 1, "f", true)));
    assertThat(directory.view().interestedPeers("f")).containsExactly(PEER);
    heard(KnownRows.table(KnownRows.row(SELF, 99, "g", true)));
    assertThat(directory.view().runsHere("g")).isFalse();

    discovery.tell(new DiscoveryCommand.PeerRemoved(PEER, false));
    settle(discovery);
    assertThat(directory.view().interestedPeers("f")).as("others may see it").containsExactly(PEER);
    discovery.tell(new DiscoveryCommand.PeerRemoved(PEER, true));
    settle(discovery);
    assertThat(directory.view().interestedPeers("f")).isEmpty();
    assertThat(directory.view().isGone(PEER)).isTrue();
  }

  @Test
  void nodeOfWhichNothingIsHeardForLong_isForgotten_andWhoeverWaitsForItIsTold() throws Exception {
    ActorRef<DiscoveryCommand> discovery = start(TestNodes.settings("peers.forget-after = 30 s"));
    NodeId other = TestNodes.id(3);
    heard(KnownRows.table(KnownRows.row(PEER, 1, "f", true), KnownRows.row(other, 1, "f", true)));

    ExpectedLog.of(
        () -> {
          for (int i = 0; i < 7; i++) {
            strategy.receiver().alive(other);
            settle(discovery);
            passes(discovery, settings.functions().checkInterval());
          }
        },
        "node " + PEER + " has been offline for");

    assertThat(directory.view().interestedPeers("f")).containsExactly(other);
    assertThat(gone).containsExactly(PEER);
  }

  @Test
  void nodeThatTheOthersTakeForGone_saysSo_once() throws Exception {
    start();
    heard(KnownRows.gone(SELF, 5));
    heard(KnownRows.gone(SELF, 5));

    assertThat(forgotten).hasSize(1);
  }

  @Test
  void whatRunsOnANodeThatIsForgotten_runsOnUnderTheNextId_withWhatIsToldMeanwhile()
      throws Exception {
    ActorRef<DiscoveryCommand> discovery = start();
    register(discovery, "f", "pod-1");
    heard(KnownRows.gone(SELF, 5));
    CompletableFuture<Boolean> meanwhile = new CompletableFuture<>();
    discovery.tell(new DiscoveryCommand.Register("f", "pod-2", "node", "10.0.0.1", meanwhile));

    before = forgotten.get(0);
    successor.complete(start()::tell);

    assertThat(meanwhile.get(20, TimeUnit.SECONDS)).isTrue();
    assertThat(directory.view().ownRow().getFunctions(0).getRuns()).isTrue();
    assertThat(directory.view().ownRow().getFunctions(0).getInstancesList())
        .extracting(FunctionInstance::getPod)
        .containsExactly("pod-1", "pod-2");
    assertThat(unregister(discovery, "f", "pod-1")).isTrue();
  }

  @Test
  void functionWhoseLastCopyWasDropped_isHeldNoMore_unlessThereIsAnotherByThen() throws Exception {
    ActorRef<DiscoveryCommand> discovery = start();
    discovery.tell(new DiscoveryCommand.Held("f"));
    holding.add("f");
    discovery.tell(new DiscoveryCommand.Released("f"));
    settle(discovery);
    assertThat(directory.view().ownRow().getFunctionsList()).hasSize(1);

    holding.clear();
    discovery.tell(new DiscoveryCommand.Released("f"));
    settle(discovery);

    assertThat(directory.view().ownRow().getFunctionsList()).isEmpty();
  }

  @Test
  void row_isToldOnlyWhenItChanged() throws Exception {
    ActorRef<DiscoveryCommand> discovery = start();
    discovery.tell(new DiscoveryCommand.Held("f"));
    discovery.tell(new DiscoveryCommand.Held("f"));
    uses.joined("f").touch();
    uses.joined("f").touch();
    passes(discovery, Duration.ofSeconds(20));

    assertThat(strategy.published).extracting(FunctionRow::getVersion).containsExactly(1L, 2L, 3L);
  }

  /** The actor, set up: what it tells itself then comes before whatever the test tells it. */
  private ActorRef<DiscoveryCommand> start() throws Exception {
    return start(settings);
  }

  private ActorRef<DiscoveryCommand> start(NodeSettings of) throws Exception {
    ActorRef<DiscoveryCommand> discovery = KIT.spawn(FunctionDiscoveryActor.of(FunctionsCore.of(
        new FunctionScope(
            SELF,
            1,
            before,
            of,
            uses,
            directory,
            new OrderedCopies(() -> {}),
            strategy,
            new LimitCounts()),
        new FunctionsCore.Listeners(
            this::handOver, ended::add, holding::contains, gone::add, this::forgotten))));
    settle(discovery);
    return discovery;
  }

  private void passes(ActorRef<DiscoveryCommand> discovery, Duration duration) throws Exception {
    clock.addAndGet(duration.toMillis());
    KIT.passes(settings.functions().checkInterval());
    settle(discovery);
  }

  /** Everything told before is handled, and what the actor told itself meanwhile. */
  private static void settle(ActorRef<DiscoveryCommand> discovery) throws Exception {
    unregister(discovery, "nobody's", "nobody");
    unregister(discovery, "nobody's", "nobody");
  }

  private CompletionStage<Mailbox<DiscoveryCommand>> forgotten(FunctionRow ran) {
    forgotten.add(ran);
    return successor;
  }

  private void handOver(String function, Runnable handedOver) {
    handovers.add(handedOver);
    if (peersAnswer) {
      handedOver.run();
    }
  }

  private void heard(FunctionTable table) throws Exception {
    CompletableFuture<Void> counted = new CompletableFuture<>();
    strategy.receiver().heard(table, () -> counted.complete(null));
    counted.get(20, TimeUnit.SECONDS);
  }

  private static boolean register(ActorRef<DiscoveryCommand> discovery, String function, String pod)
      throws Exception {
    CompletableFuture<Boolean> reply = new CompletableFuture<>();
    discovery.tell(new DiscoveryCommand.Register(function, pod, "node", "10.0.0.1", reply));
    return reply.get(20, TimeUnit.SECONDS);
  }

  private static boolean unregister(
      ActorRef<DiscoveryCommand> discovery, String function, String pod) throws Exception {
    CompletableFuture<Boolean> reply = new CompletableFuture<>();
    discovery.tell(new DiscoveryCommand.Unregister(function, pod, reply));
    return reply.get(20, TimeUnit.SECONDS);
  }
}
