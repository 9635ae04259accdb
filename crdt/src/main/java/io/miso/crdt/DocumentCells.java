package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The store of a {@link Document}. Its join also removes each cell whose parents were all removed.
 *
 * <p>Invariant: every cell but a root has a live parent, or is an <em>orphan</em>, of whose parents at least one is not in the context.
 */
final class DocumentCells extends LiveStore<DocumentCells, DocumentCell> {
  static final DocumentCells EMPTY = new DocumentCells(new ListedTable<>(new ByPath(), List.of()));

  private static final int MAX_UNINDEXED_CELLS = 128;

  private static final class ByPath implements Layout<DocumentCell> {
    @Override
    public boolean isVisible(List<Live<DocumentCell>> lives, long timeMs) {
      return true;
    }

    @Override
    public List<byte[]> secondaryKeys(List<Live<DocumentCell>> lives) {
      return List.of();
    }

    @Override
    public boolean isScanned() {
      return false;
    }
  }

  // These follow from the cells. The first use computes them, and a join passes them on. Threads
  // that race store equal, immutable values.
  private @Nullable List<Live<DocumentCell>> orphans;
  private @Nullable WriterLinks links;
  private @Nullable List<Dot> roots;

  private DocumentCells(LiveTable<DocumentCell> table) {
    super(table);
  }

  @Override
  DocumentCells create(LiveTable<DocumentCell> content) {
    return new DocumentCells(content);
  }

  /** Returns the cells without a live parent, other than the roots. */
  List<Live<DocumentCell>> orphans() {
    List<Live<DocumentCell>> known = orphans;
    if (known == null) {
      List<Live<DocumentCell>> found = new ArrayList<>(0);
      dots().forEach(cell -> {
        if (!isAttached(cell, Set.of())) {
          found.add(cell);
        }
      });
      known = List.copyOf(found);
      orphans = known;
    }
    return known;
  }

  private boolean isAttached(Live<DocumentCell> cell, Set<Dot> removed) {
    List<Dot> parents = cell.write().parents();
    for (int i = 0; i < parents.size(); i++) {
      Live<DocumentCell> parent =
          removed.contains(parents.get(i)) ? null : dots().get(parents.get(i));
      if (parent != null && cell.write().fitsUnder(parent.write())) {
        return true;
      }
    }
    return parents.isEmpty();
  }

  private WriterLinks links() {
    WriterLinks known = links;
    if (known == null) {
      known = WriterLinks.NONE.with(List.of(), dots());
      links = known;
    }
    return known;
  }

  /** A node decodes many small documents only to read them once. */
  private LiveTable<DocumentCell> searchable() {
    return size() <= MAX_UNINDEXED_CELLS ? dots() : indexed();
  }

  /** Returns the cells at a path. */
  List<Live<DocumentCell>> at(ByteValue path) {
    return searchable().lives(path);
  }

  /** Returns the dots of the roots. A delta needs no index for this. */
  List<Dot> roots() {
    List<Dot> known = roots;
    if (known == null) {
      List<Dot> found = new ArrayList<>(1);
      for (Live<DocumentCell> cell : dots().lives(DocumentPaths.ROOT)) {
        if (cell.write().isRoot()) {
          found.add(cell.dot());
        }
      }
      known = List.copyOf(found);
      roots = known;
    }
    return known;
  }

  /** Returns a view of the cells at each path below a marker, in the order of the paths. They may belong to other markers. */
  List<List<Live<DocumentCell>>> below(DocumentCell marker) {
    LiveTable<DocumentCell> table = searchable();
    TableIndex<DocumentCell> paths = table.byKey();
    int from = table.countBelow(DocumentPaths.beforeChildren(marker));
    int until = table.countBelow(DocumentPaths.afterChildren(marker));
    return new LazyList<>(until - from, index -> paths.lives(from + index));
  }

  private void forEachDependent(Live<DocumentCell> parent, Consumer<Live<DocumentCell>> action) {
    DocumentCell cell = parent.write();
    Consumer<Live<DocumentCell>> ifDependent = each -> {
      if (each.write().parents().contains(parent.dot())) {
        action.accept(each);
      }
    };
    if (cell.isContainer()) {
      below(cell).forEach(cells -> cells.forEach(ifDependent));
    } else if (cell.isAssignedNumber()) {
      at(cell.path()).forEach(ifDependent);
    }
  }

  @Override
  DocumentCells join(
      CausalContext mine, DocumentCells theirs, CausalContext theirContext, Changes ignored) {
    Changes changes = new Changes();
    DocumentCells joined = super.join(mine, theirs, theirContext, changes);
    if (changes.added().isEmpty() && changes.removed().isEmpty() && orphans().isEmpty()) {
      return joined;
    }
    List<Live<DocumentCell>> removed = new ArrayList<>(changes.removed().size());
    changes.removed().forEach(dot -> removed.add(requireNonNull(dots().get(dot))));
    List<Live<DocumentCell>> added = new ArrayList<>(changes.added().size());
    changes.added().forEach(cell -> added.add(requireNonNull(theirs.dots().get(cell.dot()))));

    Deque<Live<DocumentCell>> doubtful = new ArrayDeque<>(added);
    for (Live<DocumentCell> orphan : orphans()) {
      if (Objects.equals(orphan, joined.dots().get(orphan.dot()))) {
        doubtful.add(orphan);
      }
    }
    removed.forEach(cell -> joined.forEachDependent(cell, doubtful::add));
    DocumentCells result =
        joined.pruned(doubtful, dot -> mine.contains(dot) || theirContext.contains(dot), removed);
    WriterLinks known = links;
    if (known != null) {
      result.links = known.with(removed, added);
    }
    return result;
  }

  /**
   * Removes the cells whose parents were all removed, and so on downwards.
   *
   * @param doubtful includes all cells without a live parent
   * @param removed receives the removed cells
   */
  private DocumentCells pruned(
      Deque<Live<DocumentCell>> doubtful, Predicate<Dot> isSeen, List<Live<DocumentCell>> removed) {
    Map<Dot, Live<DocumentCell>> dead = new HashMap<>();
    Map<Dot, Live<DocumentCell>> waiting = new HashMap<>();
    for (Live<DocumentCell> cell = doubtful.poll(); cell != null; cell = doubtful.poll()) {
      if (dead.containsKey(cell.dot()) || isAttached(cell, dead.keySet())) {
        continue;
      }
      if (cell.write().parents().stream().allMatch(isSeen)) {
        dead.put(cell.dot(), cell);
        forEachDependent(cell, doubtful::add);
      } else {
        waiting.put(cell.dot(), cell);
      }
    }
    DocumentCells result = dead.size() == size() ? deleted() : without(dead.values());
    removed.addAll(dead.values());
    result.orphans = List.copyOf(waiting.values());
    return result;
  }

  private DocumentCells without(Iterable<Live<DocumentCell>> cells) {
    StoreEdit<DocumentCells, DocumentCell> edit = new StoreEdit<>(this);
    cells.forEach(edit::remove);
    return edit.apply();
  }

  /** Expiry removes whole groups of writers, which changes no other cell's parents. */
  @Override
  DocumentCells without(Set<ReplicaId> replicas, CausalContext rest) {
    DocumentCells result = super.without(replicas, rest);
    WriterLinks known = links;
    if (known != null && result.size() > 0 && result.links == null && known.separates(replicas)) {
      result.links = known.without(replicas);
      result.orphans = orphans().stream()
          .filter(cell -> !replicas.contains(cell.dot().replica()))
          .toList();
    }
    return result;
  }

  @Override
  List<Dot> anchorsOf(ReplicaId writer) {
    return roots().stream()
        .filter(root -> links().connects(root.replica(), writer))
        .toList();
  }

  @Override
  boolean isLive() {
    return !roots().isEmpty();
  }
}
