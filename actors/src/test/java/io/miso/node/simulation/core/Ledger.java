package io.miso.node.simulation.core;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.GCounter;
import io.miso.crdt.GSet;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Every acknowledged update, and what the values have to be because of them: computed from the updates, not from the states. Of a node that
 * lost its disk those have to be kept that others had.
 */
final class Ledger {
  private record Entry(Identity by, Update update, Checks.Change change, Crdt<?> delta) {
    /** Whether a set has heard of the element that was added; that it took the place of an earlier one may come later, in another part. */
    boolean isSeenIn(ORSet set) {
      return ((ORSet) delta)
          .liveDots().keySet().stream().allMatch(dot -> set.context().contains(dot));
    }

    /** Whether the state has heard of all of it. */
    boolean isIn(Crdt<?> state) {
      return Crdt.join(state, delta).equals(state);
    }
  }

  private final World world;
  private final Map<CrdtKey, List<Entry>> entries = new LinkedHashMap<>();

  /** All that has to be there of each CRDT. */
  private final Map<CrdtKey, Crdt<?>> owed = new LinkedHashMap<>();

  /** Nobody had them any more when a copy was lost. */
  private final Set<Entry> lost = Collections.newSetFromMap(new IdentityHashMap<>());

  /** On no disk since one was lost: a node has them that cannot write, or did not yet, and said so to whoever sent them. */
  private final Set<Entry> inMemoryAlone = Collections.newSetFromMap(new IdentityHashMap<>());

  /** Nodes whose disk was full may have applied something to them, as they said. */
  private final Set<CrdtKey> doubtful = new HashSet<>();

  /** Of each bounded counter all that anybody tried to add, less what was sold. */
  private final Map<CrdtKey, Long> unsold = new HashMap<>();

  Ledger(World world) {
    this.world = world;
  }

  /** A node says that it has applied something, and that a crash may take it back. */
  void mayBeApplied(CrdtKey key) {
    doubtful.add(key);
  }

  void acknowledged(NodeLife life, CrdtKey key, Update update, Checks.Change change) {
    Crdt<?> delta = change.after().difference(change.before().summary(1));
    entries
        .computeIfAbsent(key, k -> new ArrayList<>())
        .add(new Entry(life.identity(), update, change, delta));
    owed.merge(key, delta, Crdt::join);
  }

  /** Somebody is about to add to a stock. */
  void delivered(CrdtKey key, long amount) {
    unsold.merge(key, amount, Long::sum);
  }

  /** A sale was acknowledged. Whatever is lost or deleted, no unit is sold twice. */
  void sold(CrdtKey key, long amount) {
    long left = unsold.merge(key, -amount, Long::sum);
    Violation.unless(left >= 0, "of {}, {} more are sold than were ever in stock", key, -left);
  }

  /** What was acknowledged and is not lost is with some node or on some disk, where no deletion makes less of it. */
  void stillThere(CrdtKey key) {
    Crdt<?> all = owed.get(key);
    if (all == null || !Workload.onlyGrows(key)) {
      return;
    }
    Crdt<?> held = world.union(key);
    Violation.unless(
        Crdt.join(held, all).equals(held), "some of {} is nowhere any more: it is lost", key);
  }

  /** A node ended and lost its disk. */
  void diskLost() {
    copyLost();
    List<Map<CrdtKey, Crdt<?>>> disks = world.onDisks();
    entries.forEach((key, written) -> {
      Crdt<?> stored = key.type().empty();
      for (Map<CrdtKey, Crdt<?>> disk : disks) {
        stored = Crdt.join(stored, disk.getOrDefault(key, key.type().empty()));
      }
      for (Entry entry : written) {
        if (!entry.isIn(stored)) {
          inMemoryAlone.add(entry);
        }
      }
    });
  }

  /** A node ended and has its disk, on which all is that it acknowledged, but not all that it had of others. */
  void memoryLost() {
    lost(inMemoryAlone::contains);
  }

  /** A copy is gone for good: that of a node which ended and lost its disk, or one that was dropped since such a node had it as well. */
  void copyLost() {
    lost(entry -> true);
  }

  private void lost(Predicate<Entry> mayBe) {
    entries.forEach((key, written) -> {
      Crdt<?> rest = world.union(key);
      if (written.stream()
              .filter(entry -> mayBe.test(entry) && !entry.isIn(rest))
              .mapToInt(this::lose)
              .sum()
          > 0) {
        Crdt<?> left = key.type().empty();
        for (Entry entry : written) {
          left = lost.contains(entry) ? left : Crdt.join(left, entry.delta());
        }
        owed.put(key, left);
      }
    });
  }

  private int lose(Entry entry) {
    return lost.add(entry) ? 1 : 0;
  }

  /** Compares a value that all agree on with what the updates make of it, where that is simple. */
  boolean check(CrdtKey key, Crdt<?> state) {
    if (doubtful.contains(key)) {
      return false;
    }
    if (Workload.isErased(key)) {
      return checkErased(key, state);
    }
    if (key.type() == CrdtType.PNCOUNTER || key.type() == CrdtType.GCOUNTER) {
      long value = state instanceof PNCounter pn ? pn.value() : ((GCounter) state).value();
      Violation.unless(value == sum(key, state), "{} is {}, not {}", key, value, sum(key, state));
      return true;
    }
    if (key.type() == CrdtType.BOUNDED_COUNTER) {
      return checkStock(key, (BoundedCounter) state);
    }
    if (key.type() == CrdtType.GSET) {
      Set<Value> added = new HashSet<>();
      surviving(key, state).forEach(entry -> added.add(((Update.SetAdd) entry.update()).element()));
      Set<Value> has = new HashSet<>(((GSet) state).elements());
      Violation.unless(added.equals(has), "{} has {}, not {}", key, has, added);
      return true;
    }
    if (key.type() == CrdtType.OR_SET && nothingLost(key)) {
      Set<Value> present = present(entries.getOrDefault(key, List.of()));
      Violation.unless(
          present.equals(new HashSet<>(((ORSet) state).elements())),
          "{} has {}, not {}",
          key,
          ((ORSet) state).elements(),
          present);
      return true;
    }
    return false;
  }

  /** A change tells the rows that it rests on as well, so that it cannot be told what of it a lost copy took away. */
  private boolean checkStock(CrdtKey key, BoundedCounter stock) {
    if (!nothingLost(key)) {
      return false;
    }
    long left = sum(key, stock);
    Violation.unless(stock.value() == left, "{} is {}, not {}", key, stock.value(), left);
    return true;
  }

  /** What a deletion has seen does not come back, and what it has not seen stays: where nothing was lost otherwise. */
  private boolean checkErased(CrdtKey key, Crdt<?> state) {
    if (key.type() != CrdtType.PNCOUNTER || !nothingLost(key)) {
      return false;
    }
    List<Entry> all = entries.getOrDefault(key, List.of());
    long sum = 0;
    for (Entry entry : all) {
      boolean isErased = entry.update() instanceof Update.Delete
          || all.stream()
              .anyMatch(other -> other.update() instanceof Update.Delete
                  && entry.isIn(other.change().before()));
      sum += isErased ? 0 : amount(entry.update());
    }
    long value = ((PNCounter) state).value();
    Violation.unless(value == sum, "{} was deleted, and is {}, not {}", key, value, sum);
    return true;
  }

  private static long amount(Update update) {
    return update instanceof Update.CounterAdd add
        ? add.amount()
        : -((Update.CounterSubtract) update).amount();
  }

  private boolean nothingLost(CrdtKey key) {
    return entries.getOrDefault(key, List.of()).stream().noneMatch(lost::contains);
  }

  private long sum(CrdtKey key, Crdt<?> state) {
    long sum = 0;
    for (Entry entry : surviving(key, state)) {
      sum += amount(entry.update());
    }
    return sum;
  }

  private List<Entry> surviving(CrdtKey key, Crdt<?> state) {
    List<Entry> surviving = new ArrayList<>();
    for (Entry entry : entries.getOrDefault(key, List.of())) {
      if (entry.isIn(state)) {
        surviving.add(entry);
      } else {
        Violation.unless(
            lost.contains(entry), "{}: {} by {} is lost", key, entry.update(), entry.by());
      }
    }
    return surviving;
  }

  /** An element is in the set while an add of it is there that no remove has seen. */
  private static Set<Value> present(List<Entry> entries) {
    Set<Value> present = new HashSet<>();
    for (Entry entry : entries) {
      if (entry.update() instanceof Update.SetAdd add
          && entries.stream().noneMatch(other -> removes(other, entry, add.element()))) {
        present.add(add.element());
      }
    }
    return present;
  }

  private static boolean removes(Entry other, Entry entry, Value element) {
    return other.update() instanceof Update.SetRemove remove
        && remove.element().equals(element)
        && entry.isSeenIn((ORSet) other.change().before());
  }
}
