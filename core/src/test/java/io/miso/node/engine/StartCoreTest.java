package io.miso.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.TestNodes;
import io.miso.node.engine.debounce.ReplicationIntervals;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.replica.CrdtCommand;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.function.FunctionUse;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.storage.MemoryDisk;
import io.miso.node.storage.Storage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class StartCoreTest {
  @Test
  void actorThatIsFasterThanItsObject_isFoundByWhoHasItsFirstAnswer() throws IOException {
    ObjectKey object = ObjectKey.defaultOf("f");
    NodeSettings settings = TestNodes.settings("");
    CrdtTable table = new CrdtTable();
    ObjectScope scope = ObjectScope.of(
        settings,
        new Storage(new MemoryDisk().mount(), false, TestNodes.id(1), 0).node().births(),
        () -> 0,
        table,
        new ReplicationIntervals(settings, new LimitCounts()),
        new RecordedReplication(true),
        Durability.NONE,
        new LimitCounts(),
        new HeapRoom());
    List<Boolean> found = new ArrayList<>();

    new ObjectCore(
            object,
            FunctionUse.NONE,
            new FunctionObjects(1, 0),
            scope,
            new AtOnce<Consumer<ObjectCore>>(),
            ending -> {})
        .start(
            new CrdtKey(object, "sum", CrdtType.PNCOUNTER),
            new CrdtCommand.Answer(
                () -> found.add(table.here(object).stream().anyMatch(CrdtHandle::isStarted))));

    assertThat(found).containsExactly(true);
  }

  /** What it starts has handled a message before the sender goes on, as another thread may. */
  private static final class AtOnce<M> implements Runner<M> {
    @Override
    public <N> Mailbox<N> start(String name, Function<Runner<N>, Core<N>> other) {
      return other.apply(new AtOnce<>())::handle;
    }

    @Override
    public <N> Mailbox<N> startVital(String name, Function<Runner<N>, Core<N>> other) {
      return start(name, other);
    }

    @Override
    public <N> Mailbox<N> startLasting(String name, Function<Runner<N>, Core<N>> other) {
      return start(name, other);
    }

    @Override
    public void tell(M message) {}

    @Override
    public void tellAfter(Object timer, Duration delay, M message) {}

    @Override
    public void tellEvery(Object timer, Duration interval, M message) {}

    @Override
    public void cancel(Object timer) {}

    @Override
    public void whenOver(Mailbox<?> other, M message) {}

    @Override
    public void stop() {}

    @Override
    public BooleanSupplier ending() {
      return () -> false;
    }
  }
}
