package io.miso.node.replication.exchange;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Trie;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.digest.EvictedDigests;
import io.miso.node.replication.digest.FunctionDigests;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of a {@link CrdtTable} as peers may see them. A damaged replica has no state to send,
 * so a sync that covers it fails.
 */
sealed class TableCopies implements Copies permits UplinkCopies {
  final CrdtTable table;

  TableCopies(CrdtTable table) {
    this.table = table;
  }

  @Override
  public @Nullable Copy of(CrdtKey key) {
    try {
      CrdtHandle handle = table.get(key);
      return handle == null ? null : copy(handle);
    } catch (DamagedReplicaException damage) {
      return null;
    }
  }

  @Override
  public List<Copy> covered(Covered covered) {
    CrdtKey key = covered.crdt();
    if (key == null) {
      return ofObject(covered.object());
    }
    try {
      CrdtHandle handle = table.get(key);
      return handle == null ? List.of() : List.of(copy(handle));
    } catch (DamagedReplicaException damage) {
      long version = Versions.EVICTED;
      return List.of(
          new Copy(key, new Published(key.type().empty(), false, version, version, null, 0)));
    }
  }

  @Override
  public List<Copy> ofObject(ObjectKey object) {
    return table.here(object).stream().map(TableCopies::copy).toList();
  }

  @Override
  public Trie<EvictedDigests.Range> evictedRanges(ObjectKey object) {
    return table.mayHaveStored(object) ? table.evictedRanges(object.function()) : Trie.empty();
  }

  @Override
  public Page stored(ObjectKey object, String from, int limit, LongPredicate keyHash) {
    List<String> names = table.scans().storedNames(object, from, limit);
    List<CrdtType> types = table.evictedTypes(object.function());
    Map<CrdtKey, Long> versions = new LinkedHashMap<>();
    for (String name : names) {
      List<CrdtHandle> inMemory = table.here(object, name);
      // It may have been evicted when the caller started.
      inMemory.forEach(each -> versions.put(each.key(), each.durable().joinedVersion()));
      if (inMemory.isEmpty()
          && types.stream()
              .anyMatch(type -> keyHash.test(KeyHash.of(new CrdtKey(object, name, type))))) {
        table
            .scans()
            .keys(object, name, any -> true)
            .forEach(key -> versions.put(key, Versions.EVICTED));
      }
    }
    return new Page(versions, names.size() < limit ? null : names.get(limit - 1) + '\0');
  }

  @Override
  public boolean isHere(CrdtKey key) {
    CrdtHandle handle = table.here(key);
    return handle != null && handle.durable().version() > 0;
  }

  @Override
  public int here(String function) {
    return table.countHere(function);
  }

  @Override
  public List<Copy> asked(CrdtAddress address) {
    ObjectKey object = Frames.object(address);
    if (address.getName().isEmpty()) {
      return ofObject(object);
    }
    try {
      return table.ofName(object, address.getName()).stream()
          .map(TableCopies::copy)
          .toList();
    } catch (DamagedReplicaException damage) {
      return List.of();
    }
  }

  @Override
  public boolean areSaved(CrdtAddress asked) {
    ObjectKey object = Frames.object(asked);
    return (asked.getName().isEmpty() ? table.here(object) : table.here(object, asked.getName()))
        .stream().allMatch(CrdtHandle::isSaved);
  }

  @Override
  public boolean isRecent(CrdtAddress asked, long nowMs) {
    return table.here(Frames.object(asked), asked.getName()).stream()
        .anyMatch(replica -> nowMs < replica.quietAtMs() || !replica.isSaved());
  }

  @Override
  public boolean isTombstone(CrdtKey key) {
    CrdtHandle handle = table.here(key);
    return handle != null && handle.isTombstone();
  }

  @Override
  public List<CrdtKey> predecessors(CrdtKey key) {
    CrdtHandle handle = table.here(key);
    return handle == null || handle.namesakes().isEmpty() || !handle.hasContent()
        ? List.of()
        : handle.namesakes().stream()
            .filter(CrdtHandle::isTombstone)
            .map(CrdtHandle::key)
            .toList();
  }

  @Override
  public FunctionDigests digests(String function) {
    return table.digests(function);
  }

  @Override
  public boolean areDigestsStale(String function) {
    return table.areDigestsStale(function);
  }

  @Override
  public FunctionDigests lastDigests(String function) {
    return table.lastDigests(function);
  }

  @Override
  public @Nullable FunctionDigests digestsIfCurrent(String function) {
    return table.digestsIfCurrent(function);
  }

  @Override
  public long changes(String function) {
    return table.digestChanges(function);
  }

  @Override
  public @Nullable Published peek(CrdtKey key) {
    CrdtHandle handle = table.here(key);
    return handle == null ? null : handle.published();
  }

  @Override
  public long count(String function) {
    return table.count(function);
  }

  @Override
  public Iterator<Copy> scan(String function) {
    return copies(table.scans().replicas(List.of(function)));
  }

  static Iterator<Copy> copies(Iterator<CrdtHandle> replicas) {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return replicas.hasNext();
      }

      @Override
      public Copy next() {
        return copy(replicas.next());
      }
    };
  }

  private static Copy copy(CrdtHandle handle) {
    handle.share();
    boolean isCurrent = handle.isOfCurrentEra();
    Published saved = handle.durable();
    return new Copy(handle.key(), isCurrent || !saved.restored() ? saved : saved.restored(false));
  }
}
