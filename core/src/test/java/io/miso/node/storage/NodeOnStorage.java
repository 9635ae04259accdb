package io.miso.node.storage;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.Value;
import io.miso.node.TestNodes;
import io.miso.node.engine.SimulatedObjects;
import io.miso.node.engine.object.EngineScope;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.function.FunctionUses;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/** An engine without peers on a storage, with manual time. */
final class NodeOnStorage {
  static final ObjectKey OBJECT = ObjectKey.defaultOf("f");

  private record Timer(long atMs, long number, Runnable action) {}

  final RecordedReplication replication = new RecordedReplication(true);
  final Storage storage;
  final SimulatedObjects objects;

  private final Queue<Timer> timers =
      new PriorityQueue<>(Comparator.comparing(Timer::atMs).thenComparing(Timer::number));
  private long scheduled;
  private long nowMs = 1_000;

  NodeOnStorage(Disk disk) throws IOException {
    this(new Storage(disk, true, TestNodes.id(1), 0));
  }

  NodeOnStorage(Storage storage) {
    this.storage = storage;
    objects = new SimulatedObjects(
        TestNodes.settings(""),
        storage.node().births(),
        () -> nowMs,
        new FunctionUses(() -> nowMs, 9),
        replication,
        storage.node().durability(),
        (delayMs, action) -> timers.add(new Timer(nowMs + delayMs, scheduled++, action)),
        EngineScope.Observer.NOBODY);
    objects.load(storage.node().copies().take());
  }

  static CrdtKey counter(String name) {
    return new CrdtKey(OBJECT, name, CrdtType.PNCOUNTER);
  }

  static CrdtKey set(String name) {
    return new CrdtKey(OBJECT, name, CrdtType.OR_SET);
  }

  /** Applies an update without committing it. */
  void update(CrdtKey key, Update update) {
    objects.update(key, update, outcome -> {});
  }

  void add(CrdtKey counter, long amount) {
    update(counter, new Update.CounterAdd(amount));
  }

  /** Leaves a tombstone that an offline peer lacks. */
  void addAndDelete(CrdtKey counter) {
    waitForOfflinePeer();
    add(counter, 1);
    objects.table().forEachHere("f", CrdtHandle::share);
    update(counter, new Update.Delete());
  }

  void waitForOfflinePeer() {
    replication.holders = new Holders(true, List.of(), List.of(TestNodes.id(2)));
  }

  /** Returns the number of a replica, in memory or on disk. */
  long number(CrdtKey key) {
    CrdtHandle replica = objects.table().here(key);
    return replica == null
        ? stored().numbers(key.object(), key.name(), 1).stream()
            .filter(each -> each.key().equals(key))
            .findFirst()
            .orElseThrow()
            .number()
        : replica.number();
  }

  void addElements(CrdtKey set, String prefix, int count) {
    for (int i = 0; i < count; i++) {
      update(set, new Update.SetAdd(Value.of(prefix + i)));
    }
  }

  /** Runs the timers of a period, and commits after each. */
  void pass(long ms) throws IOException {
    long endMs = nowMs + ms;
    storage.commit();
    while (timers.element().atMs() <= endMs) {
      Timer next = timers.remove();
      nowMs = Math.max(nowMs, next.atMs());
      next.action().run();
      storage.commit();
    }
    nowMs = endMs;
  }

  /** Advances the clock without running timers. */
  void skip(long ms) {
    nowMs += ms;
  }

  /** Waits until every replica that can be evicted is. */
  void idle() throws IOException {
    pass(120_000);
  }

  boolean isInMemory(CrdtKey key) {
    return objects.table().here(key) != null;
  }

  Crdt<?> state(CrdtKey key) {
    CrdtHandle replica = objects.table().get(key);
    return replica == null ? key.type().empty() : replica.published().state();
  }

  long value(CrdtKey counter) {
    return ((PNCounter) state(counter)).value();
  }

  StoredReplicas stored() {
    return storage.node().durability().stored();
  }
}
