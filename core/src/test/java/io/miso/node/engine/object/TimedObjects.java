package io.miso.node.engine.object;

import io.miso.node.TestNodes;
import io.miso.node.engine.SimulatedObjects;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.function.FunctionUses;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeId;
import io.miso.node.primary.Primaries;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;

/** The objects of one node, whose time passes when a test wants it to. */
final class TimedObjects {
  static final long START_MS = 1_000;

  private record Due(long atMs, long number, Runnable action) {}

  private final Queue<Due> due =
      new PriorityQueue<>(Comparator.comparing(Due::atMs).thenComparing(Due::number));
  private final RecordedReplication replication;
  private long scheduled;
  final HeapRoom heap = new HeapRoom();
  long nowMs = START_MS;
  NodeId node = TestNodes.id(1);

  /** By how much the clock goes on whenever somebody looks at it. */
  long ticks;

  TimedObjects(RecordedReplication replication) {
    this.replication = replication;
  }

  SimulatedObjects start(String settings, Durability durability) {
    return new SimulatedObjects(
        TestNodes.settings(settings),
        new Births(node),
        () -> nowMs += ticks,
        new CrdtTable(),
        new FunctionUses(() -> nowMs, 9),
        replication,
        durability,
        (delayMs, action) -> due.add(new Due(nowMs + delayMs, scheduled++, action)),
        EngineScope.Observer.NOBODY,
        heap,
        Primaries.none());
  }

  void passes(long ms) {
    long endMs = nowMs + ms;
    for (Due next = due.peek(); next != null && next.atMs() <= endMs; next = due.peek()) {
      due.remove();
      nowMs = Math.max(nowMs, next.atMs());
      next.action().run();
    }
    nowMs = endMs;
  }
}
