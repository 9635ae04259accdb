package io.miso.node.engine.table;

import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.digest.DigestIndex;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** The replicas of one function, in memory and evicted. Thread-safe. */
public final class FunctionReplicas {
  final ConcurrentHashMap<String, ObjectReplicas> objects = new ConcurrentHashMap<>();
  final EvictedReplicas evicted;
  final DigestIndex digests;

  /** Written replicas, including tombstones and evicted ones. */
  final AtomicInteger count;

  /** No evicted replica expires before this time. */
  final AtomicLong nextEvictedExpiryMs;

  private final AtomicInteger occupiedObjects;

  /** @param era see {@link CrdtTable#era} */
  FunctionReplicas(EvictedReplicas evicted, IntSupplier era) {
    this.evicted = evicted;
    this.digests = new DigestIndex(new InMemory(), evicted);
    this.count = new AtomicInteger(evicted.count());
    this.nextEvictedExpiryMs = new AtomicLong(evicted.nextMs());
    this.occupiedObjects = new AtomicInteger(evicted.objectCount());
    evicted.in(era);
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

  int countInMemory() {
    return Math.max(0, count.get() - evicted.count());
  }

  /** Visits the written replicas in memory. */
  void forEach(Consumer<CrdtHandle> action) {
    objects
        .values()
        .forEach(object -> object.forEach(replica -> {
          if (replica.published().version() > 0) {
            action.accept(replica);
          }
        }));
  }

  private final class InMemory implements DigestIndex.Sources {
    @Override
    public DigestIndex.@Nullable Source get(CrdtKey key) {
      CrdtHandle replica = FunctionReplicas.this.get(key);
      return replica == null || replica.published().version() == 0 ? null : replica;
    }

    @Override
    public int size() {
      return countInMemory();
    }

    @Override
    public void forEach(Consumer<DigestIndex.Source> action) {
      FunctionReplicas.this.forEach(action::accept);
    }
  }
}
