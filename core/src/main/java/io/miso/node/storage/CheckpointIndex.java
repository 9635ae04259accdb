package io.miso.node.storage;

import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.engine.table.LostPages;
import io.miso.node.engine.table.SavedCrdt;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.engine.table.StoredReplicas.Digest;
import io.miso.node.engine.table.StoredReplicas.StoredObject;
import io.miso.node.engine.table.StoredReplicas.Totals;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.storage.checkpoint.CatalogEntry;
import io.miso.node.storage.checkpoint.Checkpoint;
import io.miso.node.storage.checkpoint.Checkpoints;
import io.miso.node.storage.checkpoint.ObjectCount;
import io.miso.node.storage.checkpoint.TotalsLog;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Scans;
import io.miso.node.storage.format.StoredState;
import io.miso.node.storage.store.DamageException;
import io.miso.node.storage.store.KeyRange;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The indexed checkpoints of one life, as the engine reads them. Thread-safe. */
final class CheckpointIndex implements StoredReplicas {
  private static final int MAX_DAMAGE_EXAMPLES = 20;

  /** The first page of a scan is small, because most visitors stop early. */
  private static final int FIRST_PAGE = 64;

  private interface Visitor {
    /** Returns whether the scan continues. */
    boolean visit(byte[] key, byte[] value) throws IOException;
  }

  private final Storage storage;
  private final LifeStorage life;
  private final Checkpoints checkpoints;
  private final KeyValueStore store;
  private final Keys keys;

  private volatile List<CrdtKey> damageExamples = List.of();
  private volatile int damagedCount;

  CheckpointIndex(Storage storage, LifeStorage life, Checkpoints checkpoints) {
    this.storage = storage;
    this.life = life;
    this.checkpoints = checkpoints;
    this.store = checkpoints.store;
    this.keys = checkpoints.keys;
  }

  @Override
  public Map<String, Totals> totals() {
    Map<String, Totals> totals = new LinkedHashMap<>();
    storage
        .read(() -> TotalsLog.read(store, keys))
        .forEach((function, each) -> totals.put(function, each.toTotals()));
    return totals;
  }

  @Override
  public boolean mayContain(ObjectKey object) {
    return storage.mayContain(keys.object(object));
  }

  @Override
  public boolean mayContain(ObjectKey object, String name) {
    return storage.mayContain(keys.state(object, name));
  }

  @Override
  public int count(ObjectKey object) {
    return storage.read(() -> checkpoints.count(object).live());
  }

  @Override
  public List<SavedCrdt> read(ObjectKey object, String name) {
    return storage.read(() -> read(new Keys.Name(object, name)));
  }

  private List<SavedCrdt> read(Keys.Name name) throws IOException {
    List<Checkpoint> ofName = checkpoints.ofName(name);
    while (true) {
      try {
        return loadIndexed(ofName);
      } catch (DamageException missingPart) {
        // A concurrent checkpoint deletes the parts of the one that it replaces.
        List<Checkpoint> latest = checkpoints.ofName(name);
        if (latest.equals(ofName)) {
          throw missingPart;
        }
        ofName = latest;
      }
    }
  }

  private List<SavedCrdt> loadIndexed(List<Checkpoint> ofName) throws IOException {
    List<SavedCrdt> loaded = new ArrayList<>(1);
    for (Checkpoint each : ofName) {
      if (each.isDamaged()) {
        throw new DamagedReplicaException(each.key().object(), each.key().name(), null);
      }
      if (each.isIndexed()) {
        loaded.add(load(each, Checkpoint.isPlain(ofName)));
      }
    }
    return loaded;
  }

  @Override
  public Optional<CrdtKey> liveKey(ObjectKey object, String name, long timeMs) {
    List<Checkpoint> ofName = storage.read(() -> checkpoints.ofName(new Keys.Name(object, name)));
    return ofName.stream()
        .filter(only -> ofName.size() == 1
            && only.status() == Checkpoint.Status.INDEXED
            && only.entry().dueMs() > timeMs)
        .map(Checkpoint::key)
        .findAny();
  }

  /** Reads the replicas that have to be in memory from the start, except for some whose checkpoints are out of date. */
  List<SavedCrdt> loadResident(Set<CrdtKey> outdated) throws IOException {
    List<SavedCrdt> loaded = new ArrayList<>();
    checkpoints.forEachResident(checkpoint -> {
      if (!outdated.contains(checkpoint.key())) {
        loaded.add(load(checkpoint, false));
      }
    });
    return loaded;
  }

  private SavedCrdt load(Checkpoint checkpoint, boolean isPlain) throws IOException {
    StoredState stored = checkpoints.load(checkpoint);
    boolean indexed = checkpoint.isIndexed();
    int epoch = repairEpoch();
    long dueMs = checkpoint.entry().dueMs();
    return new SavedCrdt(
        checkpoint.key(),
        checkpoint.entry().position(),
        stored.state(),
        checkpoint.entry().digest(),
        checkpoint.entry().position() < storage.writersFrom() ? null : stored.writer(),
        storage.isStrict() ? stored.sessions() : List.of(),
        checkpoint.isTombstone(),
        replica -> replica.checkpointed(indexed, isPlain, dueMs, epoch));
  }

  @Override
  public List<String> names(ObjectKey object, String from, int limit) {
    List<String> names = new ArrayList<>();
    scan(keys.states(object, from), limit, (key, value) -> {
      Keys.Name name = Keys.nameOf(key);
      if (!Checkpoint.decode(name, value).stream()
          .allMatch(each -> each.status() == Checkpoint.Status.TOMBSTONE)) {
        names.add(name.name());
      }
      return names.size() < limit;
    });
    return names;
  }

  @Override
  public List<Numbered> numbers(ObjectKey object, String from, int limit) {
    List<Numbered> found = new ArrayList<>();
    scan(keys.states(object, from), limit, (key, value) -> {
      for (Checkpoint each : Checkpoint.decode(Keys.nameOf(key), value)) {
        found.add(new Numbered(
            each.key(), each.entry().position(), each.status() == Checkpoint.Status.INDEXED));
      }
      return found.size() < limit;
    });
    return found;
  }

  @Override
  public List<Numbered> tombstones(String function, @Nullable CrdtKey after, int limit) {
    List<Numbered> found = new ArrayList<>();
    KeyRange all = keys.all(Keys.Family.TOMBSTONE, function);
    scan(after == null ? all : all.after(keys.tombstone(after)), limit, (key, value) -> {
      found.add(new Numbered(Keys.replicaOf(key), CatalogEntry.decode(value).position(), false));
      return found.size() < limit;
    });
    return found;
  }

  @Override
  public List<StoredObject> objects(String function, String from, int limit) {
    List<StoredObject> objects = new ArrayList<>();
    scan(keys.objects(function, from), limit, (key, value) -> {
      objects.add(
          new StoredObject(Keys.objectIdOf(key), ObjectCount.decode(value).live()));
      return objects.size() < limit;
    });
    return objects;
  }

  @Override
  public void scanDigests(
      String function, long firstHash, long lastHash, Predicate<Digest> visitor) {
    scan(keys.digests(function, firstHash, lastHash), FIRST_PAGE, (key, value) -> {
      CatalogEntry entry = CatalogEntry.decode(value);
      return visitor.test(new Digest(
          Keys.replicaOf(key), Keys.hashOf(key), entry.digest(), entry.isOfLostTombstone()));
    });
  }

  @Override
  public void scanDue(long fromMs, Predicate<Due> visitor) {
    scan(keys.dueFrom(fromMs), FIRST_PAGE, (key, value) -> visitor.test(Keys.dueOf(key)));
  }

  /** Visits only complete pages, because a page is read again if it meets damage. */
  private void scan(KeyRange range, int firstPage, Visitor visitor) {
    int pageSize = firstPage;
    for (KeyRange rest = firstPage > 0 ? range : null; rest != null; pageSize = Integer.MAX_VALUE) {
      KeyRange unread = rest;
      int size = pageSize;
      Scans.Page page = storage.read(() -> Scans.page(store, unread, size));
      try {
        for (Map.Entry<byte[], byte[]> entry : page.entries()) {
          if (!visitor.visit(entry.getKey(), entry.getValue())) {
            return;
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      rest = page.rest();
    }
  }

  @Override
  public void checkpoint(List<? extends CrdtHandle> replicas, Runnable done) {
    life.checkpointer.request(replicas, done);
    storage.checkpointSoon();
  }

  @Override
  public boolean release(CrdtHandle replica) {
    boolean released = !life.hasEnded() && isCurrent(replica);
    if (released) {
      replica.release();
    }
    return released;
  }

  /**
   * Returns true if an indexed checkpoint has the replica's durable state, and cannot be among the
   * damaged ones. Otherwise the replica in memory may be the only intact copy.
   */
  boolean isCurrent(CrdtHandle replica) {

    int epoch = repairEpoch();
    return replica.hasCurrentCheckpoint()
        && epoch % 2 == 0
        && (damagedCount == 0 || replica.isCheckpointOf(epoch));
  }

  /**
   * Returns summaries of the checkpoints under a replica's name without reading the store, or null if they have to be read. Only a
   * replica of another type, or a repair, can change them without this replica's knowledge.
   */
  @Nullable
  List<Checkpoint> summaries(CrdtHandle replica, CrdtKey key) {

    if (repairEpoch() != 0 || damagedCount > 0 || replica.hasEverHadNamesakes()) {
      return null;
    }
    if (!replica.mayHaveCheckpoint()) {
      return List.of();
    }
    return replica.hasPlainCheckpoint()
        ? List.of(Checkpoint.summary(key, replica.checkpointDueMs()))
        : null;
  }

  int repairEpoch() {
    return storage.repairEpoch();
  }

  @Override
  public List<CrdtKey> damaged(@Nullable CrdtKey after, int limit) {
    List<CrdtKey> page = new ArrayList<>();
    if (damagedCount > 0) {
      KeyRange all = keys.all(Keys.Family.DAMAGED);
      scan(after == null ? all : all.after(keys.damaged(after)), limit, (key, value) -> {
        page.add(Keys.replicaOf(key));
        return page.size() < limit;
      });
    }
    return page;
  }

  @Override
  public void discard(CrdtKey key) {
    life.discard(key);
  }

  @Override
  public LostPages lostPages() {
    return life.repairs;
  }

  /** Counts the damaged replicas. Only the thread that writes calls this. */
  void loadDamaged() throws IOException {
    int[] count = {0};
    Scans.forEach(store, keys.all(Keys.Family.DAMAGED), (key, value) -> count[0]++);
    damagedCount = count[0];
    loadDamageExamples();
  }

  /** Notes a new marker of a damaged replica. Only the thread that writes calls this. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // there is one writer
  void marked(CrdtKey key) {
    damageExamples = Stream.concat(damageExamples.stream(), Stream.of(key))
        .limit(MAX_DAMAGE_EXAMPLES)
        .toList();
    damagedCount++;
  }

  /** Returns the damaged replicas, and those that await the repair of their pages. Does not read the disk. */
  Storage.Damage damage(boolean isIncomplete) {
    List<CrdtKey> marked = damageExamples;
    List<CrdtKey> suspects =
        life.repairs.suspects().stream().filter(key -> !marked.contains(key)).toList();
    return new Storage.Damage(
        damagedCount + suspects.size(),
        Stream.concat(marked.stream(), suspects.stream())
            .limit(MAX_DAMAGE_EXAMPLES)
            .toList(),
        isIncomplete);
  }

  /** Replaces the examples that have been repaired. Only the thread that writes calls this. */
  void refillDamageExamples() throws IOException {
    if (damageExamples.size() < Math.min(damagedCount, MAX_DAMAGE_EXAMPLES)) {
      loadDamageExamples();
    }
  }

  private void loadDamageExamples() throws IOException {
    List<CrdtKey> first = new ArrayList<>();
    for (Map.Entry<byte[], byte[]> entry :
        Scans.page(store, keys.all(Keys.Family.DAMAGED), MAX_DAMAGE_EXAMPLES).entries()) {
      first.add(Keys.replicaOf(entry.getKey()));
    }
    damageExamples = List.copyOf(first);
  }

  /** Notes that damaged replicas were replaced or removed. Only the thread that writes calls this. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // there is one writer
  void repaired(List<CrdtKey> replicas) {
    if (!replicas.isEmpty()) {
      damageExamples =
          damageExamples.stream().filter(key -> !replicas.contains(key)).toList();
      damagedCount -= replicas.size();
    }
  }
}
