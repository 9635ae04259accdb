package io.miso.node.engine.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.TestNodes;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.heap.HeapUse;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.types.Growth;
import io.miso.node.engine.types.UpdateRules;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.settings.LimitCounts;
import java.util.List;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;

/** What a node does whose heap is full. */
final class FullHeapCoreTest {
  private static final ReplicaId HERE = new ReplicaId(1, 1, 1);
  private static final ReplicaId THERE = new ReplicaId(2, 2, 1);
  private static final Value A = Value.of("a");

  private final HeapRoom room = new HeapRoom();
  private final UpdateRules usual = new UpdateRules(
      TestNodes.settings("").limits(), TestNodes.stamps(() -> 0), new LimitCounts());
  private UpdateRules rules = usual;

  @Test
  void whatWouldMakeItGrow_isRefused_andNamesTheSetting() throws Exception {
    Crdt<?> set = after(CrdtType.OR_SET, new Update.SetAdd(A));
    Crdt<?> map = after(CrdtType.OR_MAP, in("x", new Update.CounterAdd(1)));
    fill(true);

    assertRefused(CrdtType.PNCOUNTER.empty(), new Update.CounterAdd(1));
    assertRefused(set, new Update.SetAdd(Value.of("b")));
    assertRefused(map, in("y", new Update.CounterAdd(1)));
    fill(false);

    assertThat(rules.apply(set, new Update.SetAdd(Value.of("b")), HERE).delta().isEmpty())
        .isFalse();
  }

  @Test
  void removals_andCountingOn_goOn() throws Exception {
    Crdt<?> removing = after(CrdtType.RW_SET, new Update.SetAdd(A));
    Crdt<?> flag = after(CrdtType.DW_FLAG, new Update.FlagAssign(true));
    Crdt<?> counter = after(CrdtType.PNCOUNTER, new Update.CounterAdd(1));
    Crdt<?> stock = after(CrdtType.BOUNDED_COUNTER, new Update.CounterAdd(5));
    Crdt<?> map = after(CrdtType.OR_MAP, in("x", new Update.CounterAdd(1)));
    fill(true);

    for (Crdt<?> state : List.of(removing, flag, counter, stock, map)) {
      assertThat(rules.apply(state, new Update.Delete(), HERE).state().isLive()).isFalse();
    }
    assertApplied(removing, new Update.SetRemove(A), HERE);
    assertApplied(flag, new Update.FlagAssign(false), HERE);
    assertApplied(counter, new Update.CounterAdd(1), HERE);
    assertApplied(counter, new Update.CounterSubtract(1), THERE);
    assertApplied(stock, new Update.CounterSubtract(1), HERE);
    assertApplied(map, in("x", new Update.CounterAdd(1)), HERE);
    assertApplied(map, new Update.MapRemove(Value.of("x")), HERE);
  }

  @Test
  void collections_canBeEmptied_butNotEnlarged() throws Exception {
    Crdt<?> scores = after(CrdtType.SORTED_SET, new Update.AddScore(A, 1));
    Crdt<?> list = after(CrdtType.LIST, new Update.Push(A, false));
    Crdt<?> log = after(CrdtType.LOG, new Update.Append(Value.of("a longer entry"), 0));
    fill(true);

    assertRefused(scores, new Update.SetScore(Value.of("b"), 1));
    assertRefused(list, new Update.Push(A, false));
    assertRefused(log, new Update.Append(A, 0));
    assertRefused(CrdtType.HYPER_LOG_LOG.empty(), new Update.SetAdd(A));
    assertApplied(log, new Update.Append(A, 1), HERE);
    assertApplied(list, new Update.Pop(true), HERE);
    assertApplied(scores, new Update.Pop(true), THERE);
    assertApplied(scores, new Update.SetRemove(A), THERE);
  }

  @Test
  void peersChangeThatNeedsNoMemory_isTaken_evenWithoutSpareReplicas() throws Exception {
    CrdtKey key = new CrdtKey(ObjectKey.defaultOf("f"), "counter", CrdtType.PNCOUNTER);
    Crdt<?> counter = after(CrdtType.PNCOUNTER, new Update.CounterAdd(1));
    Published saved = Published.of(counter, true, 1, 0, HERE, 0);
    FilledTable table = new FilledTable();
    table.put(FilledTable.replica(key, Durability.NONE, saved));
    Crdt<?> theirs = rules.apply(counter, new Update.CounterAdd(1), THERE).delta();
    IntSupplier taken = () -> new Intake(table.table(), room)
        .take(List.of(new Intake.Incoming(key, theirs)), any -> false)
        .states()
        .size();
    fill(true);
    assertThat(taken.getAsInt()).isOne();

    room.allow(-1);

    assertThat(taken.getAsInt()).isOne();
  }

  @Test
  void ofWhatPeersSend_additionsMakeACopyGrow() throws Exception {
    Crdt<?> set = after(CrdtType.OR_SET, new Update.SetAdd(A));
    Crdt<?> map = after(CrdtType.OR_MAP, in("x", new Update.CounterAdd(1)));
    Crdt<?> deleted = rules.apply(set, new Update.Delete(), HERE).state();

    assertThat(grows(set, new Update.SetAdd(Value.of("b")))).isTrue();
    assertThat(grows(map, in("y", new Update.CounterAdd(1)))).isTrue();
    assertThat(grows(deleted, new Update.SetAdd(A))).as("begins again").isTrue();
    assertThat(Growth.isOf(deleted, set)).as("is over").isFalse();
  }

  @Test
  void ofWhatPeersSend_removals_countingOn_andOtherValuesOfTheSameSize_doNot() throws Exception {
    Crdt<?> set = after(CrdtType.OR_SET, new Update.SetAdd(A));
    Crdt<?> removing = after(CrdtType.RW_SET, new Update.SetAdd(A));
    Crdt<?> counter = after(CrdtType.PNCOUNTER, new Update.CounterAdd(1));
    Crdt<?> register = after(CrdtType.MV_REGISTER, new Update.RegisterAssign(A));
    Crdt<?> map = after(CrdtType.OR_MAP, in("x", new Update.CounterAdd(1)));

    assertThat(grows(set, new Update.SetRemove(A))).isFalse();
    assertThat(grows(removing, new Update.SetRemove(A))).isFalse();
    assertThat(grows(set, new Update.Delete())).isFalse();
    assertThat(grows(counter, new Update.CounterSubtract(1))).isFalse();
    assertThat(grows(register, new Update.RegisterAssign(Value.of("b")))).isFalse();
    assertThat(grows(map, in("x", new Update.CounterAdd(1)))).isFalse();
    assertThat(grows(map, new Update.MapRemove(Value.of("x")))).isFalse();
  }

  /** Whether a copy grows by what another node did to the same state. */
  private boolean grows(Crdt<?> state, Update update) throws Exception {
    return Growth.isOf(state, rules.apply(state, update, THERE).delta());
  }

  private void fill(boolean isFull) {
    room.see(new HeapUse(9, 9, 10, 1), isFull);
    rules = usual.during(room.functions().shortage("f"));
  }

  private Crdt<?> after(CrdtType type, Update update) throws Exception {
    return rules.apply(type.empty(), update, HERE).state();
  }

  private static Update in(String key, Update update) {
    return new Update.MapUpdate(new Field(Value.of(key), CrdtType.PNCOUNTER), update);
  }

  private void assertApplied(Crdt<?> state, Update update, ReplicaId replica) throws Exception {
    assertThat(rules.apply(state, update, replica).delta().isEmpty()).isFalse();
  }

  private void assertRefused(Crdt<?> state, Update update) {
    assertThatThrownBy(() -> rules.apply(state, update, HERE))
        .isInstanceOfSatisfying(
            UpdateRules.RefusedException.class,
            refused -> assertThat(refused.refused().message()).contains("miso.limits.heap"));
  }
}
