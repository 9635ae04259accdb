package io.miso.node.replication.peer;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.ForwardingStoredReplicas;
import io.miso.node.engine.table.LocalChange;
import io.miso.node.engine.table.ObjectReplicas;
import io.miso.node.engine.table.QueuedChange;
import io.miso.node.engine.table.SavedCrdt;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A table in memory that a test fills. Each change gets the next number. */
final class TestReplicas {
  private record Owner(ObjectKey key, Durability durability) implements CrdtHandle.Owner {}

  final CrdtTable table = new CrdtTable();
  private final Map<ObjectKey, ObjectReplicas> objects = new HashMap<>();
  private final Map<ObjectKey, NavigableMap<String, SavedCrdt>> evicted = new HashMap<>();
  private long lastNumber;

  TestReplicas() {
    table.attach(new Disk(false, new Checkpoints()));
  }

  long lastNumber() {
    return lastNumber;
  }

  /** Sets the state of a replica that peers may know. */
  LocalChange put(CrdtKey key, Crdt<?> state) {
    ObjectReplicas object = objects.computeIfAbsent(
        key.object(), same -> table.open(same, new Owner(same, Durability.NONE)));
    SavedCrdt replaced = evictedOf(key.object()).remove(key.name());
    if (replaced != null) {
      table.forgetEvicted(object, replaced.indexEntry());
    }
    CrdtHandle replica = table.here(key);
    if (replica == null) {
      replica = new CrdtHandle(key, Durability.NONE, Published.empty(key.type(), true));
      replica.share();
      object.add(replica);
    }
    long before = replica.published().version();
    Published after = Published.of(state, true, before + 1, 0, null, 0);
    object.function().lastNumbers.noteChange(++lastNumber, after.isTombstone());
    replica.setNumber(lastNumber, after);
    replica.publish(after, null);
    if (before == 0) {
      table.created(object, replica);
    }
    return new LocalChange(
        replica, new Delta(state, 0, new Versions(before, before + 1)), after, false);
  }

  void remove(CrdtKey key) {
    table.drop(requireNonNull(objects.get(key.object())), requireNonNull(table.here(key)));
  }

  /** Moves a replica out of memory. It can still be read by its key, and audits see it, but scans do not list it. */
  void evict(CrdtKey key) {
    ObjectReplicas object = requireNonNull(objects.get(key.object()));
    CrdtHandle unsaved = requireNonNull(table.here(key));
    CrdtHandle saved = new CrdtHandle(key, new Disk(true, table.stored()), unsaved.published());
    saved.setNumber(unsaved.number(), saved.published());
    object.remove(unsaved);
    object.add(saved);
    evictedOf(key.object())
        .put(
            key.name(),
            new SavedCrdt(
                key,
                saved.number(),
                saved.published().state(),
                StoredReplicas.digestOf(saved.published().state()),
                null,
                List.of(),
                saved.isTombstone(),
                loaded -> {}));
    assertThat(table.evict(object, saved, 0)).isTrue();
  }

  private NavigableMap<String, SavedCrdt> evictedOf(ObjectKey object) {
    return evicted.computeIfAbsent(object, same -> new TreeMap<>());
  }

  private final class Checkpoints extends ForwardingStoredReplicas {
    Checkpoints() {
      super(StoredReplicas.NONE);
    }

    @Override
    public boolean mayContain(ObjectKey object, String name) {
      return !read(object, name).isEmpty();
    }

    @Override
    public List<SavedCrdt> read(ObjectKey object, String name) {
      return Stream.ofNullable(evictedOf(object).get(name)).toList();
    }

    @Override
    public List<Numbered> numbers(ObjectKey object, String from, int limit) {
      return evictedOf(object).tailMap(from).values().stream()
          .limit(limit)
          .map(each -> new Numbered(each.key(), each.number(), !each.isTombstone()))
          .toList();
    }

    @Override
    public void scanDigests(
        String function, long firstHash, long lastHash, Predicate<Digest> visitor) {
      var unused = evicted.values().stream()
          .flatMap(names -> names.values().stream())
          .map(SavedCrdt::indexEntry)
          .filter(each -> !each.isTombstone()
              && Long.compareUnsigned(firstHash, each.hash()) <= 0
              && Long.compareUnsigned(each.hash(), lastHash) <= 0)
          .sorted(Comparator.comparing(Digest::hash, Long::compareUnsigned))
          .allMatch(visitor);
    }

    @Override
    public boolean release(CrdtHandle replica) {
      return mayContain(replica.key().object(), replica.key().name());
    }
  }

  private record Disk(boolean keeps, StoredReplicas stored) implements Durability {
    @Override
    public void changed(QueuedChange change) {}

    @Override
    public void dropped(CrdtHandle handle) {}

    @Override
    public void whenSaved(Runnable action) {
      action.run();
    }

    @Override
    public long reserve(long stamp) {
      return Durability.NONE.reserve(stamp);
    }
  }
}
