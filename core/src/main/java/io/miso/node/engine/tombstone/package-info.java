/**
 * Decides when a tombstone or an unwanted replica may be dropped, and remembers the dropped ones.
 * In: a function's holders, their acknowledgements, time. Out: whether to drop a replica.
 */
@NullMarked
package io.miso.node.engine.tombstone;

import org.jspecify.annotations.NullMarked;
