/** The ways to find other nodes, by mDNS or Akka Discovery, and to tell when one is silent. In: settings, and heartbeats. Out: addresses to dial, and whom to suspect. */
@NullMarked
package io.miso.node.discovery;

import org.jspecify.annotations.NullMarked;
