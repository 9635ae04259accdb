package io.miso.app.doctor;

import io.miso.node.settings.NodeSettings;
import io.miso.surroundings.Address;
import java.net.InetAddress;
import java.net.UnknownHostException;

/**
 * Checks whether peers can use the address that a node advertises.
 *
 * @param hasUplinks whether the node dials a parent site, for which it needs no address of its own
 */
record AddressCheck(LocalNetwork network, boolean hasUplinks) {
  private static final Finding.Check CHECK = new Finding.Check("address");

  AddressCheck(LocalNetwork network) {
    this(network, false);
  }

  /**
   * Checks an advertised address.
   *
   * @param hasOthers whether the settings or the node's status name nodes on other machines
   */
  Finding of(Address told, boolean hasOthers) {
    return of(told, hasOthers, "set MISO_GRPC_HOST=0.0.0.0, but only in a trusted network");
  }

  /** Checks the address that a node with certificates advertises. */
  Finding ofPeerPort(NodeSettings settings, boolean hasOthers) {
    String host =
        settings.advertisedHost().isEmpty() ? settings.peerHost() : settings.advertisedHost();
    return of(
        new Address(host, settings.security().port()),
        hasOthers,
        "unset MISO_PEER_HOST and MISO_NODE_IP, or correct them");
  }

  private Finding of(Address told, boolean hasOthers, String remedy) {
    InetAddress address;
    try {
      address = InetAddress.getByName(told.host());
    } catch (UnknownHostException e) {
      return CHECK.fault(
          "the node advertises '" + told.host() + "', which does not resolve here",
          "set the node's MISO_NODE_IP to a name or address that its peers can reach");
    }
    if (address.isAnyLocalAddress()) {
      return CHECK.ok(
          "the node advertises to each peer the local address on the route to that peer");
    }
    if (hasUplinks && !hasOthers) {
      return CHECK.ok(
          "the node has no peers on other machines, and its uplink needs no incoming connections");
    }
    if (address.isLoopbackAddress()) {
      String what = "the node advertises " + told.host() + ", which only this machine can reach";
      String advice = "to connect nodes on other machines, " + remedy;
      return hasOthers ? CHECK.fault(what, advice) : CHECK.warning(what, advice);
    }
    if (network.isOfContainers(address)) {
      return CHECK.warning(
          "the node advertises " + told.host()
              + ", which only containers on this machine can reach",
          "publish its port, and set the node's MISO_NODE_IP to the machine's address");
    }
    return CHECK.ok("the node advertises " + told);
  }
}
