/**
 * A node's actor system and its life cycle: the actors that run the state machines, and the
 * guardian that restarts them under a new id if the node is removed from the cluster.
 */
@NullMarked
package io.miso.node.actor;

import org.jspecify.annotations.NullMarked;
