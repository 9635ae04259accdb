/** What waits for a peer, in which batches it goes, and what was acknowledged. In: changes and acknowledgements. Out: the next batch. */
@NullMarked
package io.miso.node.replication.outbox;

import org.jspecify.annotations.NullMarked;
