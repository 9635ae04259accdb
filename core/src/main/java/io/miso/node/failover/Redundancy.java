package io.miso.node.failover;

import java.util.List;

/**
 * A primary's view of the other copies of its function.
 *
 * @param candidates the names of the nodes that could replace the standby at once
 * @param catchingUp the names of the nodes that are on their way to replace a missing standby or candidate
 * @param isStandbyAbsent true if the primary serves alone, although the voters list a standby
 */
record Redundancy(List<String> candidates, List<String> catchingUp, boolean isStandbyAbsent) {
  static final Redundancy UNKNOWN = new Redundancy(List.of(), List.of(), false);
}
