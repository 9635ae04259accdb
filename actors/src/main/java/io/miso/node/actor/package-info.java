/**
 * A node's actor system and its life cycle: the actors that run the state machines, and the
 * guardian that replaces some of them if the node takes a new id.
 *
 * <pre>
 * NodeGuardian
 *   objects (one shard per event loop)
 *     StatefulObjectActor
 *       CrdtActor
 *   FunctionDiscoveryActor
 *   peers, nodes, recovery, storage and workers (each a plain CoreActor)
 * </pre>
 */
@NullMarked
package io.miso.node.actor;

import org.jspecify.annotations.NullMarked;
