package io.miso.node.engine;

import akka.actor.typed.ActorRef;
import io.miso.node.ActorTestKitExtension;
import io.miso.node.TestNodes;
import io.miso.node.actor.CoreActor;
import io.miso.node.engine.debounce.ReplicationIntervals;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.Replication;
import io.miso.node.function.FunctionUses;
import io.miso.node.identity.Births;
import io.miso.node.settings.LimitCounts;
import java.util.function.Consumer;

/** The objects of a node in a test kit, without the rest of it. */
final class TestObjects {
  private TestObjects() {}

  /**
   * Starts them; time stands still.
   *
   * @param changedSettings see {@link TestNodes#settings}
   */
  static Objects start(
      ActorTestKitExtension kit, CrdtTable table, Replication replication, String changedSettings) {
    var settings = TestNodes.settings(changedSettings);
    ObjectScope scope = ObjectScope.of(
        settings,
        new Births(TestNodes.id(1)),
        () -> 0,
        table,
        new ReplicationIntervals(settings, new LimitCounts()),
        replication,
        Durability.NONE,
        new LimitCounts(),
        new HeapRoom());
    ActorRef<Consumer<ObjectsCore>> registry = kit.spawn(CoreActor.create(
        ObjectsCore.of(scope, new FunctionUses(() -> 0, settings.limits().functions()))));
    return new Objects(table, registry::tell);
  }
}
