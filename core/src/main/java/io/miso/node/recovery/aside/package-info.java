/** Stores the values that a node has set aside because a peer may have deleted them, and restores or discards them at an operator's request. */
@NullMarked
package io.miso.node.recovery.aside;

import org.jspecify.annotations.NullMarked;
