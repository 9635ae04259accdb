package io.miso.node.replication.digest;

import io.miso.crdt.Trie;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What is held under one hash of a key ({@link KeyHash}): one copy, or more where hashes collide. */
public interface DigestEntry extends Trie.Entry {
  long hash();

  /** The copies; read from the disk where {@link #isEvicted}. */
  List<CopyDigest> copies();

  /** One digest for all of it; never 0, which stands for nothing. */
  long digest();

  /** Whether this is a copy that is on disk alone. */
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
   * A trie in which a copy is as it is now. What is on disk alone has a hash for itself: where another copy comes under that, peers find out that it is missing, and send it.
   *
   * @param now null where the copy is none of those of the trie
   */
  static Trie<DigestEntry> replace(
      Trie<DigestEntry> trie, long hash, CrdtKey key, @Nullable CopyDigest now) {
    DigestEntry before = trie.get(hash);
    List<CopyDigest> copies = new ArrayList<>(1);
    if (before != null && !before.isEvicted()) {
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
}
