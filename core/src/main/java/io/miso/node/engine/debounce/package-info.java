/** How long changes wait before they are sent, and what leaves together. In: deltas. Out: one delta for each interval. */
@NullMarked
package io.miso.node.engine.debounce;

import org.jspecify.annotations.NullMarked;
