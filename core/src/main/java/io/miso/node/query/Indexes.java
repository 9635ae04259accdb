package io.miso.node.query;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Document;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.IndexStore;
import io.miso.node.storage.store.Batch;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's indexes of one function. It creates and drops them as the definitions change, builds them, and saves their rows.
 *
 * <p>Invariant: rows reach the disk after the states that they reflect, and storage lists each committed change that the rows on disk lack. After a restart or an overflow, {@link
 * #catchUp} therefore reads only those lists.
 */
final class Indexes implements Catalog {
  private static final Logger LOG = LoggerFactory.getLogger(Indexes.class);

  private static final Duration SAVE_DELAY = Duration.ofSeconds(1);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /** Rows of this size are saved without delay, and background work waits for that. */
  private static final long SAVE_BYTES = 1 << 20;

  /** If the disk is so far behind, changes are left to a later {@link #catchUp}. */
  private static final long MAX_UNSAVED_BYTES = 8 << 20;

  private static final int BUILD_WORK = 5_000;

  private final QueryScope scope;
  private final String function;
  private final Follower follower;
  private final List<Index> indexes = new ArrayList<>();
  private final Object saveTimer = new Object();

  /** The background work that waits for a save. */
  private final List<Runnable> paused = new ArrayList<>();

  /** The names whose changes storage lists. A dropped index needs that until its removal is saved. */
  private final Set<String> listedNames = new HashSet<>();

  private IndexStore.@Nullable Rows disk;
  private IndexTable table;
  private int nextNumber;
  private boolean isStarted;
  private boolean hasDefinitions = true;
  private boolean isSaveDue;
  private boolean isSaving;
  private boolean isCatchingUp = true;
  private boolean hasMissedMore;

  /** The document that a build has last waited for. The log names it once. */
  private @Nullable CrdtKey lastDamaged;

  /** The rows in memory include the listed changes up to this commit. */
  private long includedNumber = ChangeNumbers.NONE;

  /** Reads the indexes of an earlier start. */
  Indexes(QueryScope scope, String function, Follower follower) {
    this.scope = scope;
    this.function = function;
    this.follower = follower;
    this.disk = scope.store == null ? null : scope.store.rowsOf(function);
    this.table = new IndexTable(disk);
    indexes.addAll(Index.load(table));
    this.nextNumber = 1 + indexes.stream().mapToInt(index -> index.number).max().orElse(0);
    listChanges();
  }

  /** Starts the work, once the engine has its replicas. */
  void start() {
    isStarted = true;
    // A build does not store how far it has come.
    indexes.stream().filter(index -> !index.isBuilt()).toList().forEach(this::drop);
    readDefinitions();
    replay(new ArrayDeque<>(), includedNumber);
  }

  Set<String> names() {
    return indexes.stream().map(index -> index.definition.name()).collect(Collectors.toSet());
  }

  /** Returns true if the function has no indexes, in memory or on disk, and the creation of its first one would be announced. */
  boolean isUnused() {
    return !hasDefinitions && indexes.isEmpty() && !isCatchingUp && !isSaveDue && !isSaving;
  }

  /** Returns false while the indexes lack changes that are not pending either. */
  boolean isCurrent() {
    return !isCatchingUp && !follower.changes.hasOverflowed();
  }

  @Override
  public List<Index> all(String name) {
    rebuildIfLost();
    return indexes.stream()
        .filter(index -> index.definition.name().equals(name))
        .toList();
  }

  @Override
  public List<Index> ready(String name) {
    return all(name).stream().filter(index -> index.isBuilt() && isCurrent()).toList();
  }

  @Override
  public boolean isIntact(Plan plan) {
    rebuildIfLost();
    Index index = plan.index();
    return index == null || !index.isDropped();
  }

  /** Creates and drops indexes until they are those of the function's definitions. */
  void readDefinitions() {
    if (!isStarted) {
      return;
    }
    List<IndexDefinition> defined;
    try {
      CrdtHandle set = scope.table.get(IndexDefinition.keyOf(function));
      hasDefinitions = set != null && set.published().version() != 0;
      defined =
          set == null ? List.of() : IndexDefinition.allOf(set.published().at(scope.clock.millis()));
    } catch (DamagedReplicaException damage) {
      LOG.warn("function '{}' keeps its present indexes: {}", function, damage.getMessage());
      return;
    }
    indexes.stream()
        .filter(index -> !defined.contains(index.definition))
        .toList()
        .forEach(this::drop);
    List<Index> added = defined.stream()
        .filter(each -> indexes.stream().noneMatch(index -> index.definition.equals(each)))
        .map(each -> Index.create(table, each, nextNumber++))
        .toList();
    indexes.addAll(added);
    listChanges();
    follower.review();
    if (!added.isEmpty()) {
      saveSoon();
      scope.whenNumbered(() -> build(
          added,
          ChangeCursor.ofAll(scope.table, function, scope.clock.steadyMillis()),
          new ArrayDeque<>()));
    }
  }

  /** Updates the entries of a document, and returns the work done. */
  int changed(CrdtKey key) {
    if (table.unsavedBytes() > MAX_UNSAVED_BYTES) {
      catchUp();
      return 1;
    }
    return applyChange(key);
  }

  /** Finds the changes that were not passed to {@link #changed}. */
  void catchUp() {
    if (isCatchingUp) {
      hasMissedMore = true;
      return;
    }
    isCatchingUp = true;
    if (disk == null) {
      // Without storage there are no lists.
      List.copyOf(indexes).forEach(this::drop);
      readDefinitions();
    }
    scope.whenNumbered(() -> replay(new ArrayDeque<>(), includedNumber));
  }

  /** @param keys the rest of the list of the commit with the number */
  private void replay(Deque<CrdtKey> keys, long number) {
    long reached = number;
    for (int work = 0; work < QueryScope.STEP; ) {
      if (keys.isEmpty()) {
        includedNumber = Math.max(includedNumber, reached);
        IndexStore.Changes next = disk == null ? null : disk.changesAfter(reached);
        if (next == null) {
          caughtUp();
          return;
        }
        keys.addAll(next.documents());
        reached = next.number();
        saveSoon();
      }
      work += applyChange(keys.remove());
    }
    long continued = reached;
    proceed(() -> replay(keys, continued));
  }

  private void caughtUp() {
    isCatchingUp = false;
    if (hasMissedMore) {
      hasMissedMore = false;
      catchUp();
    } else {
      follower.reloadLiveQueries();
      follower.review();
    }
  }

  private void build(List<Index> added, ChangeCursor cursor, Deque<CrdtKey> keys) {
    List<Index> unbuilt = added.stream().filter(index -> !index.isDropped()).toList();
    if (unbuilt.isEmpty()) {
      return;
    }
    if (scope.engine.isFull(function)) {
      scope.later(cursor, RETRY_DELAY, () -> build(unbuilt, cursor, keys));
      return;
    }
    if (keys.isEmpty()) {
      keys.addAll(cursor.next(QueryScope.STEP, BUILD_WORK));
    }
    try {
      for (int work = 0; work < QueryScope.STEP && !keys.isEmpty(); keys.remove()) {
        work += update(unbuilt, keys.element());
      }
    } catch (DamagedReplicaException damage) {
      // Without its entries, queries would silently omit the document.
      if (!keys.element().equals(lastDamaged)) {
        lastDamaged = keys.element();
        LOG.warn("an index of function '{}' is not ready: {}", function, damage.getMessage());
      }
      scope.later(cursor, RETRY_DELAY, () -> build(unbuilt, cursor, keys));
      return;
    }
    if (keys.isEmpty() && cursor.isDone()) {
      unbuilt.forEach(Index::setBuilt);
      saveSoon();
      follower.review();
    } else {
      proceed(() -> build(unbuilt, cursor, keys));
    }
  }

  private int applyChange(CrdtKey key) {
    try {
      return update(indexes, key);
    } catch (DamagedReplicaException damage) {
      // Its entries stay. Its repair is a change.
      LOG.debug("cannot index a damaged document", damage);
      return 1;
    }
  }

  private int update(List<Index> among, CrdtKey key) {
    List<Index> affected = among.stream()
        .filter(
            index -> key.type() == CrdtType.DOCUMENT && index.definition.name().equals(key.name()))
        .toList();
    if (affected.isEmpty()) {
      return 1;
    }
    Document document = scope.stored(key);
    for (Index index : affected) {
      index.update(key.object().objectId(), document == null ? null : Fields.of(document));
    }
    saveSoon();
    return QueryScope.workOf(document) * affected.size();
  }

  private void drop(Index index) {
    index.drop();
    indexes.remove(index);
    saveSoon();
  }

  /** Continues background work, once the rows in memory are few. */
  private void proceed(Runnable work) {
    if (table.unsavedBytes() < SAVE_BYTES) {
      scope.execute(work);
    } else {
      paused.add(work);
    }
  }

  private void listChanges() {
    listedNames.addAll(names());
    if (disk != null) {
      disk.listChangesOf(listedNames);
    }
  }

  private void saveSoon() {
    if (disk == null) {
      return;
    }
    if (!isSaveDue && !isSaving) {
      scope.later(saveTimer, SAVE_DELAY, this::save);
    }
    isSaveDue = true;
    if (table.unsavedBytes() >= SAVE_BYTES) {
      save();
    }
  }

  private void save() {
    if (isSaving) {
      return;
    }
    isSaving = true;
    scope.cancel(saveTimer);
    // A commit can have a change that its event loop has yet to report.
    long number = scope.table.numbers().last();
    scope.engine.afterRunningWork(scope.inActor(() -> follower.afterChanges(() -> {
      rebuildIfLost();
      includedNumber = isCurrent() ? Math.max(includedNumber, number) : includedNumber;
      isSaveDue = false;
      write(table, table.close(), includedNumber);
    })));
  }

  private void write(IndexTable of, Batch rows, long number) {
    IndexStore.Rows target = disk;
    if (target == null || !of.equals(table)) {
      saved(of);
      return;
    }
    scope.durability.whenSaved(() -> target.write(
        rows,
        number,
        isWritten -> scope.execute(() -> {
          if (isWritten) {
            saved(of);
          } else {
            scope.later(saveTimer, RETRY_DELAY, () -> write(of, rows, number));
          }
        })));
  }

  private void saved(IndexTable of) {
    of.saved();
    isSaving = false;
    rebuildIfLost();
    if (isSaveDue) {
      isSaveDue = false;
      saveSoon();
    } else {
      listedNames.clear();
      listChanges();
    }
    paused.forEach(scope::execute);
    paused.clear();
    follower.review();
  }

  /** A repair of the store deletes all indexes. */
  private void rebuildIfLost() {
    if (disk == null || scope.store == null || !disk.areLost()) {
      return;
    }
    List.copyOf(indexes).forEach(Index::drop);
    indexes.clear();
    disk = scope.store.rowsOf(function);
    table = new IndexTable(disk);
    readDefinitions();
  }
}
