package io.miso.node.engine.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.node.TestNodes;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Update;
import io.miso.node.settings.LimitCounts;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class BoundedCounterUpdatesCoreTest {
  private static final ReplicaId REPLICA = new ReplicaId(1, 2, 1);
  private static final NodeId OTHER = new NodeId(3, 4);
  private static final ReplicaId OTHER_REPLICA = new ReplicaId(3, 4, 1);

  private final UpdateRules rules = new UpdateRules(
      TestNodes.settings("").limits(), TestNodes.stamps(() -> 1_000), new LimitCounts());

  @Test
  void boundedCounter_isCountedDownWithinTheRightsOfItsReplica() throws Exception {
    Crdt<?> counter = CrdtType.BOUNDED_COUNTER.empty();
    counter = rules.apply(counter, new Update.CounterAdd(5), REPLICA).state();

    Refused refused = refused(counter, new Update.CounterSubtract(6));
    assertThat(refused.reason()).isEqualTo(Reason.RIGHTS);
    assertThat(refused.message()).contains("5").contains("6");
    assertThat(((BoundedCounter)
                rules.apply(counter, new Update.CounterSubtract(5), REPLICA).state())
            .value())
        .isZero();
  }

  @Test
  void rights_goToTheLatestCopyOfANodeThatHasWritten() throws Exception {
    ReplicaId later = new ReplicaId(OTHER.high(), OTHER.low(), 7);
    BoundedCounter counter = BoundedCounter.empty().increment(REPLICA, 5).state();
    counter = counter.increment(OTHER_REPLICA, 1).state().increment(later, 1).state();

    BoundedCounter after = (BoundedCounter)
        rules.apply(counter, new Update.RightsTransfer(OTHER, 4), REPLICA).state();

    assertThat(after.rights(later)).isEqualTo(5);
    assertThat(after.rights(OTHER_REPLICA)).isEqualTo(1);
    assertThat(after.rights(REPLICA)).isEqualTo(1);
    assertThat(after.value()).isEqualTo(7);
  }

  @Test
  void rights_goToNobodyWhoHasNotWritten_norToOneself_norBeyondWhatThereIs() {
    BoundedCounter counter = BoundedCounter.empty().increment(REPLICA, 5).state();
    NodeId self = new NodeId(REPLICA.nodeHigh(), REPLICA.nodeLow());

    assertThat(refused(counter, new Update.RightsTransfer(OTHER, 1)))
        .returns(Reason.INVALID, Refused::reason)
        .returns("to_node_id", Refused::field);
    assertThat(refused(counter, new Update.RightsTransfer(self, 1)).field())
        .isEqualTo("to_node_id");
    assertThat(refused(counter, new Update.RightsTransfer(OTHER, 6)).reason())
        .isEqualTo(Reason.RIGHTS);
    assertThat(refused(counter, new Update.RightsTransfer(OTHER, 0)).field()).isEqualTo("amount");
  }

  @Test
  void transferByName_needsExactlyOneOtherNodeOfThatName() throws Exception {
    BoundedCounter counter = BoundedCounter.empty().increment(REPLICA, 5).state();
    NodeId third = new NodeId(5, 6);
    Map<String, List<NodeId>> peers = Map.of(
        "kiosk", List.of(OTHER),
        "twin", List.of(OTHER, third),
        "here", List.of(third),
        "offline", List.of(third));
    Recipients recipients = new Recipients(
        "here",
        name -> peers.getOrDefault(name, List.of()),
        Map.of(OTHER, OTHER_REPLICA),
        List.of());

    Crdt<?> after = rules
        .moveRights(counter, Update.OfRights.transfer("kiosk", 2), REPLICA, recipients)
        .state();
    assertThat(((BoundedCounter) after).rights(OTHER_REPLICA)).isEqualTo(2);
    Map.of(
            "twin",
            "ambiguous node name 'twin': it belongs to " + OTHER + " and " + third,
            "here",
            "it belongs to this node and " + third,
            "nobody",
            "unknown node 'nobody'",
            "offline",
            "'offline': it has never used this counter",
            "n".repeat(5_000),
            "a node name must have 1 to")
        .forEach((name, message) -> assertThat(catchThrowableOfType(
                UpdateRules.RefusedException.class,
                () -> rules.moveRights(
                    counter, Update.OfRights.transfer(name, 2), REPLICA, recipients)))
            .hasMessageContaining(message)
            .returns("to_node_id", thrown -> thrown.refused().field()));
  }

  private Refused refused(Crdt<?> state, Update update) {
    UpdateRules.RefusedException thrown = catchThrowableOfType(
        UpdateRules.RefusedException.class, () -> rules.apply(state, update, REPLICA));
    return thrown.refused();
  }
}
