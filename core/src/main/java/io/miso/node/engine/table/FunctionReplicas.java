package io.miso.node.engine.table;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Trie;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.digest.DigestEntry;
import io.miso.node.replication.digest.DigestIndex;
import io.miso.node.replication.digest.EvictedDigests;
import io.miso.node.site.Prefixes;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The replicas of one function, in memory and evicted. Thread-safe. */
public final class FunctionReplicas {
  final ConcurrentHashMap<String, ObjectReplicas> objects = new ConcurrentHashMap<>();
  final EvictedReplicas evicted = new EvictedReplicas();
  final EvictedReader reader;
  final DigestIndex digests = new DigestIndex(new InMemory(), new OnDisk());

  /** Written replicas, including tombstones and evicted ones. */
  final AtomicInteger count = new AtomicInteger();

  final String name;
  private final AtomicInteger occupiedObjects = new AtomicInteger();

  FunctionReplicas(String name, StoredReplicas stored) {
    this.name = name;
    this.reader = new EvictedReader(stored, this);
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

  boolean isDropped(CrdtKey key) {
    ObjectReplicas object = objects.get(key.object().objectId());
    return object != null && object.isHidden(key);
  }

  /** Returns the ranges of the evicted replicas within some prefixes. It reads one page at a time, so that evictions and loads continue. */
  Trie<EvictedDigests.Range> evictedWithin(Prefixes prefixes) {
    Trie<EvictedDigests.Range> ranges = null;
    while (ranges == null) {
      ranges = evicted.countNextWithin(prefixes, this);
    }
    return ranges;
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

  private final class OnDisk implements DigestIndex.Evicted {
    @Override
    public Trie<EvictedDigests.Range> ranges() {
      return evicted.ranges();
    }

    @Override
    public Trie<EvictedDigests.Range> rangesWithin(Prefixes prefixes) {
      return evictedWithin(prefixes);
    }

    @Override
    public void withoutMoves(Runnable action) {
      synchronized (evicted) {
        action.run();
      }
    }

    @Override
    public void scan(long first, long last, Predicate<DigestEntry> visitor) {
      reader.stored().scanDigests(name, first, last, each -> {
        // The index itself skips the replicas with content that are in memory.
        CrdtHandle replica = get(each.key());
        boolean isGone = replica == null ? isDropped(each.key()) : !replica.hasContent();
        return isGone
            || visitor.test(new DigestEntry.Evicted(each.key(), each.hash(), each.digest()));
      });
    }
  }
}
