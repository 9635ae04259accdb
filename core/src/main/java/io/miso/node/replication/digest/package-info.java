/**
 * Key hashes and state digests for anti-entropy, updated incrementally. In: keys of changed
 * replicas. Out: a snapshot of a function's digests.
 */
@NullMarked
package io.miso.node.replication.digest;

import org.jspecify.annotations.NullMarked;
