package io.miso.node.storage;

import io.miso.crdt.Crdt;
import io.miso.crdt.PagedState;
import io.miso.crdt.page.PageWriter;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.checkpoint.Checkpoint;
import io.miso.node.storage.checkpoint.CheckpointBatch;
import io.miso.node.storage.checkpoint.DirtyReplicas;
import io.miso.node.storage.journal.Journal;
import io.miso.node.storage.journal.JournalEntry;
import io.miso.node.storage.pages.StoredPages;
import io.miso.node.storage.recovery.JournalReplay;
import io.miso.node.storage.space.Headroom;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the replicas of one life that are checkpointed next: those that the engine wants to evict, those with many unsaved pages, and those that keep the journal from being shortened. It works in small steps, so that commits
 * need not wait long. A checkpoint waits while the disk has no {@link Headroom} for it, or its state has lost a page. Only {@link #request} is thread-safe.
 */
final class Checkpointer {
  private static final Logger LOG = LoggerFactory.getLogger(Checkpointer.class);
  private static final int MAX_REPLICAS_PER_STEP = 2_000;
  private static final long MAX_WEIGHT_PER_STEP = 2 << 20;

  private record Request(Iterator<? extends CrdtHandle> replicas, Runnable done) {}

  /**
   * A version whose pages are written over several steps, while the replica keeps changing.
   *
   * @param nextEntry the first journal entry that the version lacks
   */
  private record Unfinished(
      Published version, long number, long nextEntry, StoredPages pages, PageWriter writer) {}

  /**
   * The result of one step.
   *
   * @param anyDue true if a replica needed an old journal entry
   * @param isBlocked true if all checkpoints of the step have to wait, so that another step is pointless
   */
  record Progress(boolean anyDue, boolean isBlocked) {
    static final Progress NONE = new Progress(false, false);

    Progress and(Progress other) {
      return new Progress(anyDue || other.anyDue, isBlocked || other.isBlocked);
    }
  }

  final UnsavedPages unsavedPages = new UnsavedPages();
  private final Map<CrdtHandle, Unfinished> unfinished = new LinkedHashMap<>();
  private final Journal journal;
  private final LifeStorage life;
  private final DirtyReplicas dirty;

  private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
  private final List<Runnable> completed = new ArrayList<>();

  /** The versions that must not be checkpointed, because they have lost pages. A repair publishes another version. */
  private final Map<CrdtHandle, Long> withheld = new LinkedHashMap<>();

  private boolean hasReportedFullDisk;

  Checkpointer(LifeStorage life, DirtyReplicas dirty, Journal journal) {
    this.journal = journal;
    this.life = life;
    this.dirty = dirty;
  }

  /** See {@link StoredReplicas#checkpoint}. */
  void request(List<? extends CrdtHandle> replicas, Runnable done) {
    requests.add(new Request(List.copyOf(replicas).iterator(), done));
  }

  /** Returns true if checkpoints are due, however short the journal is. */
  boolean hasRequests() {
    return !requests.isEmpty() || !unfinished.isEmpty() || unsavedPages.needCheckpoint();
  }

  /** Forgets a replica whose checkpoint a commit has removed or replaced. */
  void cancel(CrdtHandle replica) {
    unsavedPages.remove(replica);
    if (!withheld.isEmpty()) {
      withheld.remove(replica);
    }
    Unfinished abandoned = unfinished.isEmpty() ? null : unfinished.remove(replica);
    if (abandoned != null) {
      abandoned.pages.sweepIfNeeded();
    }
  }

  /** Keeps a version of a replica out of all checkpoints. */
  void withhold(CrdtHandle replica, long version) {
    withheld.put(replica, version);
  }

  private boolean isWithheld(CrdtHandle replica) {
    return !withheld.isEmpty()
        && withheld.computeIfPresent(
                replica, (same, version) -> version == replica.durable().version() ? version : null)
            != null;
  }

  /** Copies the records of withheld replicas that need an entry before a position into the next entry, so that they do not keep the journal from being shortened. */
  void copyWithheld(long neededBefore, JournalEntry entry, PendingWrite write) throws IOException {
    long position = journal.next();
    Map<CrdtKey, CrdtHandle> due = new LinkedHashMap<>();
    for (CrdtHandle replica : List.copyOf(withheld.keySet())) {
      if (isWithheld(replica)
          && dirty.contains(replica)
          && dirty.neededEntry(replica) < neededBefore) {
        due.put(replica.key(), replica);
      }
    }
    if (due.isEmpty()) {
      return;
    }
    long first = due.values().stream().mapToLong(dirty::neededEntry).min().orElseThrow();
    JournalReplay records = JournalReplay.read(life.checkpoints.store, first, due.keySet());
    for (CrdtHandle replica : due.values()) {
      CrdtKey key = replica.key();
      Published durable = replica.durable();
      records.copy(
          life.number,
          key,
          life.checkpoints.find(key),
          durable.replica(),
          life.sessionsOf(replica, durable),
          entry);
      write.whenWritten(() -> dirty.copiedTo(replica, position));
    }
    entry.keep();
  }

  /**
   * Adds the next checkpoints to a write.
   *
   * @param neededBefore replicas that need a journal entry before this position are due
   */
  Progress stage(long neededBefore, PendingWrite write) throws IOException {
    if (!life.knowsDirtyReplicas()) {
      return new Progress(true, true);
    }
    Step step = new Step();
    takeRequested(step, neededBefore > 0 ? MAX_REPLICAS_PER_STEP / 2 : MAX_REPLICAS_PER_STEP);
    boolean anyDue = neededBefore > 0 && takeDue(step, neededBefore);
    if (!unfinished.isEmpty()) {
      step.add(unfinished.keySet().iterator().next());
    } else if (unsavedPages.needCheckpoint()) {
      step.add(unsavedPages.largest(replica -> !isWithheld(replica)));
    }
    CheckpointBatch batch = new CheckpointBatch(life.checkpoints, write.batch);
    Headroom.Budget budget = life.checkpoints.headroom.budget();
    boolean anyStaged = false;
    for (CrdtHandle replica : step.replicas) {
      anyStaged |=
          !isWithheld(replica) && fits(replica, batch, budget) && tryStage(replica, batch, write);
    }
    life.finish(batch, write);
    return new Progress(anyDue, !anyStaged && !step.replicas.isEmpty() && requests.isEmpty());
  }

  private boolean fits(CrdtHandle replica, CheckpointBatch batch, Headroom.Budget budget)
      throws IOException {
    Published durable = replica.durable();
    boolean fits = unfinished.containsKey(replica)
        || batch.fits(
            budget,
            dirty.hasGrown(replica) && durable.isLive(),
            replica.key(),
            durable,
            () -> durable.isPaged() ? null : dirty.delta(replica));
    if (!fits && !hasReportedFullDisk) {
      hasReportedFullDisk = true;
      LOG.warn(
          "the disk is nearly full, so checkpoints such as that of {} wait. Their changes stay in the journal and in the heap. Delete data, or free some space.",
          replica.key());
    }
    return fits;
  }

  /** Notes that the journal was shortened, so that no old checkpoint waits any more. */
  void caughtUp() {
    hasReportedFullDisk = false;
  }

  private boolean tryStage(CrdtHandle replica, CheckpointBatch batch, PendingWrite write)
      throws IOException {
    try {
      if (replica.durable().isPaged()) {
        writePages(replica, batch, write);
      } else {
        cancel(replica);
        stage(replica, batch, write);
      }
      return true;
    } catch (DamagedReplicaException lostPage) {
      withhold(replica, replica.durable().version());
      return false;
    }
  }

  private final class Step {
    private final Set<CrdtHandle> replicas = new LinkedHashSet<>();
    private long weight;

    private boolean hasRoom(int maxReplicas) {
      return replicas.size() < maxReplicas && weight < MAX_WEIGHT_PER_STEP;
    }

    private void add(CrdtHandle replica) {
      if (replicas.add(replica) && !isWithheld(replica)) {
        weight += replica.durable().weight();
      }
    }
  }

  private void takeRequested(Step step, int maxReplicas) {
    for (Request request = requests.peek(); request != null; request = requests.peek()) {
      while (request.replicas().hasNext()) {
        if (!step.hasRoom(maxReplicas)) {
          return;
        }
        CrdtHandle replica = request.replicas().next();
        if (!replica.isReleased()
            && replica.durable().version() > 0
            && !life.index.isCurrent(replica)) {
          step.add(replica);
        }
      }
      completed.add(requests.remove().done());
    }
  }

  private boolean takeDue(Step step, long neededBefore) {
    return dirty.visitNeedingEntriesBefore(neededBefore, replica -> {
      step.add(replica);
      return step.hasRoom(MAX_REPLICAS_PER_STEP);
    });
  }

  /** Writes the next pages of a replica, and stages its checkpoint after the last ones. */
  private void writePages(CrdtHandle replica, CheckpointBatch batch, PendingWrite write)
      throws IOException {
    Unfinished save = unfinished.get(replica);
    if (save == null) {
      StoredPages pages = life.checkpoints.pages.of(replica.key());
      Published version = replica.durable();
      save = new Unfinished(
          version,
          replica.number(),
          journal.next(),
          pages,
          pages.writer(PagedState.of(version.transientState())));
      unfinished.put(replica, save);
    }
    boolean continues = false;
    try {
      continues = !save.writer.step();
    } finally {
      if (!continues) {
        unfinished.remove(replica);
      }
    }
    if (continues) {
      return;
    }
    if (save.version.version() == replica.durable().version()) {
      stage(replica, batch, write);
    } else {
      stageOutdated(replica, save, batch, write);
    }
  }

  private void stageOutdated(
      CrdtHandle replica, Unfinished save, CheckpointBatch batch, PendingWrite write)
      throws IOException {
    replica.beginCheckpoint();
    batch.put(
        replica.key(), save.version, life.sessionsOf(replica, save.version), null, save.number);
    write.whenWritten(() -> {
      dirty.checkpointedUpTo(
          replica, save.nextEntry, replica.durable().weight() - save.version.weight());
      unsavedPages.update(replica, replica.durable());
    });
  }

  private void stage(CrdtHandle replica, CheckpointBatch batch, PendingWrite write)
      throws IOException {
    CrdtKey key = replica.key();
    Published durable = replica.durable();
    batch.assume(key, life.index.summaries(replica, key));
    replica.beginCheckpoint();
    Crdt<?> delta = durable.isPaged() ? null : dirty.delta(replica);
    Checkpoint written =
        batch.put(key, durable, life.sessionsOf(replica, durable), delta, replica.number());
    boolean isIndexed = written.isIndexed();
    boolean isPlain = batch.isPlain(key);
    long dueMs = written.entry().dueMs();
    write.whenWritten(() -> {
      dirty.remove(replica);
      unsavedPages.remove(replica);

      replica.checkpointed(isIndexed, isPlain, dueMs, life.index.repairEpoch());
    });
  }

  /** Reports the requests whose last replicas have been attempted. */
  void reportCompleted() {
    List<Runnable> actions = List.copyOf(completed);
    completed.clear();
    actions.forEach(Runnable::run);
  }

  /** Reports all requests, because nothing can be written. */
  void abandonRequests() {
    for (Request request = requests.poll(); request != null; request = requests.poll()) {
      completed.add(request.done());
    }
    reportCompleted();
  }
}
