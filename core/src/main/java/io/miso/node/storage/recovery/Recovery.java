package io.miso.node.storage.recovery;

import io.miso.crdt.Crdt;
import io.miso.grpc.storage.v1.NodeRecord;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.checkpoint.CheckpointBatch;
import io.miso.node.storage.checkpoint.CheckpointLoader;
import io.miso.node.storage.checkpoint.Checkpoints;
import io.miso.node.storage.checkpoint.ChunkWriter;
import io.miso.node.storage.format.Head;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Metadata;
import io.miso.node.storage.format.ReplicaCodec;
import io.miso.node.storage.format.Scans;
import io.miso.node.storage.format.StoredState;
import io.miso.node.storage.pages.StoredPages;
import io.miso.node.storage.space.Headroom;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyRange;
import io.miso.node.storage.store.KeyValueStore;
import io.miso.node.storage.store.Loss;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares a store for a start: repairs any damage, replays the journal into the checkpoints, and
 * deletes the journal. It may be killed at any point, because the journal and the record of the loss
 * go last.
 *
 * <p>A replica stays in memory instead if the disk has no {@link Headroom} for its checkpoint, or if it has lost a page. The journal then stays too, and the
 * running node writes those checkpoints once it can.
 */
public final class Recovery {
  private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

  /** More replica generations than lost writes can have used. */
  private static final long LOST_BIRTHS = 1L << 32;

  /** Two starts from one backup skip different numbers of generations. */
  private static final long RANDOM_BIRTHS_MASK = (1L << 44) - 1;

  /** The checkpoints of this many replicas are read by one scan. */
  private static final int READ_AHEAD = 250;

  private final KeyValueStore store;
  private final Loss loss;
  private final NodeId fresh;
  private final Headroom headroom;
  private final Map<CrdtKey, JournalReplay.Outcome> unsaved = new LinkedHashMap<>();

  private Recovery(KeyValueStore store, NodeId fresh, Headroom headroom) {
    this.headroom = headroom;
    this.store = store;
    this.loss = store.loss();
    this.fresh = fresh;
  }

  /**
   * Recovers a store.
   *
   * @param restored true if the operator has declared the store to be an old copy
   * @param fresh a random id
   */
  public static Recovered run(
      KeyValueStore store, boolean restored, NodeId fresh, Headroom headroom) throws IOException {
    try {
      return new Recovery(store, fresh, headroom).run(restored);
    } catch (UncheckedIOException failedSpill) {
      throw failedSpill.getCause();
    }
  }

  private Recovered run(boolean restored) throws IOException {
    Metadata stored = Metadata.read(store);
    if (!stored.hasIdentity() && loss.isEmpty()) {
      if (!Scans.page(store, Keys.ALL, 1).entries().isEmpty()) {
        throw new IOException("the node identity record is missing");
      }
      return new Recovered(
          stored, new Checkpoints(store, stored.node().getLife(), headroom), unsaved, 0);
    }
    boolean isMetadataLost = Metadata.isLost(store, loss);
    // Rewriting lost metadata would hide that loss from the next start.
    if (!isMetadataLost && stored.hasIdentity() && stored.node().getFormat() < Metadata.FORMAT) {
      stored = upgrade(stored);
    }
    boolean unnamedLoss = loss.recentWrites() || isMetadataLost;
    JournalReplay journal = JournalReplay.read(store, stored.head());
    unnamedLoss |= journal.hasGaps();
    NodeRecord node = stored.hasIdentity() ? stored.node() : newIdentity(journal);
    long next = journal.nextEntry();
    Checkpoints present = new Checkpoints(store, node.getLife(), headroom);
    Map<Long, Checkpoints> lives = new LinkedHashMap<>(Map.of(node.getLife(), present));
    node.getEarlierList()
        .forEach(
            earlier -> lives.put(earlier.getLife(), new Checkpoints(store, earlier.getLife())));
    for (Checkpoints life : lives.values()) {
      Repair repair = new Repair(life, loss);
      unnamedLoss |= !repair.isLocal();
      next = Math.max(next, repair.run() + 1);
    }
    for (Map.Entry<Long, Checkpoints> life : lives.entrySet()) {
      replay(journal, life.getKey(), life.getValue(), life.getKey() == node.getLife());
    }
    Metadata recovered = conclude(stored, node, next, unnamedLoss, restored);
    return new Recovered(recovered, present, unsaved, unsaved.isEmpty() ? 0 : journal.bytes());
  }

  /** Writes the node's own records, and deletes the journal unless a replica still needs it. */
  private Metadata conclude(
      Metadata stored, NodeRecord node, long next, boolean unnamedLoss, boolean restored)
      throws IOException {
    Head head = stored.head();
    boolean incomplete = !restored && (unnamedLoss || head.incomplete());
    if (incomplete) {
      LOG.error(
          "the data directory is damaged, and this node cannot tell which CRDTs are missing or out of date. "
              + "It writes under new replica ids, and serves a function only while a peer that has it is connected. "
              + "To accept the loss instead, create an empty file miso.restored in the data directory and restart the node.");
    }
    if (loss.isEmpty() && !restored && !unnamedLoss && next == head.firstEntry()) {
      return stored;
    }
    boolean wentBack = unnamedLoss || restored;
    long first = unsaved.isEmpty() ? next : head.firstEntry();
    Metadata recovered = new Metadata(
        new Head(
            // Sessions of the previous start must not take this write for one of its commits.
            head.commit(),
            first,
            next,
            head.births() + (wentBack ? LOST_BIRTHS + (fresh.low() & RANDOM_BIRTHS_MASK) : 0),
            head.stamp(),
            wentBack ? next : head.writersFrom(),
            incomplete),
        wentBack ? asOldCopy(node, unnamedLoss, next) : node,
        stored.functions());
    Batch batch = new Batch().deleteRange(Keys.entries(0, first));
    recovered.write(null, batch);
    if (loss.overlaps(Keys.ORDERED_COPIES)) {
      // An outdated position may have appeared.
      batch.deleteRange(Keys.ORDERED_COPIES);
    }
    if (loss.overlaps(Keys.ORDERED_COPIES) || loss.overlaps(Keys.COMMIT_LOGS)) {
      // Commits of an erased copy may have appeared.
      batch.deleteRange(Keys.COMMIT_LOGS);
    }
    store.write(batch);
    if (!loss.isEmpty()) {
      store.clearLoss();
    }
    return recovered;
  }

  /** The records of formats 2 and 3 are still valid. This must precede the replay, whose checkpoints an older release would misread. */
  private Metadata upgrade(Metadata stored) throws IOException {
    NodeRecord node = stored.node().toBuilder().setFormat(Metadata.FORMAT).build();
    Metadata upgraded = new Metadata(stored.head(), node, stored.functions());
    Batch batch = new Batch();
    upgraded.write(stored, batch);
    store.write(batch);
    return upgraded;
  }

  /** Ends the sessions. A position vouches for data, so none is valid after a loss of unknown extent. */
  private static NodeRecord asOldCopy(NodeRecord node, boolean unnamedLoss, long nextEntry) {
    NodeRecord.Builder kept =
        node.toBuilder().clearStarts().setSessionsOver(Long.MAX_VALUE).setStopped(false);
    kept.getHistoryBuilder().getOwnBuilder().setIsRestored(true);
    if (unnamedLoss) {
      kept.getHistoryBuilder().getOwnBuilder().setAllDroppedIn(node.getIncarnation());
      kept.getPositionsBuilder()
          .getFunctionsBuilderList()
          .forEach(function -> function.clearPositions().setDropped(nextEntry));
    }
    return kept.build();
  }

  /** Replaces a lost identity. The node's present life is the latest one that has data. */
  private NodeRecord newIdentity(JournalReplay journal) throws IOException {
    long life = journal.lives().stream().mapToLong(Long::longValue).max().orElse(0);
    KeyRange states = Keys.ofAllLives(Keys.Family.STATE);
    for (Scans.Page page = Scans.page(store, states, 1); !page.entries().isEmpty(); ) {
      long found = Keys.lifeOf(page.entries().get(0).getKey());
      life = Math.max(life, found);
      byte[] afterLife =
          Objects.requireNonNull(new Keys(found).all(Keys.Family.STATE).to());
      page = Scans.page(store, KeyRange.of(afterLife, states.to()), 1);
    }
    return NodeRecord.newBuilder()
        .setFormat(Metadata.FORMAT)
        .setNodeId(fresh.toBytes())
        .setLife(life)
        .build();
  }

  /** @param isPresent false for an earlier life, whose replicas never enter memory */
  private void replay(JournalReplay journal, long life, Checkpoints checkpoints, boolean isPresent)
      throws IOException {
    Headroom.Budget budget = checkpoints.headroom.budget();
    new ChunkWriter(checkpoints).discardUnfinished();
    CheckpointLoader loader = new CheckpointLoader(checkpoints);
    List<CrdtKey> keys = journal.keys(life);
    for (int i = 0; i < keys.size(); i++) {
      CrdtKey key = keys.get(i);
      CheckpointBatch batch = loader.next();
      if (i % READ_AHEAD == 0) {
        batch.readAhead(keys.subList(i, Math.min(keys.size(), i + READ_AHEAD)));
      }
      JournalReplay.Outcome outcome = journal.apply(life, key, checkpoints, batch.find(key));
      if (outcome == null) {
        continue;
      }
      StoredState state = outcome.state();
      if (state == null) {
        batch.remove(key);
      } else if (!save(batch, budget, key, state, outcome)) {
        if (isPresent) {
          unsaved.put(key, outcome.withoutDelta());
        } else {
          saveReadable(batch, key, state, outcome);
        }
      }
    }
    loader.flush();
  }

  /** Rewrites a collection of an earlier life that has lost a page. It fits into the heap, because the release that wrote it had no pages. */
  private static void saveReadable(
      CheckpointBatch batch, CrdtKey key, StoredState stored, JournalReplay.Outcome outcome)
      throws IOException {
    Crdt<?> state = StoredPages.copyToHeap(stored.state());
    if (state == null) {
      LOG.error(
          "{} has lost data that this node wrote under an earlier id; only peers may still have it",
          key);
      state = key.type().empty();
    }
    for (ReplicaCodec.LazyState delta : outcome.unapplied()) {
      state = Crdt.join(state, delta.get());
    }
    if (state.isEmpty()) {
      batch.remove(key);
    } else {
      Published readable = new StoredState(state, stored.writer(), stored.sessions()).published();
      batch.put(key, readable, stored.sessions(), null, outcome.position());
    }
  }

  /** Returns false if the checkpoint has to wait. */
  private static boolean save(
      CheckpointBatch batch,
      Headroom.Budget budget,
      CrdtKey key,
      StoredState state,
      JournalReplay.Outcome outcome)
      throws IOException {
    Published published = state.published();
    boolean grows = outcome.growth() > 0 && published.isLive();
    if (!outcome.unapplied().isEmpty()
        || !batch.fits(budget, grows, key, published, outcome::delta)) {
      return false;
    }
    try {
      batch.put(key, published, state.sessions(), outcome.delta(), outcome.position());
      return true;
    } catch (DamagedReplicaException lostPage) {
      return false; // The running node repairs it.
    }
  }
}
