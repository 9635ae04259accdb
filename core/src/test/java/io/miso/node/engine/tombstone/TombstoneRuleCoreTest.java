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
  void sharedTombstone_goesOnceTheHorizonHasReachedIt_andItRested() {
    CrdtHandle copy = copy(CrdtType.PNCOUNTER);
    copy.share();
    publish(copy, deleted(), 2);
    check(0, 2);
    check(29_999, 2);
    assertThat(rule.mayGo(copy, horizon(2))).as("a message may be in flight").isFalse();

    check(30_000, 2);

    assertThat(rule.mayGo(copy, horizon(1))).isFalse();
    assertThat(rule.mayGo(copy, holders(ONE, TWO))).isFalse();
    assertThat(rule.mayGo(copy, horizon(2))).isTrue();
  }

  @Test
  void secondDeletion_needsItsOwnRestAndHorizon() {
    CrdtHandle copy = copy(CrdtType.PNCOUNTER);
    copy.share();
    publish(copy, deleted(), 2);
    check(0, 2);
    publish(copy, added(), 3);
    check(40_000, 3);
    assertThat(rule.mayGo(copy, horizon(9))).as("it is live").isFalse();

    publish(copy, deleted(), 4);
    check(41_000, 4);
    assertThat(rule.mayGo(copy, horizon(9))).isFalse();

    check(71_000, 4);
    assertThat(rule.mayGo(copy, horizon(3))).isFalse();
    assertThat(rule.mayGo(copy, horizon(4))).isTrue();
  }

  @Test
  void bound_isTheLowerOfTheHorizonAndTheRestedNumber() {
    check(0, 5);
    check(30_000, 8);

    assertThat(rule.bound(horizon(3))).isEqualTo(3);
    assertThat(rule.bound(horizon(7))).isEqualTo(5);
  }

  @Test
  void tombstone_isOverdueAfterOneRetention() {
    check(0, 5);
    check(59_999, 8);
    assertThat(rule.isOverdue(5)).isFalse();

    check(60_000, 8);

    assertThat(rule.isOverdue(5)).isTrue();
    assertThat(rule.isOverdue(6)).isFalse();
  }

  @Test
  void withOtherSites_theirConfirmationsAreNeededToo() {
    TombstoneRule ofSites =
        new TombstoneRule(nowMs::get, Duration.ofMinutes(1), new TombstoneRule.Relayed() {
          @Override
          public boolean isNeeded() {
            return true;
          }

          @Override
          public boolean haveAll(CrdtKey key, boolean isWithPeers, long number) {
            return isWithPeers && number <= 3;
          }
        });
    CrdtKey key = new CrdtKey(ObjectKey.defaultOf("f"), "n", CrdtType.PNCOUNTER);
    ofSites.noteNumber(5);
    assertThat(ofSites.mayGo(key, 3, horizon(9))).as("it has not rested").isFalse();
    nowMs.set(30_000);
    ofSites.noteNumber(5);

    assertThat(ofSites.mayGo(key, 3, horizon(9))).isTrue();
    assertThat(ofSites.mayGo(key, 4, horizon(9))).isFalse();
    assertThat(ofSites.mayGo(key, 3, horizon(2))).isFalse();
    assertThat(ofSites.bound(horizon(2))).isEqualTo(5);
  }

  private void check(long atMs, long lastNumber) {
    nowMs.set(atMs);
    rule.noteNumber(lastNumber);
  }

  private static Holders horizon(long number) {
    return new Holders(true, List.of(ONE), List.of(ONE, TWO), number);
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
    Published next = Published.of(state, true, version, 0, REPLICA, 0);
    copy.setNumber(version, next);
    copy.publish(next, state);
  }
}
