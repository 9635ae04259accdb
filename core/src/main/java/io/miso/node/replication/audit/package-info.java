/** Compares the replicas of two nodes by their digests, to find damage and bugs. In: a peer's digests, time. Out: digests, and the keys to repair. */
@NullMarked
package io.miso.node.replication.audit;

import org.jspecify.annotations.NullMarked;
