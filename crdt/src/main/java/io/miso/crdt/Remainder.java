package io.miso.crdt;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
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
  Remainder<W> afterChanges(int count) {
    return changesLeft < count
        ? null
        : new Remainder<>(source, excluded, rest, changesLeft - count);
  }

  /** Returns a later version of the source without the same writers. */
  <T extends LiveStore<T, W>> T of(T later) {
    StoreEdit<T, W> edit =
        new StoreEdit<>(later.create(rest), store -> store.create(spillable(store.dots())));
    later.dots().diff(source, writer -> !excluded.contains(writer), edit::remove, edit::add);
    return edit.apply();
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
}
