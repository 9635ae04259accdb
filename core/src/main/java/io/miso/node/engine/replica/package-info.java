/** One copy of one CRDT: what an operation, a batch or a state of a peer does to it. In: what it is told. Out: the next state, and what changed. */
@NullMarked
package io.miso.node.engine.replica;

import org.jspecify.annotations.NullMarked;
