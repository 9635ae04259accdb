package io.miso.node.replication.peer;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.node.ActorTestKitExtension;
import io.miso.node.TestNodes;
import io.miso.node.discovery.AkkaDetector;
import io.miso.node.engine.Engine;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.object.TestObjects;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.FunctionDiscoveryStrategy;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeId;
import io.miso.node.identity.StartupPace;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import io.miso.node.replication.PeerScope;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The objects of one node without an overlay, and what the actors of peers share. */
final class TestScope {
  static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  static final CrdtKey COUNTER = new CrdtKey(OBJECT, "counter", CrdtType.PNCOUNTER);

  final NodeSettings settings = TestNodes.settings("");
  final AtomicLong clock = new AtomicLong();
  final RecordedReplication replication = new RecordedReplication(true);
  final CompletableFuture<Void> firstRound = new CompletableFuture<>();
  final List<FunctionTable> heard = new CopyOnWriteArrayList<>();
  final List<NodeId> alive = new CopyOnWriteArrayList<>();
  final HeapRoom heap = new HeapRoom();
  final TestObjects running;
  final Engine objects;
  final PeerScope scope;

  /** Rows of peers are taken for merged as soon as they come. */
  TestScope(ActorTestKitExtension kit, FunctionDirectory directory) {
    CrdtTable table = new CrdtTable();
    LimitCounts limits = new LimitCounts();
    running =
        new TestObjects(kit, settings, new Births(TestNodes.id(1)), clock::get, table, replication);
    objects = running.engine();
    StreamedRows rows = new StreamedRows();
    rows.deliverTo(new Receiver());
    scope = new PeerScope(
        settings,
        clock::get,
        directory,
        rows,
        objects,
        () -> AkkaDetector.liveness(settings.peers()),
        function -> firstRound,
        StartupPace.NORMAL,
        Durability.NONE,
        limits,
        heap,
        new PeerEvents());
  }

  private final class Receiver implements FunctionDiscoveryStrategy.Receiver {
    @Override
    public void heard(FunctionTable table, Runnable counted) {
      heard.add(table);
      counted.run();
    }

    @Override
    public void alive(NodeId node) {
      alive.add(node);
    }
  }

  void add(CrdtKey key, long amount) throws Exception {
    CompletableFuture<Outcome> reply = new CompletableFuture<>();
    objects.submit(key, new Operation.Apply(new Update.CounterAdd(amount), Deadline.NONE, reply));
    reply.get(20, TimeUnit.SECONDS);
  }

  /** A state that comes from elsewhere, on a node that never asked for the rest. */
  void join(CrdtKey key, long amount) throws Exception {
    CompletableFuture<Void> joined = new CompletableFuture<>();
    objects.join(
        List.of(new Incoming(
            key, PNCounter.empty().add(new ReplicaId(9, 9, 1), amount).state())),
        () -> joined.complete(null));
    joined.get(20, TimeUnit.SECONDS);
  }
}
