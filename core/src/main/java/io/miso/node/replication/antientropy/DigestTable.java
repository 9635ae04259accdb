package io.miso.node.replication.antientropy;

import io.miso.crdt.Trie;
import io.miso.grpc.replication.v1.Fingerprint;
import io.miso.node.replication.digest.CopyDigest;
import io.miso.node.replication.digest.DigestEntry;
import io.miso.node.replication.digest.EvictedDigests;
import io.miso.node.replication.digest.FunctionDigests;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of some functions by key hash, for answering one frame. Hashes are compared unsigned.
 * The fingerprint of a range is the number of its replicas and the sum of a hash of each key and
 * digest. Fingerprints are computed from sums in memory, except that parts of a range of {@link
 * EvictedDigests} are read from disk. Not thread-safe.
 */
public final class DigestTable {
  /** Positioning a scan costs about as much as reading this many entries. */
  private static final int SEEK_COST = 16;

  private final List<EvictedDigests> evicted = new ArrayList<>();
  private long diskCost;
  private final Map<String, FunctionDigests> functions;
  private final List<Trie<DigestEntry>> parts = new ArrayList<>();

  /** @param functions the digests to compare, by function */
  public DigestTable(Map<String, FunctionDigests> functions) {
    this.functions = functions;
    for (FunctionDigests function : functions.values()) {
      for (Trie<DigestEntry> part : List.of(function.live(), function.leftovers())) {
        if (!part.isEmpty()) {
          parts.add(part);
        }
      }
      if (function.evicted().count() > 0) {
        evicted.add(function.evicted());
      }
    }
  }

  Map<String, FunctionDigests> functions() {
    return functions;
  }

  /** Returns the work that this table has done on disk, in entries read. */
  long diskCost() {
    return diskCost;
  }

  Fingerprint fingerprint(long first, long last) {
    Fingerprint.Builder total = Fingerprint.newBuilder();
    EvictedDigests.Sums sums =
        (count, sum) -> total.setCount(total.getCount() + count).setSum(total.getSum() + sum);
    for (Trie<DigestEntry> part : parts) {
      sums.add(part.count(first, last), part.sum(first, last));
    }
    for (EvictedDigests part : evicted) {
      int read = part.sum(first, last, sums);
      diskCost += read == 0 ? 0 : SEEK_COST + read;
    }
    return total.build();
  }

  /** Returns the entries of a range in order, one per hash. Of the evicted replicas it returns at most the given number. */
  public List<DigestEntry> within(long first, long last, long maxEvicted) {
    List<DigestEntry> found = new ArrayList<>();
    for (Trie<DigestEntry> part : parts) {
      for (Iterator<DigestEntry> in = part.iterator(first, last); in.hasNext(); ) {
        found.add(in.next());
      }
    }
    int inMemory = found.size();
    for (EvictedDigests part : evicted) {
      if (found.size() - inMemory < maxEvicted) {
        part.scan(first, last, entry -> found.add(entry) && found.size() - inMemory < maxEvicted);
      }
    }
    int read = found.size() - inMemory;
    diskCost += read == 0 ? 0 : SEEK_COST + read;
    if (parts.size() < 2 && read == 0) {
      return found;
    }
    found.sort((one, other) -> Long.compareUnsigned(one.hash(), other.hash()));
    List<DigestEntry> joined = new ArrayList<>(found.size());
    for (int from = 0, to = 0; from < found.size(); from = to) {
      while (to < found.size() && found.get(to).hash() == found.get(from).hash()) {
        to++;
      }
      joined.add(joined(found.subList(from, to)));
    }
    return joined;
  }

  @Nullable
  DigestEntry get(long hash) {
    List<DigestEntry> found = within(hash, hash, Long.MAX_VALUE);
    return found.isEmpty() ? null : found.get(0);
  }

  boolean hasInMemory(long hash) {
    return parts.stream().anyMatch(part -> part.get(hash) != null);
  }

  private static DigestEntry joined(List<DigestEntry> entries) {
    if (entries.size() == 1) {
      return entries.get(0);
    }
    List<CopyDigest> copies = new ArrayList<>();
    entries.forEach(entry -> copies.addAll(entry.copies()));
    return DigestEntry.of(copies);
  }
}
