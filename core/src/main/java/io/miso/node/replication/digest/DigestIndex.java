package io.miso.node.replication.digest;

import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the digests of the copies of one function up to date at the cost of those that changed, when somebody looks. Thread-safe.
 *
 * <p>A copy that changes pays for it once between two looks: it notes its key here, unless it did since it was looked at last. A key is
 * taken out before its copy is armed again, and the copy is armed before it is read. So a change at any moment is either read, or noted
 * for the next look: it cannot come after the read without finding the copy armed.
 */
public final class DigestIndex {
  /** A copy that can be compared. */
  public interface Source {
    /**
     * Its digest as it is now; null where nothing was written.
     *
     * @param whenChanged told once of the next change after this
     */
    @Nullable
    CopyDigest digest(Consumer<CrdtKey> whenChanged);
  }

  /** Copies that are on disk alone. One is there before it leaves the others, and among them again before it leaves there. */
  public interface Aside {
    /** None, ever. */
    Aside NONE = new Aside() {
      @Override
      public @Nullable DigestEntry get(CrdtKey key) {
        return null;
      }

      @Override
      public List<DigestEntry> all() {
        return List.of();
      }
    };

    @Nullable
    DigestEntry get(CrdtKey key);

    List<DigestEntry> all();
  }

  /** The replicas of the function that are in memory. */
  public interface Sources {
    @Nullable
    Source get(CrdtKey key);

    int size();

    void forEach(Consumer<Source> action);
  }

  private final Sources copies;
  private final Aside aside;
  private final Queue<CrdtKey> changed = new ConcurrentLinkedQueue<>();

  /** At least as many as there are keys that changed. */
  private final AtomicInteger noted = new AtomicInteger();

  private FunctionDigests latest = FunctionDigests.empty();

  /** Before, nothing is noted. */
  private volatile boolean looked;

  /** @param copies those of the function; others change it, at any time, and note each key after that */
  public DigestIndex(Sources copies) {
    this(copies, Aside.NONE);
  }

  public DigestIndex(Sources copies, Aside aside) {
    this.copies = copies;
    this.aside = aside;
  }

  /** The copy of a key came, went or changed. */
  public void note(CrdtKey key) {
    // The first look reads all copies anyway, and a node without peers is spared the digests.
    if (looked) {
      noted.incrementAndGet();
      changed.add(key);
    }
  }

  /** The copies as they are now: at least all changes that were over when this was called. Who looks at the same time waits for one work. */
  public synchronized FunctionDigests look() {
    // Not what is noted meanwhile as well: a copy that never rests would keep this busy for ever.
    int many = noted.get();
    if (many > latest.count() || !looked) {
      looked = true;
      rebuild(many);
    } else {
      update(many);
    }
    return latest;
  }

  /** Whether somebody has looked: before, the digests take no memory. */
  public boolean isMade() {
    return looked;
  }

  /** Where nobody looks any more, keys of copies that are long gone must not add up. */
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
      DigestEntry onDisk = copy == null ? aside.get(key) : null;
      latest = latest.with(KeyHash.of(key), key, copy == null ? null : copy.digest(this::note));
      latest = onDisk == null ? latest : latest.with(onDisk);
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
    latest = FunctionDigests.of(digests, aside.all());
  }

  private @Nullable CrdtKey take(int left) {
    CrdtKey key = left > 0 ? changed.poll() : null;
    if (key != null) {
      noted.decrementAndGet();
    }
    return key;
  }
}
