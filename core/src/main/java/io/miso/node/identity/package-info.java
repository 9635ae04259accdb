/**
 * A node's id, replica ids, clocks and pace. Its inputs are the stored identity and the system clock. Its
 * outputs are ids and timestamps.
 */
@NullMarked
package io.miso.node.identity;

import org.jspecify.annotations.NullMarked;
