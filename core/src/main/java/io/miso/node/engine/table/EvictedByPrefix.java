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
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The digest sums of the evicted replicas within some sets of prefixes. The disk has no such sums, so each set is first counted, in the order of object ids and
 * names. Meanwhile it follows only the moves of the replicas that the count has passed. The monitor of {@link EvictedReplicas} guards it.
 */
final class EvictedByPrefix {
  /** Evictions and loads wait while a page is read. */
  private static final int PAGE = 100;

  private static final class Part {
    private final Prefixes prefixes;
    private final Deque<String> uncounted;

    /** The count has passed the replicas before this object id and name. */
    private String objectId;

    private String name = "";
    private Trie<Range> ranges = Trie.empty();

    private Part(Prefixes prefixes) {
      this.prefixes = prefixes;
      this.uncounted =
          new ArrayDeque<>(prefixes.list().stream().sorted(MergedCursor.ORDER).toList());
      this.objectId = uncounted.isEmpty() ? "" : uncounted.element();
    }

    private boolean hasPassed(CrdtKey key) {
      if (uncounted.isEmpty()) {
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

  private final Map<Prefixes, Part> parts = new HashMap<>();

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
    matching(key).forEach(part -> release(part.prefixes));
  }

  void release(Prefixes prefixes) {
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
    Part part = parts.get(prefixes);
    if (part == null) {
      part = new Part(prefixes);
      parts.put(prefixes, part);
      index = null;
    }
    if (all.count() == 0) {
      part.uncounted.clear();
    }
    if (part.uncounted.isEmpty()) {
      return part.ranges;
    }
    countPage(part, function, all);
    return null;
  }

  private static void countPage(Part part, FunctionReplicas function, Trie<Range> all) {
    StoredReplicas stored = function.reader.stored();
    List<StoredObject> next = stored.objects(function.name, part.objectId, 1);
    if (next.isEmpty() || !next.get(0).objectId().startsWith(part.uncounted.element())) {
      part.uncounted.remove();
      part.moveTo(part.uncounted.isEmpty() ? "" : part.uncounted.element(), "");
      return;
    }
    ObjectKey object = new ObjectKey(function.name, next.get(0).objectId());
    List<String> names =
        stored.names(object, object.objectId().equals(part.objectId) ? part.name : "", PAGE);
    for (String name : names) {
      for (Digest each : function.reader.read(object, name).digests()) {
        if (function.get(each.key()) == null) {
          part.ranges = part.ranges.plus(plus(part.ranges, each, all));
        }
      }
    }
    if (names.size() < PAGE) {
      part.moveTo(MergedCursor.after(object.objectId()), "");
    } else {
      part.moveTo(object.objectId(), MergedCursor.after(names.get(PAGE - 1)));
    }
  }

  private static Range plus(Trie<Range> ranges, Digest replica, Trie<Range> all) {
    Range before = EvictedReplicas.rangeOf(ranges, replica.hash());
    Range whole = EvictedReplicas.rangeOf(all, replica.hash());
    return new Range(
        before.key(),
        before.count() + 1,
        before.sum() + KeyHash.with(replica.hash(), replica.digest()),
        whole.lastEviction(),
        whole.fetchedInEra());
  }
}
