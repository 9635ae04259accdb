package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.OBJECT;
import static io.miso.node.engine.object.TestEngine.counter;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.LocalChange;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.outbox.LogReview;
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.replication.outbox.Outgoing;
import io.miso.node.replication.outbox.RecordedLosses;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replication gets a prefix of each object's history. */
final class SendOrderCoreTest {
  private static final CrdtKey FIRST = counter("first");
  private static final CrdtKey SECOND = counter("second");
  private static final Update ADD = new Update.CounterAdd(1);

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 100_000})
  void changesOfAnObject_leaveTogether_whicheverCrdtsAreActive(int activateAfter) {
    TestEngine node = new TestEngine("engine.activate-after = " + activateAfter);
    node.increment(FIRST);
    node.increment(FIRST);
    node.time.passes(150);
    node.increment(SECOND);
    node.increment(FIRST);

    node.time.passes(50);

    assertThat(sent(node)).containsExactly(List.of(FIRST, SECOND));
  }

  @Test
  void flushOfOneCrdt_takesTheEarlierChangesAlong() {
    TestEngine node = new TestEngine("");
    node.increment(FIRST);
    node.increment(SECOND);

    node.engine.flush(OBJECT, SECOND, () -> {});

    assertThat(sent(node)).containsExactly(List.of(FIRST, SECOND));
  }

  @Test
  void crdtWithAShorterInterval_takesTheEarlierChangesAlong() {
    TestEngine node = withInterval(SECOND, 10);
    node.increment(FIRST);
    node.increment(SECOND);

    node.time.passes(10);

    assertThat(sent(node)).containsExactly(List.of(FIRST, SECOND));
  }

  @Test
  void crdtWithAShorterInterval_delaysNoEarlierChange() {
    TestEngine node = withInterval(SECOND, 10);
    node.increment(FIRST);
    node.time.passes(199);
    node.increment(SECOND);

    node.time.passes(1);

    assertThat(sent(node)).containsExactly(List.of(FIRST, SECOND));
  }

  @Test
  void crdtWithALongerInterval_isHeldBack_andDoesNotOvertake() {
    TestEngine node = withInterval(FIRST, 1_000);
    node.increment(FIRST);
    node.increment(SECOND);
    node.time.passes(990);
    assertThat(sent(node)).containsExactly(List.of(SECOND));

    node.increment(SECOND);
    node.time.passes(10);

    assertThat(sent(node)).containsExactly(List.of(SECOND), List.of(SECOND, FIRST));
  }

  @Test
  void crdtWithALongerInterval_leavesWithItsTransaction() {
    TestEngine node = withInterval(FIRST, 1_000);
    node.objects.batch(Map.of(FIRST, ADD, SECOND, ADD), (key, state) -> {}, () -> {});

    node.time.passes(200);

    assertThat(node.replication.together)
        .singleElement()
        .satisfies(frame -> assertThat(frame).containsOnlyKeys(FIRST, SECOND));
  }

  @Test
  void deletionThatIsHeldBack_leavesBeforeTheNextTypeOfItsName() {
    TestEngine node = withInterval(FIRST, 1_000);
    CrdtKey successor = new CrdtKey(OBJECT, FIRST.name(), CrdtType.OR_SET);
    node.join(FIRST, 5);
    node.apply(FIRST, new Update.Delete());
    node.apply(successor, new Update.SetAdd(Value.of("a")));

    node.time.passes(200);

    assertThat(sent(node)).containsExactly(List.of(FIRST, successor));
  }

  @Test
  void deletion_leavesBeforeATransactionThatGivesItsNameAnotherType() {
    TestEngine node = new TestEngine("");
    CrdtKey successor = new CrdtKey(OBJECT, FIRST.name(), CrdtType.OR_SET);
    node.join(FIRST, 5);
    node.apply(FIRST, new Update.Delete());
    node.objects.batch(
        Map.of(successor, new Update.SetAdd(Value.of("a")), SECOND, ADD),
        (key, state) -> {},
        () -> {});

    node.time.passes(200);

    assertThat(sent(node).get(0)).startsWith(FIRST).contains(successor);
  }

  @Test
  void unsavedName_isRecent_howeverLongItsCommitTakes() throws IOException {
    TestEngine node = TestEngine.withDisk("");
    node.increment(FIRST);
    node.time.passes(5_000);

    assertThat(Copies.in(node.objects.table())
            .isRecent(Frames.address(OBJECT, FIRST.name()), node.time.nowMs))
        .isTrue();
  }

  @Test
  void nameThatOnlyAPeerHasChanged_needsNoCommitBeforeItsFetchIsAnswered() throws IOException {
    TestEngine node = TestEngine.withDisk("");
    Copies copies = Copies.in(node.objects.table());
    CrdtAddress name = Frames.address(OBJECT, FIRST.name());

    node.join(FIRST, 5);
    assertThat(copies.isRecent(name, node.time.nowMs)).isFalse();
    assertThat(copies.areOwnChangesSaved(name)).isTrue();

    node.increment(FIRST);
    node.join(FIRST, 6);
    assertThat(copies.isRecent(name, node.time.nowMs)).isTrue();
    assertThat(copies.areOwnChangesSaved(name)).isFalse();
  }

  @Test
  void repairOfAName_sendsTheDeletionOfItsPreviousTypeFirst() {
    TestEngine node = new TestEngine("");
    CrdtKey successor = new CrdtKey(OBJECT, FIRST.name(), CrdtType.OR_SET);
    node.join(FIRST, 5);
    node.apply(FIRST, new Update.Delete());
    node.apply(successor, new Update.SetAdd(Value.of("a")));
    Copies copies = Copies.in(node.objects.table());
    Outbox outbox = new Outbox(
        new Outbox.Bounds(1, 1 << 20, 1 << 20, 1_000),
        false,
        new LogReview(copies, Duration.ofMinutes(1)),
        new RecordedLosses());

    outbox.addFull(successor);

    Outgoing.Shipment batch =
        (Outgoing.Shipment) outbox.next(copies::snapshot, 0).orElseThrow();
    assertThat(batch.items()).extracting(Outgoing.Item::key).containsExactly(FIRST, successor);
  }

  @Test
  void deletionBeforeTheCommit_neitherOvertakesNorWithholdsTheEarlierChange() throws IOException {
    TestEngine node = TestEngine.withDisk("");
    node.increment(FIRST);
    node.time.passes(200);
    node.increment(SECOND);
    node.apply(FIRST, new Update.Delete());

    node.commit();
    assertThat(sent(node)).containsExactly(List.of(FIRST));
    assertThat(node.replication.calls.get(0).get(0).after().isLive()).isTrue();

    node.time.passes(200);
    node.commit();
    assertThat(sent(node)).containsExactly(List.of(FIRST), List.of(SECOND, FIRST));
  }

  @Test
  void flushOfAName_reportsTheStateThatTheSentChangesLeadTo() throws IOException {
    TestEngine node = TestEngine.withDisk("");
    node.increment(FIRST);
    node.increment(SECOND);
    long versionAtFlush = node.replica(SECOND).published().version();
    List<Published> reported = new ArrayList<>();

    node.engine.flushName(OBJECT, SECOND.name(), states -> reported.addAll(states.values()));
    node.increment(SECOND);
    assertThat(reported).isEmpty();
    node.commit();

    assertThat(sent(node)).containsExactly(List.of(FIRST, SECOND));
    assertThat(reported).extracting(Published::version).containsExactly(versionAtFlush);
  }

  @Test
  void flushOfAName_sendsNothingEarly_ifNoOtherNameHasChanged() throws IOException {
    TestEngine node = TestEngine.withDisk("");
    node.increment(FIRST);
    List<Published> reported = new ArrayList<>();

    node.engine.flushName(OBJECT, FIRST.name(), states -> reported.addAll(states.values()));
    assertThat(reported).isEmpty();
    node.commit();

    assertThat(sent(node)).isEmpty();
    assertThat(reported)
        .extracting(Published::version)
        .containsExactly(node.replica(FIRST).published().version());

    node.time.passes(200);
    node.commit();
    assertThat(sent(node)).containsExactly(List.of(FIRST));
  }

  private static TestEngine withInterval(CrdtKey key, long ms) {
    TestEngine node = new TestEngine("");
    node.objects.setInterval(key, Duration.ofMillis(ms));
    return node;
  }

  private static List<List<CrdtKey>> sent(TestEngine node) {
    return node.replication.calls.stream().map(SendOrderCoreTest::keys).toList();
  }

  private static List<CrdtKey> keys(List<LocalChange> changes) {
    return changes.stream().map(change -> change.replica().key()).toList();
  }
}
