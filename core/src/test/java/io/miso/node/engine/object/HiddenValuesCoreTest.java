package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.OBJECT;
import static io.miso.node.engine.object.TestEngine.PEER;
import static io.miso.node.engine.object.TestEngine.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.TimedChange;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Step;
import io.miso.node.operation.Update;
import io.miso.node.storage.MemoryDisk;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A set with a deadline, and a peer's counter of the same name. */
class HiddenValuesCoreTest {
  private static final CrdtKey SET = new CrdtKey(OBJECT, "k", CrdtType.OR_SET);
  private static final CrdtKey COUNTER = TestEngine.counter("k");
  private static final long WRITTEN_MS = 500;
  private static final long DEADLINE_MS = 200_000;

  private final MemoryDisk disk = new MemoryDisk();
  private TestEngine node;

  @BeforeEach
  void createSet() throws IOException {
    node = new TestEngine("", TestEngine.storage(disk.mount(), false));
    TimedChange<ORSet> set = TimedChange.of(ORSet.empty(), TimedChange.Context.at(WRITTEN_MS));
    set.write(set.visible().add(PEER, Value.of("a")), PEER, DEADLINE_MS);
    node.join(SET, set.state());
  }

  @Test
  void timer_deletesTheHiddenValue_onPeersToo() throws IOException {
    Crdt<?> counter = joinCounter(WRITTEN_MS);
    node.time.passes(DEADLINE_MS + 5_000);
    node.commit();
    node.time.passes(1_000);

    assertThat(node.replication.published)
        .anyMatch(
            sent -> sent.type() == counter.type() && !Crdt.join(counter, sent).isLive());
    assertThat(visibleType()).isEmpty();
  }

  @Test
  void lookupBeforeTheTimer_findsNothing() {
    joinCounter(WRITTEN_MS);
    assertThat(visibleType()).contains(CrdtType.OR_SET);
    node.time.nowMs = DEADLINE_MS;

    assertThat(visibleType()).isEmpty();
  }

  @Test
  void writeBeforeTheTimer_startsAfresh() {
    joinCounter(WRITTEN_MS);
    node.time.nowMs = DEADLINE_MS;
    node.increment(COUNTER);

    assertThat(node.value(COUNTER)).isEqualTo(1);
  }

  @Test
  void deadlineInThePast_deletesTheHiddenValue() {
    joinCounter(WRITTEN_MS);
    node.apply(SET, new Update.Expire(1, false));

    assertThat(visibleType()).isEmpty();
  }

  @Test
  void writeInTheTransactionThatExpiresTheOwner_isKept() {
    joinCounter(WRITTEN_MS);
    done(node.transact(List.of("k"), both -> {
      both.perform("k", SET.type(), new Step.Change(new Update.Expire(1, false)));
      return both.perform("k", COUNTER.type(), new Step.Change(new Update.CounterAdd(1)));
    }));

    assertThat(visibleType()).contains(CrdtType.PNCOUNTER);
  }

  @Test
  void valueWrittenAfterTheDeadline_isKept_althoughThisClockIsBehind() {
    joinCounter(DEADLINE_MS);
    node.time.passes(DEADLINE_MS + 5_000);

    assertThat(node.value(COUNTER)).isEqualTo(5);
  }

  @Test
  void valueThatArrivesBeforeTheDeletionOfItsPredecessor_isKept() {
    joinCounter(WRITTEN_MS);
    node.join(SET, node.replica(SET).published().state().delete().delta());
    node.time.passes(DEADLINE_MS + 5_000);

    assertThat(node.value(COUNTER)).isEqualTo(5);
  }

  @Test
  void valueThatWasNeverHidden_isKept_evenAfterARestart() throws IOException {
    Crdt<?> set = node.replica(SET).published().state();
    node.time.nowMs = DEADLINE_MS;
    joinCounter(WRITTEN_MS);
    node.join(SET, set);
    restartAt(DEADLINE_MS + 1);

    assertThat(node.value(COUNTER)).isEqualTo(5);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 2 * Deadlines.RETENTION_MS})
  void deadlineThatPassesWhileTheNodeIsStopped_deletesTheHiddenValue(long lateMs)
      throws IOException {
    joinCounter(WRITTEN_MS);
    restartAt(DEADLINE_MS + lateMs);

    assertThat(visibleType()).isEmpty();
  }

  private void restartAt(long nowMs) throws IOException {
    node.commit();
    node = new TestEngine("", TestEngine.storage(disk.mount(), false), stored -> stored, nowMs);
  }

  private Crdt<?> joinCounter(long writtenMs) {
    TimedChange<PNCounter> change =
        TimedChange.of(PNCounter.empty(), TimedChange.Context.at(writtenMs));
    change.write(change.visible().add(PEER, 5), PEER);
    node.join(COUNTER, change.state());
    return change.state();
  }

  private Optional<CrdtType> visibleType() {
    return done(node.transact(List.of("k"), read -> read.lookup("k"))).map(Crdt::type);
  }
}
