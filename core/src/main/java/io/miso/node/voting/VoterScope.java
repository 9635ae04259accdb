package io.miso.node.voting;

import com.dynatrace.hash4j.hashing.Hashing;
import io.miso.node.engine.table.Durability;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.settings.NodeSettings;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The parts of a node that a voter uses.
 *
 * @param hasDiscoveredPeers true once the first round of peer discovery has ended
 */
public record VoterScope(
    NodeId node,
    NodeSettings settings,
    NodeClock clock,
    Durability durability,
    BooleanSupplier hasDiscoveredPeers) {
  String name() {
    return settings.nodeName();
  }

  /** Returns the names in MISO_VOTERS. */
  List<String> configured() {
    return settings.failover().voters();
  }

  long nowMs() {
    return clock.steadyMillis();
  }

  /** Returns a seed that differs between nodes and between their starts, and that a simulation repeats. */
  long seed() {
    return Hashing.xxh3_64()
        .hashLongLongLongToLong(node.high() ^ node.low(), clock.millis(), clock.steadyMicros());
  }
}
