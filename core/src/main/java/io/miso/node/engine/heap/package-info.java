/** How full the heap is, so that a node refuses what would make it grow before it ends for want of memory. In: what the collector tells. Out: whether there is room. */
@NullMarked
package io.miso.node.engine.heap;

import org.jspecify.annotations.NullMarked;
