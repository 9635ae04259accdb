/**
 * Streams between nodes over Akka gRPC. The inputs are addresses to dial and frames to send. The
 * outputs are the peers' frames and the ends of streams.
 */
@NullMarked
package io.miso.node.transport;

import org.jspecify.annotations.NullMarked;
