/** What is compared with a peer, and what is sent where it differs. In: digests. Out: digests, and copies for the outbox. */
@NullMarked
package io.miso.node.replication.antientropy;

import org.jspecify.annotations.NullMarked;
