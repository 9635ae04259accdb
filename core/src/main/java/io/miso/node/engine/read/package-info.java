/**
 * Answers reads and watches for all protocols. In: immutable states. Out: results and differences, which a protocol only encodes. A result can be a
 * view that is larger than the heap, so its reader must take it in parts, or stop at a limit.
 */
@NullMarked
package io.miso.node.engine.read;

import org.jspecify.annotations.NullMarked;
