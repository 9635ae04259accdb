package io.miso.node.mdns;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The links on which mDNS runs: the interfaces through which the gRPC server is reachable.
 *
 * @param links one for each interface and address family
 * @param remark a note for the operator on why some or all interfaces are not used
 */
record LinkChoice(List<Link> links, Optional<String> remark) {
  /** A host of many containers has hundreds of interfaces, and each link costs four threads. */
  static final int MAX_LINKS = 16;

  /** An interface and the address announced on it. Links sort in dialling order. */
  record Link(String interfaceName, InetAddress address) implements Comparable<Link> {
    private static final Comparator<Link> ORDER = Comparator.<Link, Boolean>comparing(
            link -> link.address.isLinkLocalAddress())
        .thenComparing(link -> link.address instanceof Inet6Address)
        .thenComparing(Link::toString);

    @Override
    public int compareTo(Link other) {
      return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
      return interfaceName + " (" + IpLiteral.format(address) + ")";
    }
  }

  LinkChoice {
    links = List.copyOf(links);
  }

  static LinkChoice of(InetAddress bind, List<HostInterface> interfaces) {
    if (bind.isAnyLocalAddress()) {
      return everywhere(interfaces);
    }
    return bind.isLoopbackAddress() ? onLoopback(bind, interfaces) : onOne(bind, interfaces);
  }

  /**
   * A server bound to either wildcard accepts IPv4 and IPv6, because Java's sockets are dual-stack.
   */
  private static LinkChoice everywhere(List<HostInterface> interfaces) {
    List<Link> links = new ArrayList<>();
    for (HostInterface each : interfaces) {
      if (each.up() && each.multicast() && !each.loopback() && !each.pointToPoint()) {
        best(each, Inet4Address.class).ifPresent(links::add);
        best(each, Inet6Address.class).ifPresent(links::add);
      }
    }
    if (links.isEmpty()) {
      return refused("disabled until a multicast-capable network interface is up");
    }
    links.sort(null);
    return links.size() <= MAX_LINKS
        ? new LinkChoice(links, Optional.empty())
        : new LinkChoice(
            links.subList(0, MAX_LINKS),
            Optional.of("found " + links.size() + " interface addresses; using only the first "
                + MAX_LINKS));
  }

  /**
   * All of 127.0.0.0/8 is local, but the interface has one address, and sockets select interfaces
   * by address.
   */
  private static LinkChoice onLoopback(InetAddress bind, List<HostInterface> interfaces) {
    return interfaces.stream()
        .filter(each -> each.up() && each.loopback())
        .flatMap(each -> exactOrBest(each, bind))
        .findFirst()
        .map(link -> new LinkChoice(List.of(link), Optional.empty()))
        .orElseGet(
            () -> refused("disabled: no loopback interface is up for " + IpLiteral.format(bind)));
  }

  private static Stream<Link> exactOrBest(HostInterface loopback, InetAddress bind) {
    return loopback.addresses().contains(bind)
        ? Stream.of(new Link(loopback.name(), bind))
        : best(loopback, bind.getClass()).stream();
  }

  private static LinkChoice onOne(InetAddress bind, List<HostInterface> interfaces) {
    Optional<HostInterface> holder =
        interfaces.stream().filter(each -> each.addresses().contains(bind)).findFirst();
    if (holder.isEmpty()) {
      return refused("disabled: no interface has the address " + IpLiteral.format(bind));
    }
    HostInterface one = holder.get();
    if (!one.up() || !one.multicast()) {
      return refused("disabled: interface " + one.name()
          + (one.up() ? " does not support multicast" : " is down"));
    }
    return new LinkChoice(List.of(new Link(one.name(), bind)), Optional.empty());
  }

  private static LinkChoice refused(String reason) {
    return new LinkChoice(List.of(), Optional.of(reason));
  }

  private static Optional<Link> best(HostInterface on, Class<? extends InetAddress> family) {
    return on.addresses().stream()
        .filter(family::isInstance)
        .min(Comparator.comparing(InetAddress::isLinkLocalAddress))
        .map(address -> new Link(on.name(), address));
  }
}
