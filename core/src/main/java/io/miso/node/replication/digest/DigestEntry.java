package io.miso.node.replication.digest;

import io.miso.crdt.Trie;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What is held under one hash of a key ({@link KeyHash}): one copy, or more where hashes collide. */
public interface DigestEntry extends Trie.Entry {
  long hash();

  List<CopyDigest> copies();

  /** One digest for all of it; never 0, which stands for nothing. */
  long digest();

  default boolean isEvicted() {
    return false;
  }

  @Override
  default long key() {
    return hash();
  }

  /** Of one copy or more, all of one hash. */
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
   * @param now null where the copy is none of those of the trie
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
   * Copies in memory.
   *
   * @param sum of the hashes of each key and its state's digest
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
