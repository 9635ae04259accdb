/**
 * Compares replicas with a peer, and repairs the differences. In: local and remote digests. Out:
 * digests to send, and replicas for the outbox.
 */
@NullMarked
package io.miso.node.replication.antientropy;

import org.jspecify.annotations.NullMarked;
