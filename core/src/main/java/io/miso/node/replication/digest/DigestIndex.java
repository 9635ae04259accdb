package io.miso.node.replication.digest;

import io.miso.crdt.Trie;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.site.Prefixes;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the digests of one function's replicas. They are updated on demand, at a cost
 * proportional to the number of changed replicas. Thread-safe.
 *
 * <p>A replica notes its key here on its first change after its digest was read, so it pays at most
 * once between two calls of {@link #look}. Invariant: a key is dequeued before its replica's change
 * callback is armed again, and the callback is armed before the replica is read. Every change is
 * therefore either read or noted for the next call, because a change after the read finds the
 * callback armed.
 */
public final class DigestIndex {
  /** A copy that can be compared. */
  public interface Source {
    /**
     * Returns the current digest, or null if nothing was written.
     *
     * @param whenChanged called once, on the next change
     */
    @Nullable
    CopyDigest digest(Consumer<CrdtKey> whenChanged);
  }

  /** The evicted replicas of the function. */
  public interface Evicted extends EvictedDigests.Scanner {
    Trie<EvictedDigests.Range> ranges();

    /** Returns the ranges of the replicas within some prefixes. Reads the disk, unless an earlier call has done so. */
    default Trie<EvictedDigests.Range> rangesWithin(Prefixes prefixes) {
      return ranges();
    }

    /** Runs an action during which no replica is evicted or loaded. Each of those moves has been {@link #note noted} before it ends. */
    void withoutMoves(Runnable action);
  }

  /** Event loops wait while the last changes are applied, so there should be no more than this. */
  private static final int MAX_LAST_CHANGES = 256;

  private static final int MAX_CATCH_UPS = 4;

  /** If more than this many replicas and half of all have changed, building the trie anew is cheaper than updating it. */
  private static final int FEW = 10_000;

  /** Applying up to this many changes takes a few milliseconds. */
  static final int MAX_QUICK_CHANGES = 5_000;

  /** The replicas of the function that are in memory. */
  public interface Sources {
    @Nullable
    Source get(CrdtKey key);

    int size();

    void forEach(Consumer<Source> action);
  }

  private final Sources copies;
  private final @Nullable Evicted evicted;
  private final Queue<CrdtKey> changed = new ConcurrentLinkedQueue<>();

  /** An upper bound on the number of changed keys. */
  private final AtomicInteger noted = new AtomicInteger();

  /** Written only while the lock is held. */
  private volatile long taken;

  private FunctionDigests latest = FunctionDigests.empty();

  /** The value of {@link #latest} after the last complete update. */
  private volatile FunctionDigests published = latest;

  private volatile boolean isInLongUpdate;

  private final PrefixDigests byPrefix = new PrefixDigests();

  /** True after the first {@link #look}. No change is noted before it. */
  private volatile boolean looked;

  /**
   * @param copies the function's replicas; other threads may change them at any time, and note each
   *     key afterwards
   */
  public DigestIndex(Sources copies) {
    this(copies, null);
  }

  public DigestIndex(Sources copies, @Nullable Evicted evicted) {
    this.copies = copies;
    this.evicted = evicted;
  }

  /** Notes that a replica was added, removed or changed. */
  public void note(CrdtKey key) {
    // The first look reads all copies anyway, and a node without peers is spared the digests.
    if (looked) {
      noted.incrementAndGet();
      changed.add(key);
    }
  }

  /**
   * Returns the current digests, which include at least all changes completed before the call.
   * Concurrent callers share the work of one update.
   */
  public synchronized FunctionDigests look() {
    isInLongUpdate = isStale();
    try {
      applyChanges();
      published = latest;
      return latest;
    } finally {
      isInLongUpdate = false;
    }
  }

  /** Returns true if {@link #look} would take long, or would wait for a call that does. */
  public boolean isStale() {
    return (looked ? noted.get() : copies.size()) > MAX_QUICK_CHANGES || isInLongUpdate;
  }

  private void applyChanges() {
    // Ignore keys noted meanwhile, or a constantly changing replica would prolong this for ever.
    FunctionDigests before = latest;
    int many = noted.get();
    if (many > Math.min(latest.count(), FEW + latest.count() / 2) || !looked) {
      looked = true;
      rebuild(many);
    } else {
      update(many);
    }
    if (evicted != null && !evicted.ranges().isEmpty()) {
      addEvicted(evicted, before);
    }
  }

  /**
   * Like {@link #look}, for the objects whose ids have one of the prefixes. Call {@link #release} once they are no longer compared.
   *
   * @param inUse a live view of all sets of prefixes for which that call is still to come
   */
  public FunctionDigests lookWithin(Prefixes prefixes, Set<Prefixes> inUse) {
    if (evicted != null) {
      // Reads the disk now, while no lock is held for long.
      var unused = evicted.rangesWithin(prefixes);
    }
    synchronized (this) {
      FunctionDigests[] within = {byPrefix.of(prefixes, look(), inUse)};
      if (evicted != null && !evicted.ranges().isEmpty()) {
        Evicted source = evicted;
        source.withoutMoves(() -> within[0] = withEvicted(prefixes, source));
      }
      return within[0];
    }
  }

  private FunctionDigests withEvicted(Prefixes prefixes, Evicted source) {
    addEvicted(source, latest);
    FunctionDigests inMemory = byPrefix.of(prefixes, latest, Set.of());
    EvictedDigests.Scanner all = without(inMemory, source);
    EvictedDigests.Scanner some = (first, last, visitor) -> all.scan(
        first,
        last,
        entry -> (entry instanceof DigestEntry.Evicted stored
                && !prefixes.matches(stored.crdt().object().objectId()))
            || visitor.test(entry));
    return new FunctionDigests(
        inMemory.live(),
        inMemory.leftovers(),
        new EvictedDigests(source.rangesWithin(prefixes), some));
  }

  public synchronized void release(Prefixes prefixes) {
    byPrefix.release(prefixes);
  }

  /** Returns the result of the latest {@link #look}, without updating it or waiting for an update. */
  public FunctionDigests last() {
    return published;
  }

  /** Returns the result of the latest {@link #look} if nothing has changed since, and otherwise null. */
  public @Nullable FunctionDigests ifCurrent() {
    if (!looked || noted.get() > 0 || isInLongUpdate) {
      return null;
    }
    synchronized (this) {
      return noted.get() == 0 ? latest : null;
    }
  }

  /** Returns the number of changes that looks have applied or will apply. A replica counts once between two looks. */
  public long changes() {
    return taken + noted.get();
  }

  /** Completes a snapshot in which each replica is either in memory or evicted. If one were missing, a peer without it would seem equal. */
  @SuppressWarnings("ReferenceEquality") // the same instance if nothing changed
  private void addEvicted(Evicted source, FunctionDigests before) {
    for (int i = 0; i < MAX_CATCH_UPS && noted.get() > MAX_LAST_CHANGES; i++) {
      update(noted.get());
    }
    source.withoutMoves(() -> {
      update(noted.get());
      if (latest != before || source.ranges() != latest.evicted().ranges()) {
        FunctionDigests inMemory = new FunctionDigests(latest.live(), latest.leftovers());
        latest = new FunctionDigests(
            latest.live(),
            latest.leftovers(),
            new EvictedDigests(source.ranges(), without(inMemory, source)));
      }
      published = latest;
    });
  }

  /** Skips the checkpoints of the replicas that a snapshot has in memory. */
  private static EvictedDigests.Scanner without(FunctionDigests inMemory, Evicted source) {
    return (first, last, visitor) -> source.scan(
        first,
        last,
        entry -> (entry instanceof DigestEntry.Evicted stored
                && inMemory.contains(stored.hash(), stored.crdt()))
            || visitor.test(entry));
  }

  /**
   * Drains a long queue, so that the keys of dropped replicas do not accumulate if {@link #look} is
   * no longer called.
   */
  public void trim() {
    if (noted.get() > 1_000 + 2 * copies.size()) {
      look();
    }
  }

  private void skip(int many) {
    for (int left = many; take(left) != null; left--) {
      // Each copy is read anyway.
    }
  }

  private void update(int many) {
    int left = many;
    for (CrdtKey key = take(left); key != null; key = take(left)) {
      left--;
      Source copy = copies.get(key);
      long hash = KeyHash.of(key);
      CopyDigest digest = copy == null ? null : copy.digest(this::note);
      latest = latest.with(hash, key, digest);
      byPrefix.changed(key, hash, latest);
    }
  }

  private void rebuild(int many) {
    skip(many);
    List<CopyDigest> digests = new ArrayList<>(copies.size());
    copies.forEach(copy -> {
      CopyDigest digest = copy.digest(this::note);
      if (digest != null) {
        digests.add(digest);
      }
    });
    latest = FunctionDigests.of(digests);
    byPrefix.rebuilt(latest);
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // the caller holds the lock
  private @Nullable CrdtKey take(int left) {
    CrdtKey key = left > 0 ? changed.poll() : null;
    if (key != null) {
      taken++;
      noted.decrementAndGet();
    }
    return key;
  }
}
