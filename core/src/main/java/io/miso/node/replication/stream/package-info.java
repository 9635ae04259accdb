/**
 * The bidirectional stream between two nodes, and the identity of the peer. In: frames. Out:
 * frames, and the end of the stream.
 */
@NullMarked
package io.miso.node.replication.stream;

import org.jspecify.annotations.NullMarked;
