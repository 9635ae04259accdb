/**
 * Recovers the states of a node that was removed from the cluster
 * (docs/adr/0015-forgotten-nodes.md). A state is joined if a peer has the CRDT, and otherwise
 * exported to a file.
 */
@NullMarked
package io.miso.node.membership.rejoin;

import org.jspecify.annotations.NullMarked;
