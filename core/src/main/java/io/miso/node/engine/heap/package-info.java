/**
 * Measures heap usage, so that a node evicts replicas and refuses writes before it runs out of
 * memory. In: garbage collector statistics. Out: whether the heap is tight or full.
 */
@NullMarked
package io.miso.node.engine.heap;

import org.jspecify.annotations.NullMarked;
