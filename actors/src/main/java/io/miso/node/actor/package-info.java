/**
 * A node's actor system and its life cycle: the actors that run the state machines, and the
 * guardian that replaces some of them if the node takes a new id.
 */
@NullMarked
package io.miso.node.actor;

import org.jspecify.annotations.NullMarked;
