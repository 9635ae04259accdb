package io.miso.node.replication.digest;

import io.miso.crdt.Trie;
import io.miso.node.operation.CrdtKey;
import io.miso.node.site.PrefixIndex;
import io.miso.node.site.Prefixes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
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

    /** Adds the smaller tries to the largest, which is usually that of the shared objects. */
    private Trie<DigestEntry> merge(Stream<Trie<DigestEntry>> tries, Trie<DigestEntry> all) {
      Iterator<Trie<DigestEntry>> largestFirst =
          tries.sorted(Comparator.comparingInt(trie -> -trie.count())).iterator();
      Trie<DigestEntry> merged = largestFirst.hasNext() ? largestFirst.next() : Trie.empty();
      while (largestFirst.hasNext()) {
        for (DigestEntry entry : largestFirst.next()) {
          merged = update(merged, all, entry.hash());
        }
      }
      return merged;
    }
  }

  private final Map<Prefixes, Part> parts = new HashMap<>();

  /** Null after the set of parts has changed. */
  private @Nullable PrefixIndex<Part> index;

  /**
   * Returns the digests within the prefixes, and keeps them up to date from now on.
   *
   * @param inUse the sets of prefixes that are going to be {@linkplain #release released}; digests may be built for them in advance
   */
  FunctionDigests of(Prefixes prefixes, FunctionDigests all, Set<Prefixes> inUse) {
    if (!parts.containsKey(prefixes)) {
      add(prefixes, all, inUse);
    }
    Part part = Objects.requireNonNull(parts.get(prefixes));
    return new FunctionDigests(part.live, part.tombstones);
  }

  /** A failover brings many children at once. One scan for the single prefixes of them all replaces a scan for each child. */
  private void add(Prefixes prefixes, FunctionDigests all, Set<Prefixes> inUse) {
    List<Prefixes> singles = prefixes.list().stream().map(Prefixes::of).toList();
    if (!parts.keySet().containsAll(singles)) {
      Set<Prefixes> known = Set.copyOf(inUse);
      scan(
          known.containsAll(singles)
              ? known.stream()
                  .filter(each -> each.list().size() == 1 && !each.isAll())
                  .toList()
              : List.of(prefixes),
          all);
    }
    if (!parts.containsKey(prefixes)) {
      parts.put(prefixes, union(prefixes, singles.stream().map(parts::get).toList(), all));
    }
    index = null;
  }

  private void scan(List<Prefixes> wanted, FunctionDigests all) {
    List<Part> added =
        wanted.stream().filter(each -> !parts.containsKey(each)).map(Part::new).toList();
    fill(added, all);
    added.forEach(part -> parts.put(part.prefixes, part));
  }

  private static Part union(Prefixes prefixes, List<Part> singles, FunctionDigests all) {
    Part union = new Part(prefixes);
    union.live = union.merge(singles.stream().map(part -> part.live), all.live());
    union.tombstones = union.merge(singles.stream().map(part -> part.tombstones), all.leftovers());
    return union;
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
