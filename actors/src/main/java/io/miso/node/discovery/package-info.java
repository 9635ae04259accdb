/**
 * Peer discovery by mDNS or Akka Discovery, and failure detection. The inputs are settings and
 * heartbeats. The outputs are addresses to dial and suspected peers.
 */
@NullMarked
package io.miso.node.discovery;

import org.jspecify.annotations.NullMarked;
