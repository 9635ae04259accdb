/**
 * Pub/sub between nodes and sites. In: local messages and subscriber counts, and peers' frames. Out: frames within a window of their own, and peers' messages.
 */
@NullMarked
package io.miso.node.replication.broadcast;

import org.jspecify.annotations.NullMarked;
