package io.miso.node.engine.rights;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.node.TestNodes;
import io.miso.node.engine.debounce.Debounce.Delta;
import io.miso.node.engine.debounce.ReplicationIntervals;
import io.miso.node.engine.replica.CrdtCopy;
import io.miso.node.engine.replica.NameSlot;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.WrittenDisk;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.engine.types.UpdateRules;
import io.miso.node.function.FunctionUses;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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
  private final Unheard unheard = new Unheard();
  private final CrdtCopy copy = copy(
      BoundedCounter.empty().increment(RICH, 1_000).state().increment(POOR, 10).state());
  private final RightsFetch fetch = new RightsFetch(copy, () -> 0, 1_000, asked);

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
    copy.apply(new Update.CounterAdd(10));
    assertThat(fetch.holds(FIVE, Long.MAX_VALUE)).isFalse();
    births.renew(TestNodes.id(9));

    assertThat(fetch.holds(FIVE, Long.MAX_VALUE)).isTrue();
    assertThat(Objects.requireNonNull(asked.last).asker()).isEqualTo(new ReplicaId(0, 9, 1));
  }

  /** Else a crash would take the id back, and the rights with it. */
  @Test
  void idThatIsToHaveRights_isInWhatIsWrittenNext_ofALargeStateAsWell() {
    CrdtHandle handle = new CrdtHandle(
        KEY, new NameSlot(), new FunctionUses(() -> 0, 1).joined("shop"), new WrittenDisk(), true);
    unheard.handle = handle;
    BoundedCounter large = BoundedCounter.empty();
    for (int birth = 1; birth <= 1_000; birth++) {
      large = large.increment(new ReplicaId(6, 6, birth), 1).state();
    }
    copy.join(large);
    handle.saved(handle.takeUnsaved().published());
    copy.join(large.increment(RICH, 2_000).state());
    ReplicaId claimed = copy.claim();

    assertThat(handle.takeUnsaved().replica()).isEqualTo(claimed);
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

  private CrdtCopy copy(BoundedCounter state) {
    NodeSettings settings = TestNodes.settings("");
    CrdtCopy.Scope scope = new CrdtCopy.Scope(
        births,
        () -> 1,
        new UpdateRules(settings.limits(), TestNodes.stamps(() -> 0), new LimitCounts()),
        new ReplicationIntervals(settings, new LimitCounts()),
        Duration.ofSeconds(2),
        () -> 0,
        Optional::empty);
    return new CrdtCopy(
        KEY,
        new NameSlot(),
        new SessionRecords(),
        scope,
        new Published(state, true, 1, 1, null, 0),
        unheard);
  }

  private static final class Asked implements RightsFetch.Effects {
    private final List<NodeId> nodes = new ArrayList<>();
    private @Nullable RightsQuestion last;

    @Override
    public void ask(RightsQuestion question, long number) {
      nodes.add(question.giver());
      last = question;
    }

    @Override
    public void startDeadline(long ms, long wait) {}

    @Override
    public Holders holders() {
      return new Holders(true, List.of(), List.of());
    }

    @Override
    public void offer(NodeId peer) {}
  }

  /** Nobody is told of the copy but a handle, where there is one. */
  private static final class Unheard implements CrdtCopy.Effects {
    private @Nullable CrdtHandle handle;

    @Override
    public void publish(Published latest, @Nullable Crdt<?> delta) {
      if (handle != null) {
        handle.publish(latest, delta);
      }
    }

    @Override
    public void decided(Crdt<?> state, @Nullable ReplicaId replica) {}

    @Override
    public void held() {}

    @Override
    public void send(Delta delta) {}

    @Override
    public void startDebounce(Duration interval) {}

    @Override
    public void stopDebounce() {}

    @Override
    public void leaveTogether(Runnable left) {}

    @Override
    public void askPeers() {}

    @Override
    public void confirm(NodeId peer) {}

    @Override
    public void conflict(List<CrdtType> types) {}

    @Override
    public void impersonated() {}
  }
}
