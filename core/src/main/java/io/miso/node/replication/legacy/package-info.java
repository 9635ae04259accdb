/** Adapts the conversation with a peer of release 0.3.0, which has no positions and other encodings. {@link io.miso.node.replication.legacy.LegacyPeer} is the only entrance. */
@NullMarked
package io.miso.node.replication.legacy;

import org.jspecify.annotations.NullMarked;
