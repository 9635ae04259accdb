package io.miso.crdt;

import io.miso.crdt.page.ByteReader;
import io.miso.crdt.page.ByteWriter;
import io.miso.crdt.page.PageFile;
import io.miso.crdt.page.PageTree;
import io.miso.crdt.page.Row;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A table in packed pages, which need not be in memory (docs/adr/0058-pages.md). Each lookup and each change of a dot takes O(log n) time. */
final class PagedTable<W extends Write<W>> extends LiveTable<W> {
  /** A heavier lookup is not remembered, because that would double its heap. */
  private static final long MAX_REMEMBERED_WEIGHT = 1_024;

  /** The objects of a table with one writer, apart from its pages. */
  private static final long ROOT_BYTES = 1_000;

  /** A key with its live dots. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Lookup<W extends Write<W>>(Value key, byte[] sortKey, List<Live<W>> lives) {}

  /** The part of a change that belongs to one key. */
  private record KeyChange<W extends Write<W>>(
      Value key, List<Live<W>> removed, List<Live<W>> added) {}

  final TableTrees<W> trees;
  final PageHome home;
  final int displacedKeys;

  /** The saves of the home that {@link TableTrees#unsavedBytes} accounts for. Threads that race only repeat a recount. */
  private int countedSaves;

  /** An operation usually looks one key up several times, before and after changing it. */
  private @Nullable Lookup<W> latest;

  /** Later versions inherit it. Threads that race store valid ones. */
  @Nullable
  Remainder<W> remainder;

  private PagedTable(
      long timeMs, LiveTotals totals, TableTrees<W> trees, PageHome home, int countedSaves) {
    super(trees.layout(), timeMs, totals);
    this.trees = trees;
    this.home = home;
    this.displacedKeys = totals.displacedKeys;
    this.countedSaves = countedSaves;
  }

  static <W extends Write<W>> PagedTable<W> empty(Layout<W> layout, long timeMs, PageHome home) {
    return new PagedTable<>(timeMs, new LiveTotals(), TableTrees.empty(layout), home, 0);
  }

  @Override
  PagedTable<W> emptyPages() {
    return empty(layout, timeMs, home);
  }

  @Override
  @Nullable
  Live<W> only() {
    return size() == 1 ? iterator().next() : null;
  }

  @Override
  @Nullable
  Live<W> get(Dot dot) {
    return trees.dots().get(dot);
  }

  private static int start(PageTree tree, DotRange range) {
    return tree.rank(LiveCodec.key(range.first()));
  }

  private static int end(PageTree tree, DotRange range) {
    return tree.rank(LiveCodec.key(range.last() + 1));
  }

  @Override
  int count(DotRange range) {
    PageTree tree = trees.dots().tree(range.replica());
    return end(tree, range) - start(tree, range);
  }

  @Override
  public List<ReplicaId> replicas() {
    return trees.dots().replicas();
  }

  @Override
  public Iterator<Live<W>> within(DotRange range) {
    PageTree tree = trees.dots().tree(range.replica());
    List<Row> rows = tree.rows();
    int start = start(tree, range);
    return new LazyList<Live<W>>(
            start == rows.size() ? 0 : end(tree, range) - start,
            i -> LiveCodec.decode(range.replica(), rows.get(start + i)))
        .iterator();
  }

  @Override
  public Iterator<Live<W>> iterator() {
    return new Concatenation<>(
        replicas().iterator(), writer -> within(new DotRange(writer, 1, Long.MAX_VALUE)));
  }

  @Override
  public long sum() {
    return trees.dots().sum;
  }

  @Override
  public long sum(DotRange range) {
    PageTree tree = trees.dots().tree(range.replica());
    return tree.sum(start(tree, range), end(tree, range));
  }

  @Override
  public void cut(int atMost, Part part) {
    for (ReplicaId writer : replicas()) {
      PageTree tree = trees.dots().tree(writer);
      List<Row> rows = tree.rows();
      for (int from = 0, until = 0; from < rows.size(); from = until) {
        until = from + Math.min(Math.max(1, atMost), rows.size() - from);
        part.accept(
            new DotRange(
                writer,
                LiveCodec.sequence(rows.get(from)),
                LiveCodec.sequence(rows.get(until - 1))),
            tree.sum(from, until));
      }
    }
  }

  @Override
  void diffOf(
      ReplicaId writer, LiveTable<W> earlier, Consumer<Live<W>> removed, Consumer<Live<W>> added) {
    if (!(earlier instanceof PagedTable<W> paged)) {
      super.diffOf(writer, earlier, removed, added);
      return;
    }
    trees
        .dots()
        .tree(writer)
        .diff(
            paged.trees.dots().tree(writer),
            row -> removed.accept(LiveCodec.decode(writer, row)),
            row -> added.accept(LiveCodec.decode(writer, row)));
  }

  @Override
  boolean needsPages() {
    return false;
  }

  @Override
  List<Live<W>> lives(Value key) {
    return lookUp(key).lives;
  }

  private Lookup<W> lookUp(Value key) {
    Lookup<W> known = latest;
    if (known == null || !known.key.equals(key)) {
      byte[] sortKey = SortKeys.of(key);
      known = new Lookup<>(key, sortKey, trees.lives(key, sortKey));
      remember(known);
    }
    return known;
  }

  private void remember(Lookup<W> lookup) {
    if ((lookup.lives.isEmpty() ? lookup.key.weight() : lookup.lives.get(0).weight())
        <= MAX_REMEMBERED_WEIGHT) {
      latest = lookup;
    }
  }

  @Override
  int visibleKeys() {
    return trees.visibleKeys();
  }

  @Override
  TableIndex<W> byKey() {
    return new PagedIndex<>(trees, PagedIndex.Order.KEY);
  }

  @Override
  public boolean hasDisplacedTimes() {
    return displacedKeys > 0;
  }

  @Override
  TableIndex<W> secondary() {
    return new PagedIndex<>(trees, PagedIndex.Order.SECONDARY);
  }

  @Override
  TableIndex<W> byHash() {
    return new PagedIndex<>(trees, PagedIndex.Order.HASH);
  }

  @Override
  PagedTable<W> with(List<Live<W>> removed, List<Live<W>> added) {
    return added.isEmpty() && removed.size() >= BulkRemoval.MIN_DOTS
        ? without(removed)
        : withEachKey(removed, added);
  }

  private PagedTable<W> without(List<Live<W>> removed) {
    int saves = countedSaves;
    BulkRemoval<W> removal = new BulkRemoval<>(this, removed);
    PagedTable<W> next = new PagedTable<>(timeMs, removal.totals, removal.apply(), home, saves);
    Remainder<W> inherited = remainder;
    next.remainder = inherited == null ? null : inherited.afterChanges(size() - next.size());
    return next.spilledIfNeeded().withEachKey(removal.skipped, List.of());
  }

  private PagedTable<W> withEachKey(List<Live<W>> removed, List<Live<W>> added) {
    PagedTable<W> changed = this;
    for (KeyChange<W> change : groupByKey(removed, added)) {
      changed = changed.with(change);
    }
    return changed;
  }

  /** The keys with additions come first, in the order of those, so that new dots are appended to their trees. */
  private static <W extends Write<W>> List<KeyChange<W>> groupByKey(
      List<Live<W>> removed, List<Live<W>> added) {
    if (Math.max(removed.size(), added.size()) == 1) {
      Value key = (added.isEmpty() ? removed : added).get(0).write().term();
      if (removed.isEmpty() || removed.get(0).write().term().equals(key)) {
        return List.of(new KeyChange<>(key, removed, added));
      }
    }
    List<KeyChange<W>> changes = new ArrayList<>();
    Map<Value, KeyChange<W>> byKey = new TreeMap<>();
    Function<Value, KeyChange<W>> start = key -> {
      changes.add(new KeyChange<>(key, new ArrayList<>(0), new ArrayList<>(0)));
      return changes.get(changes.size() - 1);
    };
    added.forEach(
        live -> byKey.computeIfAbsent(live.write().term(), start).added.add(live));
    removed.forEach(
        live -> byKey.computeIfAbsent(live.write().term(), start).removed.add(live));
    return changes;
  }

  private PagedTable<W> with(KeyChange<W> change) {
    int saves = countedSaves;
    Lookup<W> before = lookUp(change.key);
    List<Live<W>> after = changed(before.lives, change.removed, change.added);
    WriterTrees dots = trees.dots();
    for (int i = 0; i < change.removed.size(); i++) {
      dots = dots.minus(change.removed.get(i));
    }
    for (int i = 0; i < change.added.size(); i++) {
      dots = dots.plus(change.added.get(i));
    }
    PagedTable<W> next = new PagedTable<>(
        timeMs,
        LiveTotals.of(this)
            .countAll(change.removed, -1)
            .countAll(change.added, 1)
            .countKey(change.key, !before.lives.isEmpty(), !after.isEmpty()),
        trees.with(
            dots,
            before.sortKey,
            trees.version(before.lives, timeMs),
            trees.version(after, timeMs)),
        home,
        saves);
    next.remember(new Lookup<>(change.key, before.sortKey, after));
    Remainder<W> inherited = remainder;
    next.remainder = inherited == null ? null : inherited.afterChanges(1);
    return next.spilledIfNeeded();
  }

  @Override
  LiveTable<W> at(long otherMs, List<Value> changedKeys) {
    LiveTotals totals = LiveTotals.of(this);
    PagedTable<W> then = new PagedTable<>(otherMs, totals, trees, home, countedSaves);
    for (Value key : changedKeys) {
      Lookup<W> found = lookUp(key);
      TableTrees<W> changed = then.trees.withVisibility(
          found.sortKey, trees.version(found.lives, timeMs), trees.version(found.lives, otherMs));
      then = new PagedTable<>(otherMs, totals, changed, home, then.countedSaves).spilledIfNeeded();
    }
    then.remainder = remainder;
    return then;
  }

  PagedTable<W> withoutRemainder() {
    return new PagedTable<>(timeMs, LiveTotals.of(this), trees, home, countedSaves);
  }

  PagedTable<W> reindexed() {
    LiveTotals totals = LiveTotals.of(this);
    PagedTable<W> table = new PagedTable<>(
        timeMs, totals, TableTrees.unindexed(layout, trees.dots()), home, countedSaves);
    for (Live<W> live : this) {
      TableTrees<W> indexed = table.trees.indexing(live, timeMs);
      table = new PagedTable<>(timeMs, totals, indexed, home, table.countedSaves).spilledIfNeeded();
    }
    return table;
  }

  /** Bounds the heap of one large change, and of changes that outrun the checkpoints. */
  private PagedTable<W> spilledIfNeeded() {
    PageFile file = home.file;
    if (file != null && file.needsSpill(heapBytes())) {
      file.spill(trees.all());
    }
    return this;
  }

  @Override
  long heapBytes() {
    int saves = home.saves();
    if (saves != countedSaves) {
      trees.all().forEach(PageTree::recount);
      countedSaves = saves;
    }
    return ROOT_BYTES + trees.unsavedBytes();
  }

  @Override
  void requireDecodable() {
    DecodedSize.require(size(), weight);
  }

  /** Encodes everything but the pages, which must be saved in the file. */
  byte[] encodeRoot(PageFile file) {
    ByteWriter out = LiveTotals.of(this).writeTo(new ByteWriter(256).putVarint(timeMs));
    trees.writeRoots(file, out);
    return out.toArray();
  }

  static <W extends Write<W>> PagedTable<W> decodeRoot(
      Layout<W> layout, PageFile file, byte[] root) {
    ByteReader in = new ByteReader(root);
    PageHome home = new PageHome();
    home.file = file;
    return new PagedTable<>(
        in.readVarint(), LiveTotals.read(in), TableTrees.readRoots(layout, file, in), home, 0);
  }

  @Override
  public String toString() {
    return size() + " live dots in pages, with the sum " + sum();
  }
}
