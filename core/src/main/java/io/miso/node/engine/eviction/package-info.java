/** Drops tombstones, and moves idle replicas from the heap to disk. */
@NullMarked
package io.miso.node.engine.eviction;

import org.jspecify.annotations.NullMarked;
