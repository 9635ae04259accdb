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
 * <p>Invariant: every cell but a root has a live parent, or is an <em>orphan</em>, of whose parents at least one is not in the context. The
 * {@link #groups} include those that the cells create.
 */
final class DocumentCells extends LiveStore<DocumentCells, DocumentCell> {
  static final DocumentCells EMPTY =
      new DocumentCells(new ListedTable<>(new ByPath(), List.of()), WriterGroups.NONE);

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

  private final WriterGroups groups;

  // These follow from the cells. The first use computes them, and a join passes them on. Threads
  // that race store equal, immutable values.
  private @Nullable List<Live<DocumentCell>> orphans;
  private @Nullable List<Dot> roots;

  private DocumentCells(LiveTable<DocumentCell> table, WriterGroups groups) {
    super(table);
    this.groups = groups;
  }

  /** @param groups must include those that the cells create */
  static DocumentCells of(List<Live<DocumentCell>> cells, WriterGroups groups) {
    return EMPTY.withGroups(groups).holding(cells);
  }

  @Override
  DocumentCells create(LiveTable<DocumentCell> content) {
    return new DocumentCells(content, groups);
  }

  WriterGroups groups() {
    return groups;
  }

  @SuppressWarnings("ReferenceEquality") // the same instance: nothing changed
  private DocumentCells withGroups(WriterGroups changed) {
    if (changed == groups) {
      return this;
    }
    DocumentCells result = new DocumentCells(dots(), changed);
    result.orphans = orphans;
    result.roots = roots;
    return result;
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
    DocumentCells joined =
        super.join(mine, theirs, theirContext, changes).withGroups(groups.join(theirs.groups));
    if (changes.added().isEmpty() && changes.removed().isEmpty() && orphans().isEmpty()) {
      return joined;
    }
    Deque<Live<DocumentCell>> doubtful = new ArrayDeque<>();
    changes.added().forEach(cell -> doubtful.add(requireNonNull(theirs.dots().get(cell.dot()))));
    for (Live<DocumentCell> orphan : orphans()) {
      if (Objects.equals(orphan, joined.dots().get(orphan.dot()))) {
        doubtful.add(orphan);
      }
    }
    for (Dot removed : changes.removed()) {
      joined.forEachDependent(requireNonNull(dots().get(removed)), doubtful::add);
    }
    return joined.pruned(doubtful, dot -> mine.contains(dot) || theirContext.contains(dot));
  }

  /**
   * Removes the cells whose parents were all removed, and so on downwards.
   *
   * @param doubtful includes all cells without a live parent
   */
  private DocumentCells pruned(Deque<Live<DocumentCell>> doubtful, Predicate<Dot> isSeen) {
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
    result.orphans = List.copyOf(waiting.values());
    return result;
  }

  private DocumentCells without(Iterable<Live<DocumentCell>> cells) {
    StoreEdit<DocumentCells, DocumentCell> edit = new StoreEdit<>(this);
    cells.forEach(edit::remove);
    return edit.apply();
  }

  @Override
  DocumentCells within(CausalContext part) {
    return super.within(part).withGroups(groups.within(part));
  }

  @Override
  DocumentCells without(Set<ReplicaId> replicas, CausalContext rest) {
    DocumentCells result = super.without(replicas, rest).withGroups(groups.within(rest));
    List<Live<DocumentCell>> known = orphans;
    // Removing whole groups, as expiry does, changes no other cell's parents.
    if (known != null && replicas.stream().noneMatch(result.groups::contains)) {
      result.orphans = known.stream()
          .filter(cell -> !replicas.contains(cell.dot().replica()))
          .toList();
    }
    return result;
  }

  /** Returns the roots whose writers are in the group of a writer. */
  List<Dot> rootsOfGroup(ReplicaId writer) {
    return roots().stream()
        .filter(root -> groups.connects(root.replica(), writer))
        .toList();
  }

  @Override
  boolean isLive() {
    return !roots().isEmpty();
  }
}
