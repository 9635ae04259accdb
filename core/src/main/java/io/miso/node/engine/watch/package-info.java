/**
 * Tracks the watches of CRDTs. In: changes of visible states. Out: one mark per watch and changed
 * CRDT, which the reader takes when it is ready.
 */
@NullMarked
package io.miso.node.engine.watch;

import org.jspecify.annotations.NullMarked;
