package io.miso.node.engine.table;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Trie;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.digest.EvictedDigests;
import io.miso.node.replication.digest.FunctionDigests;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of one function that a peer of an earlier release can decode: those that are not {@linkplain CrdtType#isCellBased cell-based}.
 * After a start, the first call may read all digests of the function from disk.
 */
public final class WithoutCells {
  private final @Nullable FunctionReplicas replicas;

  WithoutCells(@Nullable FunctionReplicas replicas) {
    this.replicas = replicas;
  }

  /** See {@link CrdtTable#digests}. */
  public FunctionDigests digests() {
    return replicas == null ? FunctionDigests.empty() : replicas.digests.lookWithoutCells();
  }

  /** See {@link CrdtTable#evictedRanges}. */
  public Trie<EvictedDigests.Range> evictedRanges() {
    if (replicas == null) {
      return Trie.empty();
    }
    replicas.countWithoutCells();
    return replicas.evicted.withoutCells();
  }

  /** See {@link TableScans#someEvicted}. */
  public Map<ObjectKey, List<String>> someEvicted(Predicate<ObjectKey> objects, int max) {
    Map<ObjectKey, List<String>> found = new LinkedHashMap<>();
    if (replicas != null && evictedRanges().count() > 0) {
      int[] left = {max};
      replicas.scanWithoutCells(0, -1, each -> {
        if (objects.test(each.crdt().object())) {
          found
              .computeIfAbsent(each.crdt().object(), same -> new ArrayList<>())
              .add(each.crdt().name());
          left[0]--;
        }
        return left[0] > 0;
      });
    }
    return found;
  }
}
