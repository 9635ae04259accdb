package io.miso.node.replication.fetch;

import io.miso.node.identity.StartupPace;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The functions that this node is still loading, so that it may lack any of their data. Their fetches wait beyond the timeout, which a scan or a cold JVM easily exceeds,
 * or the node would report existing data as missing (docs/adr/0035-initial-fetch.md). Thread-safe.
 */
final class Loading {
  /** Just under the clients' default timeout of a call. A peer that has not answered by then counts as unreachable, because a node serves in any network. */
  private static final Duration PATIENCE = Duration.ofSeconds(9);

  /** A JVM that was slow to discover its peers is slow to get their answers too. */
  private static final Duration MIN_PATIENCE = Duration.ofSeconds(4);

  private final Set<String> stored;
  private final long patienceMs;
  private final long minPatienceMs;

  /** The wanted functions that all their sources have once confirmed. */
  private final Set<String> loaded = ConcurrentHashMap.newKeySet();

  /** @param stored the functions of which this node had data at its start */
  Loading(Set<String> stored, StartupPace pace) {
    this.stored = stored;
    this.patienceMs = pace.extend(PATIENCE).toMillis();
    this.minPatienceMs = pace.extend(MIN_PATIENCE).toMillis();
  }

  /** Returns how long a fetch may wait, if its request has already waited for peer discovery. */
  long patienceMs(long waitedMs) {
    return Math.max(minPatienceMs, patienceMs - waitedMs);
  }

  boolean includes(String function) {
    return !loaded.contains(function);
  }

  /** Returns true if a fetch waits for a peer that may have more data. A site that has started with data must not depend on its uplink. */
  boolean needsAnswerOf(FetchTarget peer, String function) {
    return peer.isAcrossUplink ? needsParent(function) : includes(function);
  }

  /** Returns true if the node may lack any of the parent site's data. */
  boolean needsParent(String function) {
    return includes(function) && !stored.contains(function);
  }

  void end(String function) {
    loaded.add(function);
  }

  /** Takes the wanted functions. The node has to load any other one again. */
  void want(Set<String> functions) {
    loaded.retainAll(functions);
  }
}
