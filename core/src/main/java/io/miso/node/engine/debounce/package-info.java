/**
 * Replication intervals, and the deltas and version ranges that the engine hands to replication
 * when an interval ends. The timers are in the engine itself.
 */
@NullMarked
package io.miso.node.engine.debounce;

import org.jspecify.annotations.NullMarked;
