/** Expires the replicas that are only on disk, and collects their tombstones. */
@NullMarked
package io.miso.node.engine.expiry;

import org.jspecify.annotations.NullMarked;
