/** Streams between nodes over Akka gRPC. In: addresses to dial, and frames. Out: frames of peers, and the end of a stream. */
@NullMarked
package io.miso.node.transport;

import org.jspecify.annotations.NullMarked;
