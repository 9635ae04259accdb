package io.miso.sdk.binding.watch;

import io.miso.sdk.Element;
import io.miso.sdk.MisoException;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Feed;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What one watcher was told. Used by one thread at a time. */
public abstract class Told<V> {

  protected final Watcher<? super V> watcher;

  /** Into the fields of maps; empty means whole CRDTs. */
  protected final List<Op.Field> path;

  // Of which the node tells what changed.
  private final Map<CrdtRef, PatchedSet<Element>> largeSets = new HashMap<>();
  private final Map<CrdtRef, PatchedMap> largeMaps = new HashMap<>();

  protected Told(List<Op.Field> path, Watcher<? super V> watcher) {
    this.path = path;
    this.watcher = watcher;
  }

  public final void tell(Feed.Event event) {
    if (event instanceof Feed.Changed changed) {
      largeSets.remove(changed.crdt());
      largeMaps.remove(changed.crdt());
      changed(changed.crdt(), changed.value());
    } else if (event instanceof Feed.Differs difference) {
      differs(difference);
    } else if (event instanceof Feed.FieldsDiffer difference) {
      differs(difference);
    } else if (event instanceof Feed.Untold untold) {
      watcher.untold(untold.why());
    } else if (event instanceof Feed.Ended ended) {
      watcher.ended(ended.why());
    } else {
      complete();
      watcher.complete();
    }
  }

  /**
   * Tells it, if it differs from what was told last.
   *
   * @param value null where there is no content any more
   */
  protected abstract void changed(CrdtRef crdt, @Nullable OpResult value);

  /** As {@link #changed}, of a large set; made of all its elements, unless a subclass knows better. */
  protected void differs(Feed.Differs difference) {
    PatchedSet<Element> before = difference.isBeginning()
        ? PatchedSet.of(List.of())
        : largeSets.getOrDefault(difference.crdt(), PatchedSet.of(List.of()));
    PatchedSet<Element> after = before.with(difference.changes());
    largeSets.put(difference.crdt(), after);
    changed(difference.crdt(), new OpResult.Values(List.copyOf(after)));
  }

  /** As of a large set. Who is told of one field needs no other. */
  protected void differs(Feed.FieldsDiffer difference) {
    CrdtRef map = difference.crdt();
    if (path.isEmpty()) {
      PatchedMap before = difference.isBeginning()
          ? PatchedMap.EMPTY
          : largeMaps.getOrDefault(map, PatchedMap.EMPTY);
      PatchedMap after = before.with(difference.changes());
      largeMaps.put(map, after);
      changed(map, new OpResult.Entries(after.entries()));
    } else if (difference.isBeginning() || difference.changes().containsKey(path.get(0))) {
      OpResult value = difference.changes().get(path.get(0));
      changed(
          map,
          new OpResult.Entries(
              value == null ? List.of() : List.of(new OpResult.Entry(path.get(0), value))));
    }
  }

  /** Before the watcher hears of it. */
  protected void complete() {}

  /** What is in fields of maps, outermost first; null where there is nothing. */
  public static @Nullable OpResult inside(@Nullable OpResult value, List<Op.Field> path) {
    OpResult here = value;
    for (Op.Field field : path) {
      here = here == null || here instanceof OpResult.Refused ? here : inside(here, field);
    }
    return here;
  }

  private static @Nullable OpResult inside(OpResult map, Op.Field field) {
    for (OpResult.Entry entry : map.entries()) {
      if (entry.field().equals(field)) {
        return entry.value();
      }
    }
    return null;
  }

  /** One value: that of a CRDT, or of a field of maps in it. */
  public static final class Value<V> extends Told<V> {

    private final OpResult absent;
    private final Function<OpResult, V> read;
    private @Nullable OpResult last;

    public Value(
        List<Op.Field> path,
        CrdtKind kind,
        Watcher<? super V> watcher,
        Function<OpResult, V> read) {
      super(path, watcher);
      this.absent = kind.emptyValue();
      this.read = read;
    }

    @Override
    protected void changed(CrdtRef crdt, @Nullable OpResult value) {
      OpResult here = inside(value, path);
      tell(here == null ? absent : here);
    }

    /** There is a first value, also where nothing was written. */
    @Override
    protected void complete() {
      if (last == null) {
        tell(absent);
      }
    }

    private void tell(OpResult result) {
      if (result.equals(last)) {
        return;
      }
      last = result;
      V value;
      try {
        value = read.apply(result.told());
      } catch (MisoException e) {
        watcher.untold(e);
        return;
      }
      watcher.changed(value);
    }
  }
}
