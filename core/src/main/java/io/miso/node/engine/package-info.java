/**
 * Applies operations to the objects and CRDTs of a node, on event loops, and manages their life
 * cycle (docs/adr/0033-the-engine.md). Start at {@link io.miso.node.engine.Engine}. In: operations,
 * states from peers, timers. Out: results, deltas, requests to peers.
 */
@NullMarked
package io.miso.node.engine;

import org.jspecify.annotations.NullMarked;
