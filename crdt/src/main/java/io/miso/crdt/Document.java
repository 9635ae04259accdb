package io.miso.crdt;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * A JSON value whose parts merge (docs/adr/0059-documents.md). Concurrent writes have these results:
 *
 * <ul>
 *   <li>Writes of different members both stay. Of two writes at one path the later wins, but two objects merge.
 *   <li>Increments add up. An assignment cancels the increments of the number that it replaces.
 *   <li>An edit is dropped if a value around it is removed or replaced, so a merge never leaves a part of an object.
 *   <li>All insertions into an array stay, in one order.
 * </ul>
 *
 * <p>Reading or changing one value takes O(log n) time per level. The {@code clock} of a mutator is the node's hybrid logical clock, at least 0.
 */
public final class Document extends CausalCrdt<Document, DocumentCells>
    implements Dotted<DocumentCell> {

  /** The maximum nesting depth. A patch wraps a value in two further levels, and its request in one. */
  public static final int MAX_DEPTH = Value.MAX_DEPTH - 3;

  /** The maximum {@link #weight} to which edits can grow a document. Merges can exceed it. */
  public static final long MAX_WEIGHT = 1 << 20;

  /** A lighter document is never split into chunks, because a chunk could show a part of an object. */
  private static final long MAX_WHOLE_WEIGHT = 8 * MAX_WEIGHT;

  private static final Document EMPTY =
      new Document(DocumentCells.EMPTY, CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  private Document(
      DocumentCells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static Document empty() {
    return EMPTY;
  }

  /**
   * Rebuilds a state or delta from {@link #liveDots()}, {@link #context()} and {@link #writerGroups()}.
   *
   * @throws IllegalArgumentException if a cell is malformed, its dot is not in the context, or its parents were all removed
   */
  public static Document of(
      Map<Dot, DocumentCell> liveDots, CausalContext context, List<List<ReplicaId>> writerGroups) {
    List<Live<DocumentCell>> cells = new ArrayList<>(liveDots.size());
    liveDots.forEach((dot, cell) -> {
      cell.validate();
      context.requireLive(dot);
      cells.add(Live.of(dot, cell));
    });
    DocumentCells store = DocumentCells.of(
        cells,
        new WriterGroups.Builder().addGroups(writerGroups).addCells(cells).build());
    for (Live<DocumentCell> orphan : store.orphans()) {
      if (orphan.write().parents().stream().allMatch(context::contains)) {
        throw new IllegalArgumentException("the parents of " + orphan.dot() + " were all removed");
      }
    }
    return EMPTY.create(store, context);
  }

  /** Returns the whole value; empty if the document was never written or was deleted. */
  public Optional<Value> value() {
    return get(JsonPointer.ROOT);
  }

  /** Returns the value at a path; empty if there is none. A JSON null is {@link Value.Null}. */
  public Optional<Value> get(JsonPointer path) {
    DocumentNode node = DocumentNode.root(store());
    for (int i = 0; node != null && i < path.tokens().size(); i++) {
      node = node.child(path.tokens().get(i));
    }
    return node == null ? Optional.empty() : Optional.of(node.value());
  }

  /**
   * Applies all edits of a patch, or none.
   *
   * @param maxWeight the weight to which the document may grow, at most {@link #MAX_WEIGHT}
   * @throws DocumentException if an edit fails
   */
  public Mutation<Document> edit(
      ReplicaId replica, long clock, DocumentPatch patch, long maxWeight) {
    DocumentEditor editor =
        new DocumentEditor(this, replica, clock, Math.min(maxWeight, MAX_WEIGHT));
    patch.edits().forEach(new PatchApplication(editor)::apply);
    return editor.finish();
  }

  /**
   * Applies {@link DocumentPatch.Op#SET}.
   *
   * @throws DocumentException if the edit fails
   */
  public Mutation<Document> set(ReplicaId replica, long clock, JsonPointer path, Value value) {
    return edit(replica, clock, DocumentPatch.of(DocumentPatch.Op.SET, path, value), MAX_WEIGHT);
  }

  /** A hidden cell may have replaced a member of an object that is still on its way, so only the removal of its own root may remove it. */
  @Override
  public Mutation<Document> delete() {
    Document rest = join(removalOfRoots(any -> true));
    return new Mutation<>(rest, rest.withDeadlines(Deadlines.NONE));
  }

  /**
   * Returns the delta that removes some roots, and thus all their parts. The context of their writers would not do: it can remove a member
   * of another writer's record, which a peer still has.
   */
  Document removalOfRoots(Predicate<Dot> isRemoved) {
    List<Dot> roots = store().roots().stream().filter(isRemoved).toList();
    return create(DocumentCells.EMPTY, CausalContext.of(roots));
  }

  /** A deadline records these dots only to recognize them, so they need no groups. */
  @Override
  Document deletionOf(Set<ReplicaId> replicas) {
    return create(DocumentCells.EMPTY, super.deletionOf(replicas).context());
  }

  /** Returns true if a cell has waited for its parents for {@link Deadlines#RETENTION_MS}. */
  public boolean hasAbandonedCells(long nowMs) {
    return !abandonedCells(nowMs).isEmpty();
  }

  /**
   * Removes the cells whose parents will never arrive, because they were purged or their tombstone was dropped. That is safe only if all peers have been
   * reachable for long enough to exchange their changes.
   */
  public Mutation<Document> withoutAbandonedCells(long nowMs) {
    List<Live<DocumentCell>> cells = abandonedCells(nowMs);
    return mutation(
        DocumentCells.of(List.of(), WriterGroups.of(cells)),
        CausalContext.of(cells.stream().map(Live::dot).toList()));
  }

  private List<Live<DocumentCell>> abandonedCells(long nowMs) {
    return store().orphans().stream()
        .filter(cell -> cell.write().timeMs() < nowMs - Deadlines.RETENTION_MS)
        .toList();
  }

  /** Returns true if each assigned value of another document wins here too. */
  boolean shows(Document part) {
    DocumentNode own = DocumentNode.root(store());
    DocumentNode other = DocumentNode.root(part.store());
    return other == null || (own != null && own.shows(other));
  }

  /** Returns an unmodifiable copy of the live dots and their cells, in dot order. */
  public Map<Dot, DocumentCell> liveDots() {
    return store().toMap();
  }

  /**
   * Returns the groups of replicas that have written parts of the same record, each in ascending order, for a codec. The list is empty if the live cells
   * imply them.
   */
  public List<List<ReplicaId>> writerGroups() {
    WriterGroups groups = store().groups();
    return groups.isEmpty() || WriterGroups.of(store().dots()).covers(groups)
        ? List.of()
        : groups.toList();
  }

  @Override
  public void forEachLive(BiConsumer<Dot, DocumentCell> action) {
    store().dots().forEach(each -> action.accept(each.dot(), each.write()));
  }

  @Override
  DocumentExpiration expiration() {
    return new DocumentExpiration(this);
  }

  @Override
  boolean travelsWhole() {
    return weight() <= MAX_WHOLE_WEIGHT;
  }

  @Override
  public CrdtType type() {
    return CrdtType.DOCUMENT;
  }

  @Override
  Document self() {
    return this;
  }

  @Override
  Document create(
      DocumentCells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new Document(store, context, deadlines, times);
  }
}
