/** The actors, clock and workers of an event loop. It knows nothing of objects. */
@NullMarked
package io.miso.node.engine.loop;

import org.jspecify.annotations.NullMarked;
