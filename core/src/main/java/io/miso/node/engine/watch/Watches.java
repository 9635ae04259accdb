package io.miso.node.engine.watch;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.TypeViews;
import io.miso.node.operation.WatchedNames;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Who watches what of the copies of a table, so that each copy knows who has to be told. Thread-safe: what is done for one object, or for
 * one CRDT, is done one after the other.
 *
 * <p>A copy is in the table before it looks for watches, and a watch is here before it looks for copies. So one of them finds the other.
 */
public final class Watches {
  private final Function<Watch, Collection<? extends Watchable>> copies;
  private final Set<Watch> open = ConcurrentHashMap.newKeySet();
  private final ConcurrentHashMap<CrdtKey, Set<Watch>> ofOne = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<ObjectKey, Set<Watch>> ofMany = new ConcurrentHashMap<>();
  private volatile boolean over;

  /**
   * None.
   *
   * @param copies those that a watch is about
   */
  public Watches(Function<Watch, Collection<? extends Watchable>> copies) {
    this.copies = copies;
  }

  /** A watch that has not begun; see {@link Watch}. */
  public Watch open(ObjectKey object, WatchedNames names, Runnable ready) {
    Watch watch = new Watch(object, names, this, ready);
    open.add(watch);
    if (over) {
      watch.end(NodeLeftException.startedOver());
    }
    return watch;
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
    // Not before it is here: see above.
    watches.computeIfPresent(key, (same, known) -> {
      if (known.contains(watch)) {
        copies.apply(watch).forEach(copy -> markedBy(watch, copy));
        watch.begun();
      }
      return known;
    });
  }

  void end(Watch watch) {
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
        copies.apply(watch).forEach(copy -> copy.marks().remove(watch));
      }
      return known.isEmpty() ? null : known;
    });
  }

  /** A copy is in the table. */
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

  /** The node that the table is of starts over under another id: nothing changes here any more. */
  public void endAll() {
    over = true;
    open.forEach(watch -> watch.end(NodeLeftException.startedOver()));
  }

  /** The state is looked at once the copy tells changes; what carries no content is nothing to begin with. */
  private static void markedBy(Watch watch, Watchable copy) {
    Mark mark = copy.marks().of(watch, copy);
    if (copy.visible().isLive()) {
      mark.set();
    }
  }

  private static CrdtKey key(Watch watch, WatchedNames.One one) {
    return new CrdtKey(watch.object(), one.name(), one.type());
  }
}
