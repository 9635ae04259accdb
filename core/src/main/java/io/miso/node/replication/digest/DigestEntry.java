package io.miso.node.replication.digest;

import io.miso.crdt.Trie;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The replicas with one {@link KeyHash}: one replica, or several if hashes collide. */
public interface DigestEntry extends Trie.Entry {
  long hash();

  List<CopyDigest> copies();

  /** Returns one digest for all the replicas; never 0, which means no state. */
  long digest();

  default boolean isEvicted() {
    return false;
  }

  @Override
  default long key() {
    return hash();
  }

  /** Creates an entry for one or more replicas with the same hash. */
  static DigestEntry of(List<CopyDigest> copies) {
    long hash = copies.get(0).hash();
    long sum = 0;
    for (CopyDigest copy : copies) {
      sum += KeyHash.with(hash, copy.digest());
    }
    return new OfCopies(hash, List.copyOf(copies), sum);
  }

  /**
   * Returns a trie in which one replica has its current digest.
   *
   * @param now null if the replica does not belong in this trie
   */
  static Trie<DigestEntry> replace(
      Trie<DigestEntry> trie, long hash, CrdtKey key, @Nullable CopyDigest now) {
    DigestEntry before = trie.get(hash);
    List<CopyDigest> copies = new ArrayList<>(1);
    if (before != null) {
      copies.addAll(before.copies());
      copies.removeIf(copy -> copy.key().equals(key));
    }
    if (now != null) {
      copies.add(now);
    }
    return copies.isEmpty() ? trie.minus(hash) : trie.plus(of(copies));
  }

  /**
   * Replicas in memory.
   *
   * @param sum the sum of the hashes of each key and its state's digest
   */
  record OfCopies(long hash, List<CopyDigest> copies, long sum) implements DigestEntry {
    @Override
    public int count() {
      return copies.size();
    }

    @Override
    public long digest() {
      long digest = 0;
      for (CopyDigest copy : copies) {
        digest += copy.digest();
      }
      return digest == 0 ? 1 : digest;
    }
  }

  /** An evicted replica. Its entry exists only while it is being compared. */
  record Evicted(CrdtKey crdt, long hash, long digest) implements DigestEntry {
    @Override
    public List<CopyDigest> copies() {
      return List.of(new CopyDigest(crdt, hash, Versions.EVICTED, digest, true, 0));
    }

    @Override
    public long sum() {
      return KeyHash.with(hash, digest);
    }

    @Override
    public boolean isEvicted() {
      return true;
    }
  }
}
