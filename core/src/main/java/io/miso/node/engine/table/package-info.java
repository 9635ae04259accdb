/**
 * The index of a node's replicas, in memory and evicted, which any thread may read. Also has the
 * engine's interfaces to storage and replication. In: published states. Out: replicas by key, pages
 * of names, digests, unsaved changes.
 */
@NullMarked
package io.miso.node.engine.table;

import org.jspecify.annotations.NullMarked;
