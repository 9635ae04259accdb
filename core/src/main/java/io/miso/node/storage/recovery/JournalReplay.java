package io.miso.node.storage.recovery;

import io.miso.crdt.Crdt;
import io.miso.crdt.DeltaSeries;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.page.PageLimits;
import io.miso.node.codec.record.Encodable;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.checkpoint.Checkpoint;
import io.miso.node.storage.checkpoint.Checkpoints;
import io.miso.node.storage.format.Head;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.ReplicaCodec;
import io.miso.node.storage.format.Scans;
import io.miso.node.storage.format.StoredState;
import io.miso.node.storage.journal.JournalEntry;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The journal as it is read at startup: for each replica, its last state or removal and the deltas after it. */
public final class JournalReplay {

  /**
   * The result of applying a replica's records to its checkpoint.
   *
   * @param state null if the replica was removed
   * @param delta the change to the checkpoint; null if the checkpoint has no parts to append it to, or if it is large
   * @param position of the last record
   * @param growth by how much the weight exceeds that of the checkpoint, at most
   * @param unapplied the deltas that the state lacks, because the checkpoint has lost a page; usually none
   */
  public record Outcome(
      @Nullable StoredState state,
      @Nullable Crdt<?> delta,
      long position,
      long growth,
      List<ReplicaCodec.LazyState> unapplied) {
    Outcome withoutDelta() {
      return new Outcome(state, null, position, growth, unapplied);
    }
  }

  /** A record, linked to the previous one if it is a delta. */
  private record Change(
      long position,
      JournalEntry.Kind kind,
      ReplicaCodec.@Nullable Body body,
      @Nullable Change previous) {}

  private static final Comparator<CrdtKey> KEY_ORDER = Comparator.comparing(
          (CrdtKey key) -> key.object().function())
      .thenComparingInt(key -> key.object().objectId().length())
      .thenComparing(key -> key.object().objectId())
      .thenComparing(CrdtKey::name);

  private static final long GROUP_WEIGHT = 1 << 20;

  /** A delta has to fit into the heap beside the journal and the state that was loaded from parts. */
  private static final long MAX_DELTA_WEIGHT = PageLimits.DECODED_BYTES / 4;

  private final Map<Long, Map<CrdtKey, Change>> lives = new HashMap<>();
  private long nextEntry;
  private boolean hasGaps;
  private long bytes;

  private JournalReplay(long firstEntry) {
    nextEntry = firstEntry;
  }

  public static JournalReplay read(KeyValueStore store, Head head) throws IOException {
    JournalReplay replay = new JournalReplay(head.firstEntry());
    Scans.forEach(
        store,
        Keys.entries(head.firstEntry(), Long.MAX_VALUE),
        (position, entry) -> replay.add(position, entry, key -> true));
    replay.hasGaps |= replay.nextEntry < head.nextEntry();
    replay.nextEntry = Math.max(replay.nextEntry, head.nextEntry());
    return replay;
  }

  /** Reads the records of some replicas from an entry on, for {@link #copy}. */
  public static JournalReplay read(KeyValueStore store, long firstEntry, Set<CrdtKey> keys)
      throws IOException {
    JournalReplay replay = new JournalReplay(firstEntry);
    Scans.forEach(
        store,
        Keys.entries(firstEntry, Long.MAX_VALUE),
        (position, entry) -> replay.add(position, entry, keys::contains));
    return replay;
  }

  private void add(byte[] entryKey, byte[] entry, Predicate<CrdtKey> isWanted) throws IOException {
    long position = Keys.positionOf(entryKey);
    hasGaps |= position != nextEntry;
    nextEntry = position + 1;
    bytes += entry.length;
    JournalEntry.decode(entry, (life, key, kind, body) -> {
      if (!isWanted.test(key)) {
        return;
      }
      Map<CrdtKey, Change> changes = lives.computeIfAbsent(life, same -> new HashMap<>());
      Change previous = kind == JournalEntry.Kind.DELTA ? changes.get(key) : null;
      changes.put(key, new Change(position, kind, body, previous));
    });
  }

  long nextEntry() {
    return nextEntry;
  }

  long bytes() {
    return bytes;
  }

  /** Returns true if entries are missing. */
  boolean hasGaps() {
    return hasGaps;
  }

  Set<Long> lives() {
    return lives.keySet();
  }

  /** Returns the replicas of a life that have records, in about the order of their checkpoints. */
  public List<CrdtKey> keys(long life) {
    return lives.getOrDefault(life, Map.of()).keySet().stream()
        .sorted(KEY_ORDER)
        .toList();
  }

  /**
   * Applies a replica's records to its checkpoint, and frees them.
   *
   * @return null if the checkpoint stays: it includes all records, or it is damaged and they are only deltas
   */
  public @Nullable Outcome apply(
      long life, CrdtKey key, Checkpoints checkpoints, @Nullable Checkpoint checkpoint)
      throws IOException {
    long included = lastIncluded(checkpoint);
    Change last = Objects.requireNonNull(lives.get(life)).remove(key);
    if (last == null || last.position() <= included) {
      return null;
    }
    if (needsLostCheckpoint(last, included)) {
      return null;
    }
    if (last.body() == null) {
      return new Outcome(null, null, last.position(), 0, List.of());
    }
    Deque<ReplicaCodec.LazyState> oldestFirst = new ArrayDeque<>();
    boolean replaces = checkpoint == null;
    for (Change each = last; each != null && each.position() > included; each = each.previous()) {
      replaces |= each.kind() != JournalEntry.Kind.DELTA;
      if (each.body() != null) {
        oldestFirst.push(stateOf(each));
      }
    }
    if (checkpoint == null || replaces) {
      return join(last, null, false, oldestFirst);
    }
    if (checkpoint.isDamaged()) {
      return null;
    }
    Crdt<?> stored = checkpoints.load(checkpoint).state();
    List<ReplicaCodec.LazyState> records = List.copyOf(oldestFirst);
    try {
      return join(last, stored, !checkpoint.parts().positions().isEmpty(), oldestFirst);
    } catch (DamagedReplicaException lostPage) {
      return new Outcome(stateAfter(last, stored), null, last.position(), 0, records);
    }
  }

  private static long lastIncluded(@Nullable Checkpoint checkpoint) {
    return checkpoint == null || checkpoint.isDamaged() ? 0 : checkpoint.entry().position();
  }

  /** Adds the records that a replica's checkpoint lacks to a new entry, which makes the earlier ones unnecessary. It reads no page. */
  public void copy(
      long life,
      CrdtKey key,
      @Nullable Checkpoint checkpoint,
      @Nullable ReplicaId writer,
      List<SessionRecords.Saved> sessions,
      JournalEntry entry)
      throws IOException {
    long included = lastIncluded(checkpoint);
    Deque<ReplicaCodec.LazyState> deltas = new ArrayDeque<>();
    Change each = lives.getOrDefault(life, Map.of()).get(key);
    for (; each != null && each.position() > included; each = each.previous()) {
      // Only the oldest record can be other than a delta, so the entry has it before the deltas.
      switch (each.kind()) {
        case DELTA -> deltas.push(stateOf(each));
        case STATE ->
          entry.add(life, key, each.kind(), Encodable.of(stateOf(each).get()), writer, sessions);
        case REMOVAL -> entry.addRemoval(life, key);
        case CHECKPOINT -> entry.addCheckpoint(life, key);
      }
    }
    while (!deltas.isEmpty()) {
      entry.add(
          life, key, JournalEntry.Kind.DELTA, Encodable.of(nextGroup(deltas)), writer, sessions);
    }
  }

  private static ReplicaCodec.LazyState stateOf(Change change) {
    return Objects.requireNonNull(Objects.requireNonNull(change.body()).state());
  }

  /** @param stored null if the first record replaces the checkpoint */
  private static Outcome join(
      Change last,
      @Nullable Crdt<?> stored,
      boolean hasParts,
      Deque<ReplicaCodec.LazyState> oldestFirst)
      throws IOException {
    Crdt<?> state = stored;
    DeltaSeries deltas =
        stored != null && hasParts ? DeltaSeries.plus(null, stored.type().empty()) : null;
    do {
      Crdt<?> group = nextGroup(oldestFirst);
      state = state == null ? group : Crdt.join(state, group);
      deltas = deltas == null || deltas.weight() + group.weight() > MAX_DELTA_WEIGHT
          ? null
          : DeltaSeries.plus(deltas, group);
    } while (!oldestFirst.isEmpty());
    return new Outcome(
        stateAfter(last, state),
        deltas == null ? null : deltas.join(),
        last.position(),
        state.weight() - (stored == null ? 0 : stored.weight()),
        List.of());
  }

  private static StoredState stateAfter(Change last, Crdt<?> state) {
    ReplicaCodec.Body body = Objects.requireNonNull(last.body());
    return new StoredState(state, body.writer(), body.sessions());
  }

  /** Returns true if the records continue a checkpoint that had changes of its own, and is gone. */
  private static boolean needsLostCheckpoint(Change last, long included) {
    Change first = last;
    while (first.previous() != null) {
      first = first.previous();
    }
    return first.kind() == JournalEntry.Kind.CHECKPOINT && first.position() > included;
  }

  /** Decodes and joins the next records, as many as fit into little memory. */
  private static Crdt<?> nextGroup(Deque<ReplicaCodec.LazyState> records) throws IOException {
    DeltaSeries group = DeltaSeries.plus(null, records.remove().get());
    while (!records.isEmpty() && group.weight() < GROUP_WEIGHT) {
      group = DeltaSeries.plus(group, records.remove().get());
    }
    return group.join();
  }
}
