package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.page.PageFile;
import io.miso.crdt.page.PageLimits;
import io.miso.crdt.page.PageTree;
import io.miso.crdt.page.PageWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A collection as storage sees it: its pages, their root, and the rest of the state. It is internal. */
public final class PagedState {
  /** The objects of one entry in a map, and its places in the indexes. */
  private static final long MAP_ENTRY_BYTES = 220;

  private final CausalCrdt<?, ?> state;
  private final PagedTable<?> table;

  private PagedState(CausalCrdt<?, ?> state, PagedTable<?> table) {
    this.state = state;
    this.table = table;
  }

  private static @Nullable LiveStore<?, ?> storeOf(Crdt<?> state) {
    return ((CausalCrdt<?, ?>) state).store() instanceof LiveStore<?, ?> store ? store : null;
  }

  /** Returns true if a state is stored in pages, and so need not fit into the heap. */
  public static boolean appliesTo(Crdt<?> state) {
    LiveStore<?, ?> store = storeOf(state);
    return store != null
        && store.weight() > PageLimits.PAGED_WEIGHT
        && (store.dots().needsPages() || store.dots() instanceof PagedTable);
  }

  /** Returns the pages of a state that was {@linkplain #open opened}, or to which they {@linkplain #appliesTo apply}. */
  public static PagedState of(Crdt<?> state) {
    return new PagedState(
        (CausalCrdt<?, ?>) state, (PagedTable<?>) requireNonNull(storeOf(state)).indexed());
  }

  /** Returns true if the first query or change of a decoded state has to build its pages. */
  public static boolean needsIndex(Crdt<?> state) {
    LiveStore<?, ?> store = storeOf(state);
    return store != null && store.dots().needsPages();
  }

  /** Builds the pages of a state if it needs them, and returns the state. */
  public static Crdt<?> indexed(Crdt<?> state) {
    LiveStore<?, ?> store = storeOf(state);
    if (store != null) {
      var unused = store.indexed();
    }
    return state;
  }

  /** Estimates the heap of any state's content, without its saved pages. */
  public static long heapBytes(Crdt<?> state) {
    LiveStore<?, ?> store = storeOf(state);
    return store == null
        ? state.weight() + MAP_ENTRY_BYTES * state.entryCount()
        : store.dots().heapBytes() + state.context().weight();
  }

  /**
   * Checks that a caller may hold all elements of any state.
   *
   * @throws TooLargeException if they would not fit into the heap
   */
  public static void requireDecodable(Crdt<?> state) {
    LiveStore<?, ?> store = storeOf(state);
    if (store != null) {
      store.dots().requireDecodable();
    }
  }

  /** Returns the delta that turns one state into another, or null if no join does. */
  public static @Nullable Crdt<?> deltaBetween(Crdt<?> earlier, Crdt<?> later) {
    if (!earlier.context().minus(later.context()).isEmpty()) {
      return null;
    }
    Crdt<?> delta = changes(earlier, later);
    Crdt<?> joined = Crdt.join(earlier, delta);
    return joined.equals(later)
            && joined.writeTimes().size() == later.writeTimes().size()
        ? delta
        : null;
  }

  /** Returns the weight of the writes in a delta that a state has not observed. */
  public static long addedWeight(Crdt<?> state, Crdt<?> delta) {
    return ((CausalCrdt<?, ?>) delta)
        .store()
        .within(delta.context().minus(state.context()))
        .weight();
  }

  /** Like {@link CellBased#changesSince}, also for sets. Only a replica that has the earlier state may join the result. */
  public static Crdt<?> changes(Crdt<?> earlier, Crdt<?> later) {
    return changesAs(earlier, later);
  }

  @SuppressWarnings("unchecked") // only such types have pages
  private static <S extends CausalCrdt<S, T>, T extends LiveStore<T, W>, W extends Write<W>>
      Crdt<?> changesAs(Crdt<?> earlier, Crdt<?> later) {
    return StateChanges.inOrder((S) earlier, (S) later);
  }

  /** Lets the visible part of a partly expired state spill into that state's file. */
  public static void shareFile(Crdt<?> state, Crdt<?> visible) {
    PagedTable<?> all = tableOf(state);
    PagedTable<?> part = tableOf(visible);
    if (all != null && part != null) {
      part.home.adoptFileOf(all.home);
    }
  }

  private static @Nullable PagedTable<?> tableOf(Crdt<?> state) {
    LiveStore<?, ?> store = storeOf(state);
    return store != null && store.dots() instanceof PagedTable<?> paged ? paged : null;
  }

  /** Returns those of the {@link #trees} from which the others follow. */
  public List<PageTree> dotTrees() {
    return table.trees.dots().trees();
  }

  /** Returns the same state with new indexes. It reads only the {@link #dotTrees}, and keeps them. */
  public Crdt<?> reindexed() {
    return withTable(state, table.reindexed());
  }

  @SuppressWarnings("unchecked") // the table was built from the state's own
  private static <S extends CausalCrdt<S, T>, T extends LiveStore<T, W>, W extends Write<W>>
      Crdt<?> withTable(Crdt<?> state, PagedTable<?> table) {
    S own = (S) state;
    return own.withContent(own.store().create((PagedTable<W>) table), own.context());
  }

  /** Starts to save the pages. All versions of the collection may then spill into the file. */
  public PageWriter saveIn(PageFile file) {
    table.home.file = file;
    return new PageWriter(file, trees());
  }

  public List<PageTree> trees() {
    return table.trees.all();
  }

  /** Returns the state without its content. It is not a valid state: as one, it would be a deletion. */
  public Crdt<?> header() {
    return header(state);
  }

  /** Like {@link #header()}, for any collection. It reads no page, so a collection that has lost pages is deleted from this. */
  public static Crdt<?> withoutContent(Crdt<?> state) {
    return header((CausalCrdt<?, ?>) state);
  }

  private static <S extends CausalCrdt<S, T>, T extends Store<T>> S header(CausalCrdt<S, T> state) {
    return state.withContent(state.emptyStore(), state.context());
  }

  /** Returns the totals of the content, and the links to its saved pages. */
  public byte[] root(PageFile file) {
    return table.encodeRoot(file);
  }

  /** Reverses {@link #header()} and {@link #root}. It reads no page. */
  public static Crdt<?> open(Crdt<?> header, byte[] root, PageFile file) {
    return openAs(header, root, file);
  }

  @SuppressWarnings("unchecked") // only such types have pages
  private static <S extends CausalCrdt<S, T>, T extends LiveStore<T, W>, W extends Write<W>>
      Crdt<?> openAs(Crdt<?> header, byte[] root, PageFile file) {
    S empty = (S) header;
    return empty.withContent(
        empty.store().create(PagedTable.decodeRoot(empty.store().dots().layout, file, root)),
        empty.context());
  }
}
