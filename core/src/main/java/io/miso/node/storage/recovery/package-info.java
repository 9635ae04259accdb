/** Replays the journal at a start, and repairs a damaged store. */
@NullMarked
package io.miso.node.storage.recovery;

import org.jspecify.annotations.NullMarked;
