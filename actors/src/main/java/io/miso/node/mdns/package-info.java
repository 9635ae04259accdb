/**
 * Peer discovery by mDNS and DNS-SD (ADR 0006). {@link io.miso.node.mdns.MdnsNode} announces this
 * node and browses for others. {@link io.miso.node.mdns.MdnsServiceDiscovery} exposes their
 * addresses as an Akka Discovery method.
 */
@NullMarked
package io.miso.node.mdns;

import org.jspecify.annotations.NullMarked;
