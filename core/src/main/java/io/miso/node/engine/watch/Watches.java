package io.miso.node.engine.watch;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.TypeViews;
import io.miso.node.operation.WatchedNames;
import io.miso.node.settings.ClientMemory;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Connects watches to the replicas of a table, so that each replica knows which watches to notify.
 * Thread-safe: the calls for one object, or for one CRDT, are serialized.
 *
 * <p>Invariant: a replica is in the table before it searches for watches, and a watch is registered
 * here before it searches for replicas. At least one therefore finds the other.
 */
public final class Watches {
  private static final int SHARE_OF_HEAP = 4;

  /** A full heap has no room for the whole limit, so new watches get only this fraction of it. Open ones continue. */
  private static final int SHARE_ON_FULL_HEAP = 8;

  private final BooleanSupplier isHeapFull;
  private final ClientMemory.Account memory;
  private final Function<Watch, Collection<? extends Watchable>> copies;
  private final Set<Watch> open = ConcurrentHashMap.newKeySet();
  private final ConcurrentHashMap<CrdtKey, Set<Watch>> ofOne = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<ObjectKey, Set<Watch>> ofMany = new ConcurrentHashMap<>();

  /**
   * Creates an empty registry.
   *
   * @param copies returns the replicas that a watch covers
   */
  public Watches(
      Function<Watch, Collection<? extends Watchable>> copies, BooleanSupplier isHeapFull) {
    this(copies, isHeapFull, new ClientMemory());
  }

  /** Creates an empty registry whose watches draw on the memory of all clients. */
  public Watches(
      Function<Watch, Collection<? extends Watchable>> copies,
      BooleanSupplier isHeapFull,
      ClientMemory clients) {
    this(copies, isHeapFull, clients.open(Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP));
  }

  Watches(
      Function<Watch, Collection<? extends Watchable>> copies,
      BooleanSupplier isHeapFull,
      ClientMemory.Account memory) {
    this.isHeapFull = isHeapFull;
    this.copies = copies;
    this.memory = memory;
  }

  /** Returns a watch that has not started; see {@link Watch}. */
  public Watch open(ObjectKey object, WatchedNames names, Runnable ready) {
    Watch watch = new Watch(object, names, this, ready);
    String name = names instanceof WatchedNames.Prefix prefix ? prefix.prefix() : names.oneName();
    watch.account((long) Watch.WATCH_BYTES + object.objectId().length() + name.length());
    open.add(watch);
    if (!hasRoomFor(0)) {
      watch.end(tooLarge());
    }
    return watch;
  }

  /** Ends every open watch. */
  public void endAll(RuntimeException cause) {
    open.forEach(watch -> watch.end(cause));
  }

  void begin(Watch watch) {
    if (watch.names() instanceof WatchedNames.One one) {
      begin(ofOne, key(watch, one), watch);
    } else {
      begin(ofMany, watch.object(), watch);
    }
  }

  private <K> void begin(ConcurrentHashMap<K, Set<Watch>> watches, K key, Watch watch) {
    watches.compute(key, (same, known) -> {
      if (watch.isOver()) {
        return known;
      }
      Set<Watch> all = known == null ? new LinkedHashSet<>() : known;
      all.add(watch);
      return all;
    });
    // Search only after the watch is registered; see the class invariant.
    watches.computeIfPresent(key, (same, known) -> {
      if (known.contains(watch)) {
        Collection<? extends Watchable> covered = copies.apply(watch);
        if (!hasRoomFor(covered.size())) {
          // Watch.beginAfter ends the watch.
          throw tooLarge();
        }
        covered.forEach(copy -> markedBy(watch, copy));
        watch.begun();
      }
      return known;
    });
  }

  void end(Watch watch) {
    watch.release();
    open.remove(watch);
    if (watch.names() instanceof WatchedNames.One one) {
      end(ofOne, key(watch, one), watch);
    } else {
      end(ofMany, watch.object(), watch);
    }
  }

  private <K> void end(ConcurrentHashMap<K, Set<Watch>> watches, K key, Watch watch) {
    watches.computeIfPresent(key, (same, known) -> {
      if (known.remove(watch)) {
        for (Watchable copy : copies.apply(watch)) {
          copy.marks().remove(watch);
          copy.unwatched();
        }
      }
      return known.isEmpty() ? null : known;
    });
  }

  /** Attaches the matching watches to a replica that was added to the table. */
  public void came(Watchable copy) {
    if (open.isEmpty()) {
      return;
    }
    came(ofOne, copy.key(), copy);
    CrdtKey key = copy.key();
    for (CrdtType view : TypeViews.of(key.type())) {
      came(ofOne, new CrdtKey(key.object(), key.name(), view), copy);
    }
    came(ofMany, copy.key().object(), copy);
    enforceLimit();
  }

  private static <K> void came(ConcurrentHashMap<K, Set<Watch>> watches, K key, Watchable copy) {
    watches.computeIfPresent(key, (same, known) -> {
      for (Watch watch : known) {
        if (watch.names().contains(copy.key())) {
          markedBy(watch, copy);
        }
      }
      return known;
    });
  }

  /** Reports that a replica was dropped from the table. */
  public void dropped(Watchable copy) {
    if (!open.isEmpty()) {
      copy.marks().dropped();
      enforceLimit();
    }
  }

  void account(long growth) {
    memory.add(growth);
  }

  private boolean hasRoomFor(long marks) {
    long bytes = marks * Watch.MARK_BYTES;
    return memory.hasRoomFor(bytes)
        && (!isHeapFull.getAsBoolean()
            || memory.bytes() + bytes <= memory.maxBytes() / SHARE_ON_FULL_HEAP);
  }

  /** Applies only the account's own limit. Open watches grow with the data, so the heap limit bounds their growth. */
  private void enforceLimit() {
    while (memory.bytes() > memory.maxBytes() && !open.isEmpty()) {
      open.stream()
          .max(Comparator.comparingLong(Watch::bytes))
          .ifPresent(largest -> largest.evict(tooLarge()));
    }
  }

  private static LimitException tooLarge() {
    return new LimitException(
        "watch limit reached: the watches of this node would take more than a quarter of its heap, or more than its data and other clients leave. Use fewer watches or longer prefixes,"
            + " read their changes sooner, or give the node more memory");
  }

  /**
   * Attaches the mark before reading the state, so no change is missed. A replica without content
   * is not reported initially.
   */
  private static void markedBy(Watch watch, Watchable copy) {
    Mark mark = Marks.attach(watch, copy);
    if (copy.visible().isLive()) {
      mark.set();
    }
  }

  private static CrdtKey key(Watch watch, WatchedNames.One one) {
    return new CrdtKey(watch.object(), one.name(), one.type());
  }
}
