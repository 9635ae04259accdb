package io.miso.node.engine.table;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.digest.DigestIndex;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/** The copies of one function. Thread-safe. */
final class FunctionCopies {
  private final ConcurrentHashMap<CrdtKey, CrdtHandle> handles = new ConcurrentHashMap<>();
  private final EvictedReplicas aside;
  private final DigestIndex index;

  /** Before that nothing of them is over that is not known to be. */
  private final AtomicLong nextMs;

  /**
   * None in memory.
   *
   * @param aside those on disk alone
   * @param era see {@link CrdtTable#era}
   */
  FunctionCopies(EvictedReplicas aside, IntSupplier era) {
    this.aside = aside;
    this.index = new DigestIndex(handles, aside);
    this.nextMs = new AtomicLong(aside.nextMs());
    aside.in(era);
  }

  void put(CrdtHandle handle) {
    // One that only gets an actor again tells of its changes itself.
    if (handles.put(handle.key(), handle) != handle) {
      index.note(handle.key());
    }
    expires(handle.published().nextMs());
  }

  /** Less of one of them is shown from then on. */
  void expires(long atMs) {
    if (atMs < nextMs.get()) {
      nextMs.accumulateAndGet(atMs, Math::min);
    }
  }

  /** Adds those of which some is over since they were looked at last, until there are so many. */
  void addExpired(long nowMs, int most, List<CrdtKey> expired) {
    if (nextMs.get() > nowMs) {
      return;
    }
    // First: what changes meanwhile is found below, or tells its moment after this.
    nextMs.set(Deadlines.NEVER);
    List<CrdtHandle> due = new ArrayList<>();
    for (CrdtHandle handle : handles.values()) {
      long atMs = handle.published().nextMs();
      if (atMs <= nowMs) {
        due.add(handle);
      }
      expires(atMs);
    }
    // In the same order in each process.
    due.sort(Comparator.comparingLong(CrdtHandle::keyHash));
    due.stream().limit(most - expired.size()).map(CrdtHandle::key).forEach(expired::add);
    aside.addExpired(nowMs, most, expired);
    expires(aside.nextMs());
  }

  void remove(CrdtHandle handle) {
    handles.remove(handle.key(), handle);
    index.note(handle.key());
  }

  boolean isEmpty() {
    return handles.isEmpty() && aside.count() == 0;
  }

  /** Those on disk alone. */
  EvictedReplicas aside() {
    return aside;
  }

  /** Those in memory. */
  int count() {
    return handles.size();
  }

  /** Those in memory. */
  Collection<CrdtHandle> all() {
    return List.copyOf(handles.values());
  }

  /** What is in memory under a name, of whatever type; costs the same however many others there are. */
  List<CrdtHandle> ofName(ObjectKey object, String name) {
    return Arrays.stream(CrdtType.values())
        .map(type -> handles.get(new CrdtKey(object, name, type)))
        .filter(Objects::nonNull)
        .toList();
  }

  DigestIndex index() {
    return index;
  }
}
