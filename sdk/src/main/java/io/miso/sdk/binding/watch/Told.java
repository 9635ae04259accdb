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

/**
 * Delivers events to one watcher, and tracks the values that it has received. Used by one thread at
 * a time.
 */
public abstract class Told<V> {

  protected final Watcher<? super V> watcher;

  /** The path of the watched map field; empty if whole CRDTs are watched. */
  protected final List<Op.Field> path;

  // The content of the CRDTs for which the node sends only changes.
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
   * Delivers a value if it differs from the last delivered one.
   *
   * @param value null if the CRDT no longer has content
   */
  protected abstract void changed(CrdtRef crdt, @Nullable OpResult value);

  /** Handles changes to a large set. By default, passes the whole set to {@link #changed}. */
  protected void differs(Feed.Differs difference) {
    PatchedSet<Element> before = difference.isBeginning()
        ? PatchedSet.of(List.of())
        : largeSets.getOrDefault(difference.crdt(), PatchedSet.of(List.of()));
    PatchedSet<Element> after = before.with(difference.changes());
    largeSets.put(difference.crdt(), after);
    changed(difference.crdt(), new OpResult.Values(List.copyOf(after)));
  }

  /** Handles changes to a large map. A watcher of one field ignores the other fields. */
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

  /** Runs before the watcher learns that the initial values are complete. */
  protected void complete() {}

  /** Returns the value at a path of map fields, outermost first, or null if there is none. */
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

  /** Tracks a single value: that of a CRDT, or of a map field nested in it. */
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

    /** Delivers an initial value even if the CRDT was never written. */
    @Override
    protected void complete() {
      if (last == null) {
        tell(absent);
      }
    }

    private void tell(OpResult result) {
      if (result.isUnchangedFrom(last)) {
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
