/** What a stream to another site needs beyond one to a peer: admission, membership records and pacing. */
@NullMarked
package io.miso.node.replication.uplink;

import org.jspecify.annotations.NullMarked;
