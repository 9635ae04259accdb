/** The read-only view of a node's contents that {@code MisoNode.inventory()} returns. */
@NullMarked
package io.miso.node.state;

import org.jspecify.annotations.NullMarked;
