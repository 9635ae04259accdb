/**
 * The replication queue for one peer: packs batches and tracks acknowledgements. In: log entries,
 * keys whose states are due, acknowledgements. Out: the next batch.
 */
@NullMarked
package io.miso.node.replication.outbox;

import org.jspecify.annotations.NullMarked;
