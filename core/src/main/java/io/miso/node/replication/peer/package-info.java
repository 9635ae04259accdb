/** One state machine per peer, and the requests that involve several peers. In: local deltas, frames, time. Out: frames, and states for the engine to join. */
@NullMarked
package io.miso.node.replication.peer;

import org.jspecify.annotations.NullMarked;
