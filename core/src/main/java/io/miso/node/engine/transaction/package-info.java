/** Reads and changes several CRDTs in one step, for the Redis port and for SDK batches. */
@NullMarked
package io.miso.node.engine.transaction;

import org.jspecify.annotations.NullMarked;
