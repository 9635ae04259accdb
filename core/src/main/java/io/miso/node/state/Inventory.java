package io.miso.node.state;

import io.miso.crdt.Crdt;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a node holds, looked at from outside: no function counts as used by it, and no other node is asked. What has no content, as after a deletion, is
 * left out. Thread-safe.
 */
public final class Inventory {
  private final Supplier<CrdtTable> table;
  private final NodeClock clock;

  public Inventory(Supplier<CrdtTable> table) {
    this(table, NodeClock.system());
  }

  /** @param clock decides whether an evicted replica has expired */
  public Inventory(Supplier<CrdtTable> table, NodeClock clock) {
    this.table = table;
    this.clock = clock;
  }

  /** Functions of which the node has something, sorted. */
  public List<String> functions() {
    return table.get().functions().stream().sorted().toList();
  }

  /** The ids of a function's objects, each with the number of its CRDTs. */
  public SortedMap<String, Integer> objects(String function) {
    SortedMap<String, Integer> objects = new TreeMap<>();
    table.get().forEachHere(function, handle -> {
      if (handle.hasContent()) {
        objects.merge(handle.key().object().objectId(), 1, Integer::sum);
      }
    });
    table
        .get()
        .aside(function)
        .forEach((object, crdts) -> objects.merge(object.objectId(), crdts, Integer::sum));
    return objects;
  }

  /** The CRDTs of an object, by name. */
  public List<CrdtKey> crdts(ObjectKey object) {
    return table.get().keys(object, this::hasContent);
  }

  private boolean hasContent(CrdtHandle handle) {
    return handle.published().asOf(clock.millis()).isLive();
  }

  /** What a CRDT is now; empty where it has no content. */
  public Optional<Crdt<?>> state(CrdtKey key) {
    @Nullable CrdtHandle handle = table.get().get(key);
    return handle == null || !hasContent(handle)
        ? Optional.empty()
        : Optional.of(handle.published().at(clock.millis()));
  }
}
