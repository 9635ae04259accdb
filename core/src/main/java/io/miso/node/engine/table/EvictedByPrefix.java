package io.miso.node.engine.table;

import io.miso.crdt.Trie;
import io.miso.node.engine.table.StoredReplicas.Digest;
import io.miso.node.engine.table.StoredReplicas.StoredObject;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.digest.EvictedDigests.Range;
import io.miso.node.site.PrefixIndex;
import io.miso.node.site.Prefixes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The digest sums of the evicted replicas within some sets of prefixes. The disk has no such sums, so each prefix is first counted, in the order of object ids
 * and names. Meanwhile its sums follow only the moves of the replicas that the count has passed. A set adds up the sums of its prefixes, so the objects that
 * many sites share are read once. The monitor of {@link EvictedReplicas} guards it.
 */
final class EvictedByPrefix {
  /** Evictions and loads wait while a page is read. */
  private static final int PAGE = 100;

  private static final class Part {
    private final Prefixes prefixes;
    private boolean isCounted;

    /** The count has passed the replicas before this object id and name. */
    private String objectId;

    private String name = "";
    private Trie<Range> ranges = Trie.empty();

    private Part(Prefixes prefixes) {
      this.prefixes = prefixes;
      this.objectId = prefixes.list().isEmpty() ? "" : prefixes.list().get(0);
    }

    private boolean hasPassed(CrdtKey key) {
      if (isCounted) {
        return true;
      }
      int order = MergedCursor.ORDER.compare(key.object().objectId(), objectId);
      return order < 0 || (order == 0 && MergedCursor.ORDER.compare(key.name(), name) < 0);
    }

    private void moveTo(String nextObjectId, String nextName) {
      objectId = nextObjectId;
      name = nextName;
    }
  }

  /** The requested sets, and each of their prefixes alone. */
  private final Map<Prefixes, Part> parts = new HashMap<>();

  private final Set<Prefixes> requested = new HashSet<>();

  /** Null after the set of parts has changed. */
  private @Nullable PrefixIndex<Part> index;

  /** Applies an eviction or a load to the range of the replica. */
  void change(Digest replica, UnaryOperator<Range> change) {
    for (Part part : matching(replica.key())) {
      if (part.hasPassed(replica.key())) {
        part.ranges =
            part.ranges.plus(change.apply(EvictedReplicas.rangeOf(part.ranges, replica.hash())));
      }
    }
  }

  /** Discards the sums that include a replica, which has changed outside the monitor. */
  void invalidate(CrdtKey key) {
    matching(key).forEach(part -> remove(part.prefixes));
  }

  void release(Prefixes prefixes) {
    requested.remove(prefixes);
    if (prefixes.list().size() != 1) {
      remove(prefixes);
    }
    for (String prefix : prefixes.list()) {
      if (requested.stream().noneMatch(other -> other.list().contains(prefix))) {
        remove(Prefixes.of(prefix));
      }
    }
  }

  private Part obtain(Prefixes prefixes) {
    return parts.computeIfAbsent(prefixes, same -> {
      index = null;
      return new Part(prefixes);
    });
  }

  private void remove(Prefixes prefixes) {
    parts.remove(prefixes);
    index = null;
  }

  private List<Part> matching(CrdtKey key) {
    if (parts.isEmpty()) {
      return List.of();
    }
    if (index == null) {
      index = new PrefixIndex<>(parts.values(), part -> part.prefixes);
    }
    return index.matching(key.object().objectId());
  }

  /**
   * Returns the ranges if their count is complete. Otherwise counts one more page, and returns null.
   *
   * @param all the ranges of the whole function
   */
  @Nullable
  Trie<Range> countNext(Prefixes prefixes, FunctionReplicas function, Trie<Range> all) {
    Part known = parts.get(prefixes);
    requested.add(prefixes);
    if (known != null && known.isCounted) {
      return known.ranges;
    }
    List<Part> singles =
        prefixes.list().stream().map(prefix -> obtain(Prefixes.of(prefix))).toList();
    for (Part single : singles) {
      single.isCounted |= all.count() == 0;
      if (!single.isCounted) {
        countPage(single, function, all);
        return null;
      }
    }
    Part set = obtain(prefixes);
    if (!set.isCounted) {
      set.isCounted = true;
      for (Part single : singles) {
        single.ranges.forEach(range -> add(set, range.key(), range.count(), range.sum(), all));
      }
    }
    return set.ranges;
  }

  private static void countPage(Part part, FunctionReplicas function, Trie<Range> all) {
    StoredReplicas stored = function.reader.stored();
    List<StoredObject> next = stored.objects(function.name, part.objectId, 1);
    if (next.isEmpty() || !part.prefixes.matches(next.get(0).objectId())) {
      part.isCounted = true;
      return;
    }
    ObjectKey object = new ObjectKey(function.name, next.get(0).objectId());
    List<String> names =
        stored.names(object, object.objectId().equals(part.objectId) ? part.name : "", PAGE);
    for (String name : names) {
      for (Digest each : function.reader.read(object, name).digests()) {
        if (function.get(each.key()) == null) {
          add(part, each.hash(), 1, KeyHash.with(each.hash(), each.digest()), all);
        }
      }
    }
    if (names.size() < PAGE) {
      part.moveTo(MergedCursor.after(object.objectId()), "");
    } else {
      part.moveTo(object.objectId(), MergedCursor.after(names.get(PAGE - 1)));
    }
  }

  /** Adds replicas to the range of a key hash. */
  private static void add(Part part, long hash, int count, long sum, Trie<Range> all) {
    Range before = EvictedReplicas.rangeOf(part.ranges, hash);
    Range whole = EvictedReplicas.rangeOf(all, hash);
    part.ranges = part.ranges.plus(new Range(
        before.key(),
        before.count() + count,
        before.sum() + sum,
        whole.lastEviction(),
        whole.fetchedInEra()));
  }
}
