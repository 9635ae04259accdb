package io.miso.sdk;

import java.util.List;

/**
 * The replication status of the writes made through a {@link Delivery}. If the requested number of
 * peers acknowledged early, peers that had not yet responded appear in none of the lists.
 *
 * @param enough true if the requested number of peers acknowledged each write; for a delivery to
 *     all nodes, true if no node is missing or unreachable
 * @param acknowledged the peers that have all writes
 * @param missing connected peers that did not acknowledge a write in time
 * @param unreachable peers that were disconnected, or lost their connection before they
 *     acknowledged. The node did not wait for them; they receive the writes when they reconnect.
 */
public record DeliveryReport(
    boolean enough,
    List<NodeInfo> acknowledged,
    List<NodeInfo> missing,
    List<NodeInfo> unreachable) {

  public DeliveryReport {
    acknowledged = List.copyOf(acknowledged);
    missing = List.copyOf(missing);
    unreachable = List.copyOf(unreachable);
  }
}
