/**
 * The replication queue for one peer: joins deltas, packs batches and tracks acknowledgements. In:
 * deltas, acknowledgements. Out: the next batch.
 */
@NullMarked
package io.miso.node.replication.outbox;

import org.jspecify.annotations.NullMarked;
