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

  /** A whole object may be large, and a removed node that fetches it has no deadline. */
  static final long RELAY_MS = 30_000;

  /** The asker must give up before a node that relays its fetch, or it would take the silence for an answer. */
  private static final long MAX_PATIENCE_MS = RELAY_MS - 5_000;

  /** After this long, a slow start says nothing about the JVM's speed. */
  private static final long STARTUP_MS = 5 * 60_000;

  private final Set<String> stored;
  private final StartupPace startupPace;
  private final long startedAtMs;

  /** The wanted functions that all their sources have once confirmed. */
  private final Set<String> loaded = ConcurrentHashMap.newKeySet();

  /** @param stored the functions of which this node had data at its start */
  Loading(Set<String> stored, StartupPace startupPace, long startedAtMs) {
    this.stored = stored;
    this.startupPace = startupPace;
    this.startedAtMs = startedAtMs;
  }

  /** Returns how long a fetch may wait from now on. Its request may already have waited for peer discovery. */
  long patienceMs(long requestedMs, long nowMs) {
    StartupPace pace = nowMs - startedAtMs < STARTUP_MS ? startupPace : StartupPace.NORMAL;
    long remainingMs = pace.extend(PATIENCE).toMillis() - (nowMs - requestedMs);
    return Math.min(MAX_PATIENCE_MS, Math.max(pace.extend(MIN_PATIENCE).toMillis(), remainingMs));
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
