package io.miso.app.conformance;

import java.util.Map;

/** The settings of the nodes on which scenarios run, both daemons and embedded ones. */
public final class ScenarioSettings {
  /**
   * Only a sync replicates, so concurrent steps of a scenario stay concurrent: neither the
   * replication interval nor forwarding transfers them earlier. Peer discovery and the
   * initial fetch wait longer than usual, because two nodes that have just started are slow on a
   * busy machine.
   */
  public static final Map<String, String> VALUES = Map.of(
      "miso.replication.repair-interval", "1 h",
      "miso.peers.handshake-timeout", "30 s",
      "miso.restore.first-round-timeout", "30 s",
      "miso.restore.timeout", "4 s",
      "miso.restore.near", "2 s");

  private ScenarioSettings() {}
}
