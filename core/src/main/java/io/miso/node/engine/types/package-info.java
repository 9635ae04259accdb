/** What an update may do to a CRDT of each type, and how large that may grow. In: a state and an update. Out: the next state, or why not. */
@NullMarked
package io.miso.node.engine.types;

import org.jspecify.annotations.NullMarked;
