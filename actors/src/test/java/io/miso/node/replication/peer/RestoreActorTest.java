package io.miso.node.replication.peer;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.miso.node.ActorTestKitExtension;
import io.miso.node.TestNodes;
import io.miso.node.actor.CoreActor;
import io.miso.node.function.KnownRows;
import io.miso.node.replication.exchange.Restore;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class RestoreActorTest {
  @RegisterExtension
  static final ActorTestKitExtension KIT = new ActorTestKitExtension();

  private final TestScope node =
      new TestScope(KIT, KnownRows.running(TestNodes.id(1), "f", TestNodes.id(2), TestNodes.id(3)));
  private final PeerTable table = new PeerTable();
  private final TestProbe<PeerCore.Command> two = peer(2);
  private final TestProbe<PeerCore.Command> three = peer(3);
  private final TestProbe<String> proceeded = KIT.probe();

  @Test
  void nobodyIsAsked_beforeTheFirstRoundIsOver() {
    restore("f");
    two.expectNoMessage(Duration.ZERO);

    node.firstRound.complete(null);

    asked(two);
    asked(three);
  }

  @Test
  void firstFullState_endsTheRestore() {
    node.firstRound.complete(null);
    restore("f");
    asked(three);

    asked(two).answered().accept(true);

    proceeded.expectMessage("proceeded");
  }

  @Test
  void answerWithoutState_isNotTheEnd_unlessItIsTheLast() {
    node.firstRound.complete(null);
    restore("f");
    asked(two).answered().accept(false);
    proceeded.expectNoMessage(Duration.ZERO);

    asked(three).answered().accept(false);

    proceeded.expectMessage("proceeded");
  }

  @Test
  void timeout_endsTheRestore_andALateAnswerIsHarmless() {
    node.firstRound.complete(null);
    ActorRef<Consumer<Restore>> restore = restore("f");
    PeerCore.Ask late = asked(two);
    asked(three);

    KIT.passes(node.settings.restore().timeout());
    proceeded.expectMessage("proceeded");
    proceeded.expectTerminated(restore);
    late.answered().accept(true);

    proceeded.expectNoMessage(Duration.ZERO);
  }

  @Test
  void functionThatNobodyHolds_isRestoredAtOnce() {
    node.firstRound.complete(null);
    restore("nobody's");

    proceeded.expectMessage("proceeded");
  }

  private ActorRef<Consumer<Restore>> restore(String function) {
    return KIT.spawn(CoreActor.create(runner -> new RestoreCore(
        node.scope,
        table,
        io.miso.node.operation.ObjectKey.defaultOf(function),
        "name",
        () -> proceeded.ref().tell("proceeded"),
        runner)));
  }

  private TestProbe<PeerCore.Command> peer(long number) {
    TestProbe<PeerCore.Command> probe = KIT.probe();
    table.put(TestNodes.peer(number), CoreActor.mailbox(probe.ref()));
    return probe;
  }

  private static PeerCore.Ask asked(TestProbe<PeerCore.Command> peer) {
    PeerCore.Ask ask = peer.expectMessageClass(PeerCore.Ask.class);
    assertThat(ask.name()).isEqualTo("name");
    return ask;
  }
}
