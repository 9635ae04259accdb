/** Applies operations to the objects and CRDTs of a node, and manages their life cycle. In: operations, states from peers, timers. Out: results, deltas, requests to peers. */
@NullMarked
package io.miso.node.engine;

import org.jspecify.annotations.NullMarked;
