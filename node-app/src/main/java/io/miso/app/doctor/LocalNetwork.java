package io.miso.app.doctor;

import io.miso.surroundings.Variables;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * The network interfaces of this machine.
 *
 * @param isContainer whether this is a container outside Kubernetes, where pods can reach each
 *     other
 */
record LocalNetwork(List<Interface> interfaces, boolean isContainer) {

  /** An interface that is up and is not a loopback interface. */
  record Interface(String name, boolean hasMulticast, List<Subnet> subnets) {

    /** Returns whether this is a bridge to this machine's containers. */
    boolean isBridge() {
      return name.matches("(docker|br-|podman|cni|lxcbr|virbr).*");
    }
  }

  /** An address of this machine and its prefix length. */
  record Subnet(InetAddress address, int bits) {
    boolean contains(InetAddress other) {
      byte[] own = address.getAddress();
      byte[] its = other.getAddress();
      if (own.length != its.length) {
        return false;
      }
      for (int bit = 0; bit < bits; bit++) {
        if (((own[bit / 8] ^ its[bit / 8]) & (0x80 >> (bit % 8))) != 0) {
          return false;
        }
      }
      return true;
    }
  }

  static LocalNetwork ofMachine(Map<String, String> variables) throws SocketException {
    List<Interface> interfaces = new ArrayList<>();
    for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
      if (each.isUp() && !each.isLoopback()) {
        List<Subnet> subnets = new ArrayList<>();
        for (InterfaceAddress address : each.getInterfaceAddresses()) {
          subnets.add(new Subnet(address.getAddress(), address.getNetworkPrefixLength()));
        }
        interfaces.add(new Interface(each.getName(), each.supportsMulticast(), subnets));
      }
    }
    boolean isContainer =
        Files.exists(Path.of("/.dockerenv")) || Files.exists(Path.of("/run/.containerenv"));
    boolean isPod = !Variables.text(variables, "KUBERNETES_SERVICE_HOST").isEmpty();
    return new LocalNetwork(List.copyOf(interfaces), isContainer && !isPod);
  }

  boolean isOwn(InetAddress address) {
    return address.isLoopbackAddress()
        || interfaces.stream()
            .flatMap(each -> each.subnets().stream())
            .anyMatch(subnet -> subnet.address().equals(address));
  }

  /** Returns whether a socket that binds {@code bound} on this machine receives connections to {@code host}. */
  boolean isBoundBy(String bound, String host) {
    try {
      InetAddress local = InetAddress.getByName(bound);
      InetAddress target = InetAddress.getByName(host);
      return local.isAnyLocalAddress() ? isOwn(target) : local.equals(target);
    } catch (UnknownHostException e) {
      return false;
    }
  }

  /** Returns whether only containers on this machine can reach an address. */
  boolean isOfContainers(InetAddress address) {
    return (isContainer && address.isSiteLocalAddress() && isOwn(address))
        || interfaces.stream()
            .filter(Interface::isBridge)
            .flatMap(each -> each.subnets().stream())
            .anyMatch(subnet -> subnet.contains(address));
  }
}
