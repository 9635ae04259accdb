package io.miso.node.storage;

import io.miso.crdt.Crdt;
import io.miso.crdt.DeltaSeries;
import io.miso.crdt.PagedState;
import io.miso.crdt.page.PageTree;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.engine.table.LostPages;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.checkpoint.Checkpoints;
import io.miso.node.storage.format.ReplicaCodec;
import io.miso.node.storage.pages.StoredPages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the pages of suspect collections, and rebuilds their indexes from their dots. Thread-safe. */
final class PageRepairs implements LostPages {
  private static final Logger LOG = LoggerFactory.getLogger(PageRepairs.class);

  private final Storage storage;
  private final LifeStorage life;
  private final Checkpoints checkpoints;

  /** The journal's deltas that a start could not apply. */
  private final Map<CrdtKey, List<ReplicaCodec.LazyState>> unapplied = new ConcurrentHashMap<>();

  /** The suspects that are known to lack only indexes. A further attempt need not read all their pages to find that the disk is still full. */
  private final Set<CrdtKey> awaitingSpace = ConcurrentHashMap.newKeySet();

  /** See {@link #takeUnappliedContext}. */
  private final Map<CrdtKey, Crdt<?>> unappliedContexts = new ConcurrentHashMap<>();

  private final Set<CrdtKey> postponed = ConcurrentHashMap.newKeySet();

  PageRepairs(Storage storage, LifeStorage life) {
    this.storage = storage;
    this.life = life;
    this.checkpoints = life.checkpoints;
  }

  void applyLater(CrdtKey key, List<ReplicaCodec.LazyState> deltas) throws IOException {
    DeltaSeries contexts = DeltaSeries.plus(null, key.type().empty());
    for (ReplicaCodec.LazyState delta : deltas) {
      contexts = DeltaSeries.plus(contexts, PagedState.withoutContent(delta.get()));
    }
    unapplied.put(key, deltas);
    unappliedContexts.put(key, contexts.join());
  }

  @Override
  public Crdt<?> takeUnappliedContext(CrdtKey key) {
    Crdt<?> context = unappliedContexts.remove(key);
    return context == null ? key.type().empty() : context;
  }

  @Override
  public List<CrdtKey> postponed() {
    // A deletion may have resolved a suspect during its repair.
    postponed.retainAll(suspects());
    return List.copyOf(postponed);
  }

  @Override
  public List<CrdtKey> suspects() {
    return checkpoints.pages.suspects();
  }

  @Override
  public void onSuspect(Runnable listener) {
    checkpoints.pages.onSuspect(listener);
  }

  @Override
  public Verdict repair(CrdtKey key, Crdt<?> state) {
    Verdict verdict = attempt(key, state);
    if (verdict == Failure.POSTPONED) {
      postponed.add(key);
    }
    return verdict;
  }

  private Verdict attempt(CrdtKey key, Crdt<?> state) {
    try {
      return storage.read(
          () -> PagedState.appliesTo(state) ? repairPaged(key, state) : repairSmall(key, state));
    } catch (UncheckedIOException | DamagedReplicaException e) {
      LOG.warn("cannot repair {} ({}); retrying later", key, e.getMessage());
      return Failure.POSTPONED;
    }
  }

  private Verdict repairPaged(CrdtKey key, Crdt<?> state) throws IOException {
    PagedState paged = PagedState.of(state);
    if (awaitingSpace.contains(key) && !hasSpaceForIndexes(paged)) {
      return Failure.POSTPONED;
    }
    StoredPages pages = checkpoints.pages.of(key);
    if (pages.areIntact(paged, paged.trees())) {
      LOG.info("{} has all its pages", key);
      return withUnapplied(key, state);
    }
    if (!pages.areIntact(paged, paged.dotTrees())) {
      return Failure.LOST;
    }
    if (!hasSpaceForIndexes(paged)) {
      awaitingSpace.add(key);
      LOG.warn(
          "cannot rebuild the indexes of {}, because the disk is nearly full. Free {} MB or more, or delete the CRDT.",
          key,
          ((2 * indexBytes(paged)) >> 20) + 1);
      return Failure.POSTPONED;
    }
    LOG.warn("rebuilding the indexes of {}; no data is lost", key);
    return withUnapplied(key, paged.reindexed());
  }

  /** A collection that has shrunk keeps its pages while it is in memory. */
  private Verdict repairSmall(CrdtKey key, Crdt<?> state) throws IOException {
    Crdt<?> copy = StoredPages.copyToHeap(state);
    return copy == null ? Failure.LOST : withUnapplied(key, copy);
  }

  /** Indexes can wait in the heap for their checkpoint if they are no larger than the changes that do so anyway. */
  private boolean hasSpaceForIndexes(PagedState state) {
    long bytes = indexBytes(state);
    return bytes < storage.journal().maxHalfBytes()
        || checkpoints.headroom.budget().take(bytes, true);
  }

  private static long indexBytes(PagedState state) {
    return storedBytes(state.trees()) - storedBytes(state.dotTrees());
  }

  private static long storedBytes(List<PageTree> trees) {
    return trees.stream().mapToLong(PageTree::storedBytes).sum();
  }

  private Repaired withUnapplied(CrdtKey key, Crdt<?> state) throws IOException {
    DeltaSeries deltas = DeltaSeries.plus(null, key.type().empty());
    for (ReplicaCodec.LazyState delta : unapplied.getOrDefault(key, List.of())) {
      deltas = DeltaSeries.plus(deltas, delta.get());
    }
    Crdt<?> delta = deltas.join();
    return new Repaired(delta.isEmpty() ? state : Crdt.join(state, delta), delta);
  }

  @Override
  public void resolved(CrdtKey key) {
    unapplied.remove(key);
    awaitingSpace.remove(key);
    postponed.remove(key);
    checkpoints.pages.resolved(key);
  }

  @Override
  public void markLost(CrdtHandle replica) {
    LOG.error("the stored state of {} is damaged; the node fetches it from a peer", replica.key());
    life.markLost(replica);
  }
}
