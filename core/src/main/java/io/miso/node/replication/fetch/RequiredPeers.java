package io.miso.node.replication.fetch;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides which peers a fetch awaits beyond its timeout, which a scan or a cold JVM easily exceeds. Without their answers, a node that is loading a function would
 * report existing data as missing (docs/adr/0035-initial-fetch.md). Thread-safe.
 */
final class RequiredPeers {
  /** Longer than the failure detector needs, so that a partition causes no error. Less than the clients' default timeout of a call, so that they learn the reason. */
  private static final long PATIENCE_MS = 9_000;

  private static final long WAIT_FOR_NEAR_PATIENCE_MS = 60_000;

  private final Function<String, Stream<FetchTarget>> unconfirmed;
  private final Set<String> stored;
  private final Set<String> waitForNear;

  /** The wanted functions on which this node has once caught up with all required peers. */
  private final Set<String> loaded = ConcurrentHashMap.newKeySet();

  /**
   * @param unconfirmed returns the reachable nodes with which this one is catching up on a function
   * @param stored the functions of which this node had data at its start
   * @param waitForNear the functions whose writes wait for the near peers
   */
  RequiredPeers(
      Function<String, Stream<FetchTarget>> unconfirmed,
      Set<String> stored,
      Set<String> waitForNear) {
    this.unconfirmed = unconfirmed;
    this.stored = stored;
    this.waitForNear = waitForNear;
  }

  Stream<FetchTarget> of(String function) {
    if (!loaded.contains(function)) {
      // A site that has data must not depend on its uplink.
      return stored.contains(function) ? inSite(function) : unconfirmed.apply(function);
    }
    // These peers skipped this node while it was offline, so its replica may be a deleted login.
    return waitForNear.contains(function) ? inSite(function) : Stream.empty();
  }

  private Stream<FetchTarget> inSite(String function) {
    return unconfirmed.apply(function).filter(peer -> !peer.isAcrossUplink);
  }

  /** Returns how long a fetch awaits these peers. */
  long patienceMs(String function) {
    return waitForNear.contains(function) ? WAIT_FOR_NEAR_PATIENCE_MS : PATIENCE_MS;
  }

  /** Notes that one peer has confirmed a function. It is loaded unless others have yet to. */
  void confirmed(String function) {
    if (!loaded.contains(function) && of(function).findAny().isEmpty()) {
      loaded.add(function);
    }
  }

  /** Makes the node load all other functions again. */
  void want(Set<String> functions) {
    loaded.retainAll(functions);
  }
}
