package io.miso.node.engine.rights;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.node.Effort;
import io.miso.node.TestNodes;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.RecordedTarget;
import io.miso.node.engine.replica.ReplicaUpdater;
import io.miso.node.engine.table.QueuedChange;
import io.miso.node.engine.table.WrittenDisk;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class RightsFetchCoreTest {
  private static final ReplicaId RICH = new ReplicaId(7, 7, 1);
  private static final ReplicaId POOR = new ReplicaId(8, 8, 1);
  private static final NodeId RICH_NODE = new NodeId(7, 7);
  private static final NodeId POOR_NODE = new NodeId(8, 8);
  private static final List<Update> FIVE = List.of(new Update.CounterSubtract(5));
  private static final CrdtKey KEY =
      new CrdtKey(ObjectKey.defaultOf("shop"), "stock", CrdtType.BOUNDED_COUNTER);

  private final Births births = new Births(TestNodes.id(1));
  private final Asked asked = new Asked();
  private final WrittenDisk disk = new WrittenDisk();
  private final RecordedTarget handle = new RecordedTarget(
      KEY,
      disk,
      Published.of(
          BoundedCounter.empty()
              .increment(RICH, 1_000)
              .state()
              .increment(POOR, 10)
              .state(),
          true,
          1,
          1,
          null,
          0));
  private final ReplicaUpdater copy = handle.updater(births, () -> 0);
  private long nowMs;
  private final RightsFetch fetch = new RightsFetch(copy, () -> nowMs, 1_000, asked);

  @Test
  void askingAheadInVain_refusesNobody() {
    fetch.lookAhead();
    assertThat(asked.nodes).containsExactly(RICH_NODE);
    sellsOut(RICH, 1_000);
    assertThat(fetch.answered(1)).isFalse();

    assertThat(fetch.holds(FIVE, Long.MAX_VALUE)).isTrue();
    assertThat(asked.nodes).containsExactly(RICH_NODE, POOR_NODE);
  }

  @Test
  void whoDoesNotAnswer_isAskedLast() {
    assertThat(fetch.holds(FIVE, Long.MAX_VALUE)).isTrue();
    assertThat(fetch.overdue(1)).isTrue();

    assertThat(fetch.holds(FIVE, Long.MAX_VALUE)).isTrue();
    assertThat(asked.nodes).containsExactly(RICH_NODE, POOR_NODE);
    assertThat(fetch.answered(3)).isFalse();
    assertThat(asked.nodes).containsExactly(RICH_NODE, POOR_NODE, RICH_NODE);
  }

  @Test
  void twoSilentHolders_areAskedOnceEach_andThenNothingWaits() {
    assertThat(timeoutsUntilRefusal()).isEqualTo(2);

    assertThat(asked.nodes).containsExactly(RICH_NODE, POOR_NODE);
  }

  @Test
  void manySilentHolders_costOneTimeoutEach_andLaterOperationsOnlyOne() {
    int holders = Effort.of(70, 300);
    for (int node = 100; node < 100 + holders; node++) {
      copy.join(
          BoundedCounter.empty().increment(new ReplicaId(node, node, 1), 1).state());
    }
    assertThat(timeoutsUntilRefusal()).isEqualTo(holders + 2);

    nowMs += 10_000;
    assertThat(timeoutsUntilRefusal()).isEqualTo(1);
  }

  @Test
  void silentHolders_takeTurns_soOneThatRecoversIsFound() {
    timeoutsUntilRefusal();
    nowMs += 10_000;
    timeoutsUntilRefusal();
    nowMs += 10_000;

    assertThat(fetch.holds(FIVE, Long.MAX_VALUE)).isTrue();

    assertThat(asked.nodes).containsExactly(RICH_NODE, POOR_NODE, RICH_NODE, POOR_NODE);
  }

  @Test
  void silentHolderWithoutRights_isForgotten() {
    timeoutsUntilRefusal();
    sellsOut(RICH, 1_000);
    nowMs += 10_000;
    timeoutsUntilRefusal();
    copy.join(((BoundedCounter) copy.state()).increment(RICH, 2).state());
    copy.join(BoundedCounter.empty().increment(new ReplicaId(9, 9, 1), 1).state());

    assertThat(fetch.holds(FIVE, Long.MAX_VALUE)).isTrue();

    assertThat(asked.nodes).last().isEqualTo(RICH_NODE);
  }

  @Test
  void whereAllRefused_nothingWaitsForAWhile() {
    assertThat(fetch.holds(FIVE, Long.MAX_VALUE)).isTrue();
    assertThat(fetch.answered(1)).isFalse();
    assertThat(fetch.answered(2)).isTrue();

    assertThat(fetch.holds(FIVE, Long.MAX_VALUE)).isFalse();
    assertThat(asked.nodes).hasSize(2);
  }

  /** It gives half of what it has, and the other half where more is needed. */
  @Test
  void whoIsAskedAhead_isAskedAgain_forAnOperationThatNeedsMore() {
    fetch.lookAhead();
    List<Update> most = List.of(new Update.CounterSubtract(900));
    assertThat(fetch.holds(most, Long.MAX_VALUE)).isTrue();
    assertThat(gives(RICH)).isFalse();
    assertThat(asked.nodes).containsExactly(RICH_NODE, RICH_NODE);
    assertThat(gives(RICH)).isTrue();

    assertThat(fetch.holds(most, Long.MAX_VALUE)).isFalse();
    assertThat(fetch.isOpen()).isFalse();
  }

  @Test
  void whatWasFetchedAhead_andIsSoldBeforeItComes_refusesNobody() {
    sellsOut(POOR, 10);
    fetch.lookAhead();
    assertThat(fetch.answered(1)).isFalse();

    assertThat(fetch.holds(FIVE, Long.MAX_VALUE)).isTrue();
  }

  /** A node that leaves offers what it has once. */
  @Test
  void offerThatComesWhileAQuestionIsOpen_isTakenAfterIt() {
    fetch.lookAhead();
    fetch.offered(RICH_NODE);
    gives(RICH);
    gives(RICH);

    assertThat(((BoundedCounter) copy.state()).rights(RICH)).isZero();
    assertThat(fetch.isOpen()).isFalse();
  }

  /** Another node lives under the id of this one, and has its rights. */
  @Test
  void rightsOfAnIdThatIsNotWrittenUnderAnyMore_areNoneOfTheCopy() {
    copy.apply(new Update.CounterAdd(10), null);
    assertThat(fetch.holds(FIVE, Long.MAX_VALUE)).isFalse();
    births.renew(TestNodes.id(9));

    assertThat(fetch.holds(FIVE, Long.MAX_VALUE)).isTrue();
    assertThat(Objects.requireNonNull(asked.last).asker()).isEqualTo(new ReplicaId(0, 9, 2));
  }

  /** Else a crash would take the id back, and the rights with it. */
  @Test
  void idThatIsToHaveRights_isInWhatIsWrittenNext_ofALargeStateAsWell() {
    BoundedCounter large = BoundedCounter.empty();
    for (int birth = 1; birth <= 1_000; birth++) {
      large = large.increment(new ReplicaId(6, 6, birth), 1).state();
    }
    copy.join(large);
    QueuedChange change = disk.closeCommit().get(0);
    change.take(any -> true);
    handle.saved(change);
    copy.join(large.increment(RICH, 2_000).state());
    ReplicaId claimed = copy.claim();

    assertThat(disk.closeCommit().get(0).latest().replica()).isEqualTo(claimed);
  }

  /** Resumes a subtraction without a deadline after each timeout, as the engine does. */
  private int timeoutsUntilRefusal() {
    int timeouts = 0;
    while (fetch.holds(FIVE, Long.MAX_VALUE)) {
      assertThat(++timeouts).as("timeouts of one subtraction").isLessThan(1_000);
      nowMs += 1_000;
      assertThat(fetch.overdue(asked.wait)).isTrue();
    }
    return timeouts;
  }

  /** A peer gives what it is asked for, and says so. */
  private boolean gives(ReplicaId giver) {
    RightsQuestion question = Objects.requireNonNull(asked.last);
    BoundedCounter before = (BoundedCounter) copy.state();
    copy.join(
        before.give(giver, question.asker(), question.era(), question.total()).delta());
    return fetch.answered(asked.nodes.size());
  }

  private void sellsOut(ReplicaId replica, long amount) {
    copy.join(
        ((BoundedCounter) copy.state()).decrement(replica, amount).orElseThrow().state());
  }

  private static final class Asked implements RightsFetch.Effects {
    private final List<NodeId> nodes = new ArrayList<>();
    private @Nullable RightsQuestion last;
    private long wait;

    @Override
    public void ask(RightsQuestion question, long number) {
      nodes.add(question.giver());
      last = question;
    }

    @Override
    public void startDeadline(long ms, long wait) {
      this.wait = wait;
    }

    @Override
    public List<NodeId> successors() {
      return List.of();
    }

    @Override
    public OtherSites otherSites() {
      return OtherSites.NONE;
    }

    @Override
    public void offer(NodeId peer) {}
  }
}
