package io.miso.node.engine.table;

import io.miso.crdt.Trie;
import io.miso.node.replication.digest.EvictedDigests;
import io.miso.node.replication.digest.FunctionDigests;
import io.miso.node.site.Prefixes;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The digests of the objects whose ids have certain prefixes. The first call for a function reads its evicted replicas within the prefixes from disk. */
public final class WithinPrefixes {
  private final Prefixes prefixes;
  private final Set<Prefixes> inUse;
  private final Function<String, @Nullable FunctionReplicas> functions;
  private final Runnable release;

  WithinPrefixes(
      Prefixes prefixes,
      Set<Prefixes> inUse,
      Function<String, @Nullable FunctionReplicas> functions,
      Runnable release) {
    this.prefixes = prefixes;
    this.inUse = inUse;
    this.functions = functions;
    this.release = release;
  }

  /** See {@link CrdtTable#digests}. */
  public FunctionDigests digests(String function) {
    FunctionReplicas replicas = functions.apply(function);
    if (replicas == null) {
      return FunctionDigests.empty();
    }
    return prefixes.isAll()
        ? replicas.digests.look()
        : replicas.digests.lookWithin(prefixes, inUse);
  }

  /** See {@link CrdtTable#evictedRanges}. */
  public Trie<EvictedDigests.Range> evictedRanges(String function) {
    FunctionReplicas replicas = functions.apply(function);
    if (replicas == null) {
      return Trie.empty();
    }
    synchronized (replicas.evicted) {
      if (prefixes.isAll()) {
        return replicas.evicted.ranges();
      }
    }
    return replicas.evictedWithin(prefixes);
  }

  /** Reads the next page of the evicted replicas that the first call of the methods above would read. Returns true if none is left. */
  public boolean countPage(String function) {
    FunctionReplicas replicas = functions.apply(function);
    return replicas == null
        || prefixes.isAll()
        || replicas.evicted.countNextWithin(prefixes, replicas) != null;
  }

  /** Frees the digests, unless another view has the same prefixes. Call this once. */
  public void close() {
    release.run();
  }
}
