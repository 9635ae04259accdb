package io.miso.node.replication.digest;

import io.miso.crdt.Trie;
import io.miso.node.operation.CrdtKey;
import io.miso.node.site.PrefixIndex;
import io.miso.node.site.Prefixes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The digests of the replicas in memory whose object ids have certain prefixes. They share their entries with the digests of the whole function. Not thread-safe. */
final class PrefixDigests {
  private static final class Part {
    private final Prefixes prefixes;
    private Trie<DigestEntry> live = Trie.empty();
    private Trie<DigestEntry> tombstones = Trie.empty();

    private Part(Prefixes prefixes) {
      this.prefixes = prefixes;
    }

    /** Returns the entry without the replicas of other objects, or null if none is left. */
    private @Nullable DigestEntry select(@Nullable DigestEntry entry) {
      if (entry == null) {
        return null;
      }
      List<CopyDigest> own = entry.copies().stream()
          .filter(copy -> prefixes.matches(copy.key().object().objectId()))
          .toList();
      return own.size() == entry.count() ? entry : own.isEmpty() ? null : DigestEntry.of(own);
    }

    private Trie<DigestEntry> update(Trie<DigestEntry> own, Trie<DigestEntry> all, long hash) {
      DigestEntry entry = select(all.get(hash));
      return entry == null ? own.minus(hash) : own.plus(entry);
    }
  }

  private final Map<Prefixes, Part> parts = new HashMap<>();

  /** Null after the set of parts has changed. */
  private @Nullable PrefixIndex<Part> index;

  /** Returns the digests within the prefixes, and keeps them up to date from now on. */
  FunctionDigests of(Prefixes prefixes, FunctionDigests all) {
    Part part = parts.get(prefixes);
    if (part == null) {
      part = new Part(prefixes);
      fill(List.of(part), all);
      parts.put(prefixes, part);
      index = null;
    }
    return new FunctionDigests(part.live, part.tombstones);
  }

  void release(Prefixes prefixes) {
    parts.remove(prefixes);
    index = null;
  }

  /** Takes over the digest of one replica, which has changed in the function's digests. */
  void changed(CrdtKey key, long hash, FunctionDigests all) {
    if (parts.isEmpty()) {
      return;
    }
    if (index == null) {
      index = new PrefixIndex<>(parts.values(), part -> part.prefixes);
    }
    for (Part part : index.matching(key.object().objectId())) {
      part.live = part.update(part.live, all.live(), hash);
      part.tombstones = part.update(part.tombstones, all.leftovers(), hash);
    }
  }

  /** Takes over all digests of the function, which were rebuilt. */
  void rebuilt(FunctionDigests all) {
    if (!parts.isEmpty()) {
      fill(parts.values(), all);
    }
  }

  private static void fill(Collection<Part> parts, FunctionDigests all) {
    PrefixIndex<Part> index = new PrefixIndex<>(parts, part -> part.prefixes);
    Map<Part, List<DigestEntry>> live = divide(all.live(), index);
    Map<Part, List<DigestEntry>> tombstones = divide(all.leftovers(), index);
    for (Part part : parts) {
      part.live = Trie.ofAscending(live.getOrDefault(part, List.of()));
      part.tombstones = Trie.ofAscending(tombstones.getOrDefault(part, List.of()));
    }
  }

  private static Map<Part, List<DigestEntry>> divide(
      Trie<DigestEntry> entries, PrefixIndex<Part> index) {
    Map<Part, List<DigestEntry>> divided = new HashMap<>();
    for (DigestEntry entry : entries) {
      for (CopyDigest copy : entry.copies()) {
        for (Part part : index.matching(copy.key().object().objectId())) {
          List<DigestEntry> own = divided.computeIfAbsent(part, same -> new ArrayList<>());
          if (own.isEmpty() || own.get(own.size() - 1).hash() != entry.hash()) {
            own.add(entry.count() == 1 ? entry : Objects.requireNonNull(part.select(entry)));
          }
        }
      }
    }
    return divided;
  }
}
