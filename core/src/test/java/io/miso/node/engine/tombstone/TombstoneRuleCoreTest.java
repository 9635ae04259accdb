package io.miso.node.engine.tombstone;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.TestNodes;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Durability;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** When what a deletion left goes. */
final class TombstoneRuleCoreTest {
  private static final NodeId ONE = TestNodes.id(1);
  private static final NodeId TWO = TestNodes.id(2);
  private static final ReplicaId REPLICA = new ReplicaId(1, 1, 1);

  private final AtomicLong nowMs = new AtomicLong();
  private final TombstoneRule rule =
      new TombstoneRule(nowMs::get, Duration.ofMinutes(1), TombstoneRule.Relayed.NONE);

  @Test
  void whatNobodyElseEverHad_goesAtOnce_whoeverHoldsTheFunction() {
    CrdtHandle copy = copy(CrdtType.PNCOUNTER);
    publish(copy, added(), 1);
    assertThat(rule.mayGo(copy, holders())).as("it is live").isFalse();

    publish(copy, deleted(), 2);

    assertThat(rule.mayGo(copy, holders(ONE, TWO))).isTrue();
  }

  @Test
  void whatOthersMayHave_goesOnceAllHoldersHaveIt_reachableOrNot_andItRested() {
    CrdtHandle copy = copy(CrdtType.PNCOUNTER);
    copy.share();
    publish(copy, added(), 1);
    copy.isWith(TWO, 1);
    publish(copy, deleted(), 2);
    copy.isWith(ONE, 2);
    nowMs.set(40_000);
    assertThat(rule.mayGo(copy, holders(ONE, TWO)))
        .as("one has an older version")
        .isFalse();
    assertThat(rule.mayGo(copy, holders(ONE))).isTrue();

    copy.isWith(TWO, 2);

    assertThat(rule.mayGo(copy, holders(ONE, TWO))).isTrue();
    nowMs.set(20_000);
    assertThat(rule.mayGo(copy, holders(ONE, TWO))).as("a row may be under way").isFalse();
  }

  @Test
  void whatIsWrittenAgain_isNeeded_andWhoHadIt_isAskedAnew() {
    CrdtHandle copy = copy(CrdtType.PNCOUNTER);
    copy.share();
    publish(copy, deleted(), 2);
    copy.isWith(ONE, 2);
    publish(copy, added(), 3);
    nowMs.set(40_000);
    assertThat(rule.mayGo(copy, holders(ONE))).isFalse();

    publish(copy, deleted(), 4);

    assertThat(rule.mayGo(copy, holders(ONE))).isFalse();
  }

  private static PNCounter added() {
    return PNCounter.empty().add(REPLICA, 3).state();
  }

  private static PNCounter deleted() {
    return added().delete().state();
  }

  private static Holders holders(NodeId... peers) {
    return new Holders(true, List.of(peers), List.of(peers));
  }

  private static CrdtHandle copy(CrdtType type) {
    return new CrdtHandle(
        new CrdtKey(ObjectKey.defaultOf("f"), "name", type),
        Durability.NONE,
        Published.empty(type, true));
  }

  private static void publish(CrdtHandle copy, Crdt<?> state, long version) {
    copy.publish(new Published(state, true, version, 0, REPLICA, 0), state);
  }
}
