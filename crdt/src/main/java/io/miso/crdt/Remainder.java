package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A {@link PagedTable} without some writers. While expired writes are retained, each new version of a state needs its visible part. That follows from
 * the previous one, at the cost of the changes in between.
 *
 * @param source has no remainder itself, so that versions form no chain
 * @param changesLeft after this many changes of the source, starting again costs less, and releases its pages
 */
record Remainder<W extends Write<W>>(
    PagedTable<W> source, Set<ReplicaId> excluded, LiveTable<W> rest, int changesLeft) {

  @Nullable
  Remainder<W> afterChange() {
    return changesLeft == 0 ? null : new Remainder<>(source, excluded, rest, changesLeft - 1);
  }

  /** Returns a later version of the source without the same writers. */
  <T extends LiveStore<T, W>> T of(T later) {
    StoreEdit<T, W> edit = new StoreEdit<>(later.create(rest));
    // Two passes, because one step must not have a dot twice.
    later.dots().diff(source, unlessExcluded(edit::remove), added -> {});
    T kept = edit.apply();
    AtomicReference<PagedTable<W>> grown = new AtomicReference<>(spillable(kept.dots()));
    later
        .dots()
        .diff(
            source,
            removed -> {},
            unlessExcluded(
                live -> grown.updateAndGet(table -> table.with(List.of(), List.of(live)))));
    PagedTable<W> result = requireNonNull(grown.get());
    return result.size() == 0 ? kept : later.create(result);
  }

  /** The additions may exceed the heap, so their table needs the source's file. */
  private PagedTable<W> spillable(LiveTable<W> table) {
    if (table instanceof PagedTable<W> paged) {
      paged.home.adoptFileOf(source.home);
      return paged;
    }
    List<Live<W>> lives = new ArrayList<>();
    table.forEach(lives::add);
    return source.emptyPages().with(List.of(), lives);
  }

  private Consumer<Live<W>> unlessExcluded(Consumer<Live<W>> action) {
    return live -> {
      if (!excluded.contains(live.dot().replica())) {
        action.accept(live);
      }
    };
  }
}
