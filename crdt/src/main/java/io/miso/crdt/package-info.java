/**
 * Delta-state CRDTs as immutable values.
 *
 * <p>States and deltas have the same type. A mutator takes the writing replica's id and returns a
 * {@link io.miso.crdt.Mutation}: the new state and the delta for other replicas.
 * {@link io.miso.crdt.Crdt#join} is associative, commutative and idempotent, so deltas can be
 * reordered or duplicated and need no causal delivery. Replicas are equal once they have joined the
 * same deltas.
 *
 * <p>A large collection is a tree of {@linkplain io.miso.crdt.page pages}. If a node has saved them, any method
 * of the state may read its store on the calling thread. A method that copies all elements throws a
 * {@link io.miso.crdt.TooLargeException} if they do not fit into the heap.
 *
 * <p>This package uses no clock or network. Its only randomness is a per-process secret
 * that prevents clients from choosing values that collide in a hash index.
 *
 * <p>Sources: P. S. Almeida, A. Shoker, C. Baquero, "Delta State Replicated Data Types", JPDC 111
 * (2018); M. Shapiro, N. Preguiça, C. Baquero, M. Zawirski, "A comprehensive study of Convergent
 * and Commutative Replicated Data Types", INRIA RR-7506 (2011).
 */
@NullMarked
package io.miso.crdt;

import org.jspecify.annotations.NullMarked;
