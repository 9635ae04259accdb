package io.miso.node.engine.table;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The replicas of one function, in memory and evicted. Thread-safe. */
public final class FunctionReplicas {
  /** The event loops change this only within an atomic update of the function's entry in the {@link CrdtTable}. */
  final ObjectTable objects = new ObjectTable();

  final EvictedReplicas evicted = new EvictedReplicas();
  final EvictedReader reader;
  public final HeapAccount heap = new HeapAccount();
  public final LastNumbers lastNumbers = new LastNumbers();

  /** No evicted tombstone has a lower number. */
  final AtomicLong firstEvictedTombstone = new AtomicLong(ChangeNumbers.NONE);

  /** Written replicas, including tombstones and evicted ones. */
  final AtomicInteger count = new AtomicInteger();

  final String name;
  private final AtomicInteger occupiedObjects = new AtomicInteger();

  /** True once a document has been in memory. */
  private volatile boolean hadDocuments;

  FunctionReplicas(String name, StoredReplicas stored) {
    this.name = name;
    this.reader = new EvictedReader(stored, this);
  }

  /** Notes a written replica that enters memory. */
  void note(CrdtHandle replica) {
    if (replica.type() == CrdtType.DOCUMENT && replica.published().version() > 0) {
      hadDocuments = true;
    }
  }

  /** A replica that is loaded enters memory before it stops counting as evicted, so the order of the tests matters. */
  boolean mayHaveDocuments() {
    return evicted.types().contains(CrdtType.DOCUMENT) || hadDocuments;
  }

  /** Returns the number of objects that contain a CRDT. */
  public int occupiedObjects() {
    return occupiedObjects.get();
  }

  /** Counts one more occupied object, unless the limit is reached. */
  public boolean tryOccupy(int limit) {
    return occupiedObjects.getAndUpdate(count -> count < limit ? count + 1 : count) < limit;
  }

  /** Changes the number of occupied objects regardless of the limit, which never refuses replication. */
  public void addOccupied(int delta) {
    occupiedObjects.addAndGet(delta);
  }

  @Nullable
  CrdtHandle get(CrdtKey key) {
    ObjectReplicas object = objects.get(key.object().objectId());
    return object == null ? null : object.get(key.name(), key.type());
  }

  /** Returns the types under a name whose checkpoints must be ignored, because they were dropped. */
  Set<CrdtType> droppedTypes(ObjectKey key, String crdt) {
    ObjectReplicas object = objects.get(key.objectId());
    return object == null || !object.hidesAny()
        ? Set.of()
        : Arrays.stream(CrdtType.values())
            .filter(type -> object.isHidden(new CrdtKey(key, crdt, type)))
            .collect(Collectors.toSet());
  }

  int countInMemory() {
    return Math.max(0, count.get() - evicted.count());
  }

  /** Visits the written replicas in memory. */
  void forEach(Consumer<CrdtHandle> action) {
    objects.forEach(object -> object.forEach(replica -> {
      if (replica.published().version() > 0) {
        action.accept(replica);
      }
    }));
  }
}
