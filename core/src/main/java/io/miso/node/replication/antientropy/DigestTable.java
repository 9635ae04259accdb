package io.miso.node.replication.antientropy;

import io.miso.crdt.Trie;
import io.miso.grpc.replication.v1.Fingerprint;
import io.miso.node.replication.digest.CopyDigest;
import io.miso.node.replication.digest.DigestEntry;
import io.miso.node.replication.digest.FunctionDigests;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The copies of some functions as they are at one moment, by the hashes of their keys: immutable. Hashes are compared unsigned. The
 * fingerprint of a range of hashes is the number of copies and a sum of a hash of each key and its state's digest. It is made of what the
 * functions sum up, at no cost for each copy.
 */
public final class DigestTable {
  private final Map<String, FunctionDigests> functions;
  private final List<Trie<DigestEntry>> parts = new ArrayList<>();

  /** @param functions the copies to compare of each */
  public DigestTable(Map<String, FunctionDigests> functions) {
    this.functions = functions;
    for (FunctionDigests function : functions.values()) {
      for (Trie<DigestEntry> part : List.of(function.live(), function.leftovers())) {
        if (!part.isEmpty()) {
          parts.add(part);
        }
      }
    }
  }

  Map<String, FunctionDigests> functions() {
    return functions;
  }

  Fingerprint fingerprint(long first, long last) {
    long sum = 0;
    long count = 0;
    for (Trie<DigestEntry> part : parts) {
      sum += part.sum(first, last);
      count += part.count(first, last);
    }
    return Fingerprint.newBuilder().setSum(sum).setCount(count).build();
  }

  /** In order, and what has the same hash as one. */
  public List<DigestEntry> within(long first, long last) {
    List<DigestEntry> found = new ArrayList<>();
    for (Trie<DigestEntry> part : parts) {
      for (Iterator<DigestEntry> in = part.iterator(first, last); in.hasNext(); ) {
        found.add(in.next());
      }
    }
    if (parts.size() < 2) {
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
    List<DigestEntry> found = new ArrayList<>(1);
    for (Trie<DigestEntry> part : parts) {
      DigestEntry entry = part.get(hash);
      if (entry != null) {
        found.add(entry);
      }
    }
    return found.isEmpty() ? null : joined(found);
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
