/**
 * What becomes of the states of a node that the others forgot: joined where others have them, exported where nobody does
 * (docs/adr/0015-forgotten-nodes.md).
 * In: what it held, and what peers have. Out: states to join, and a file.
 */
@NullMarked
package io.miso.node.membership.rejoin;

import org.jspecify.annotations.NullMarked;
