package io.miso.node.state;

import io.miso.crdt.Crdt;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of a node's data. Reading it marks no function as used and contacts no peer.
 * CRDTs without content, such as deleted ones, are omitted. Thread-safe.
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

  /** Returns the functions for which the node has data, sorted. */
  public List<String> functions() {
    return table.get().functions().stream()
        .filter(function -> !function.equals(ObjectKey.TRIGGER_FUNCTION))
        .sorted()
        .toList();
  }

  /** Returns the ids of all objects of a function, each with the number of its CRDTs. They must fit into memory. */
  public SortedMap<String, Integer> objects(String function) {
    SortedMap<String, Integer> objects = new TreeMap<>();
    forEachObject(function, "", (id, crdts) -> {
      objects.put(id, crdts);
      return true;
    });
    return objects;
  }

  /**
   * Visits the ids of a function's objects, with the number of their CRDTs, in the order of their
   * UTF-8 bytes and until the visitor returns false.
   *
   * @param after an id, or empty to start with the first object
   */
  public void forEachObject(String function, String after, BiPredicate<String, Integer> visitor) {
    table.get().scans().objects(function, after, visitor);
  }

  /** Returns the number of an object's CRDTs. */
  public int count(ObjectKey object) {
    return table.get().scans().count(object);
  }

  /** Visits the names of an object's CRDTs in the order of their UTF-8 bytes. It reads no evicted state, so it may include a CRDT that has just expired. */
  public void forEachName(ObjectKey object, Consumer<String> action) {
    CrdtTable current = table.get();
    current.scans().names(object).forEachRemaining(name -> {
      List<CrdtHandle> inMemory = current.here(object, name);
      if (inMemory.isEmpty() || inMemory.stream().anyMatch(this::hasContent)) {
        action.accept(name);
      }
    });
  }

  /** Returns the CRDTs under a name. There are several only if their types conflict. */
  public List<CrdtKey> crdts(ObjectKey object, String name) {
    return table.get().scans().keys(object, name, this::hasContent);
  }

  /** Returns all CRDTs of an object, sorted by name. Their keys must fit into memory. */
  public List<CrdtKey> crdts(ObjectKey object) {
    return table.get().scans().keys(object, this::hasContent, Long.MAX_VALUE);
  }

  /**
   * Visits the CRDTs in memory under a random sample of an object's names. It decodes no state, so it may include a CRDT that has just expired.
   *
   * @return true if the sample is the whole object
   */
  public boolean sample(ObjectKey object, int maxNames, BiConsumer<CrdtKey, Published> visitor) {
    return table.get().scans().sample(object, maxNames, handle -> {
      Published state = handle.published();
      if (state.isLive()) {
        visitor.accept(handle.key(), state);
      }
    });
  }

  /** Returns the time at which this view shows the data, as Unix time in milliseconds. */
  public long nowMs() {
    return clock.millis();
  }

  private boolean hasContent(CrdtHandle handle) {
    return handle.published().asOf(clock.millis()).isLive();
  }

  /** Returns a CRDT's current state, or empty if it has no content. */
  public Optional<Crdt<?>> state(CrdtKey key) {
    @Nullable CrdtHandle handle = table.get().get(key);
    return handle == null || !hasContent(handle)
        ? Optional.empty()
        : Optional.of(handle.published().at(clock.millis()));
  }
}
