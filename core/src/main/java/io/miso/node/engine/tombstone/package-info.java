/** When a copy may be dropped, and what is remembered of those that were. In: who holds a function, what they acknowledged, time. Out: whether a copy goes. */
@NullMarked
package io.miso.node.engine.tombstone;

import org.jspecify.annotations.NullMarked;
