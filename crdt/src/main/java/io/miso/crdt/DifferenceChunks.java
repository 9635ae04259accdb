package io.miso.crdt;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * The {@link Crdt#difference} of a state as chunks, each of which is read on demand. It is internal, and serves transfers.
 *
 * @param removals see {@link Crdt#writesAndRemovals}
 */
public record DifferenceChunks(
    Iterator<? extends Crdt<?>> writes, Iterator<? extends Crdt<?>> removals) {
  /** Returns no chunks if the peer lacks nothing. Of a {@link Document}, it gets the whole state if it lacks any write or removal. The summary must have the state's type. */
  public static DifferenceChunks of(Crdt<?> state, Summary peer, long weight) {
    return state.digest() == peer.digest()
        ? new DifferenceChunks(Collections.emptyIterator(), Collections.emptyIterator())
        : split((CausalCrdt<?, ?>) state, peer, weight);
  }

  private static <S extends CausalCrdt<S, T>, T extends Store<T>> DifferenceChunks split(
      CausalCrdt<S, T> state, Summary peer, long weight) {
    if (state.travelsWhole()) {
      // The peer may forward it to a node that lacks the replacement of a removed write.
      S difference = state.difference(peer);
      S whole = difference.context().isEmpty() ? difference : state.self();
      return new DifferenceChunks(whole.chunks(weight), Collections.emptyIterator());
    }
    Iterator<S> writes = new Chunks<>(
        state,
        state.context().minus(peer.context()).ranges().iterator(),
        state.store().countersBeyond(peer),
        weight);
    Iterator<DotRange> removed = state.removedSince(peer);
    if (!removed.hasNext()) {
      return new DifferenceChunks(writes, Collections.emptyIterator());
    }
    S contentless = state.create(
        state.emptyStore(),
        state.context(),
        state.deadlines().withObserved(null),
        state.writeTimes());
    Iterator<S> removals = new Chunks<>(contentless, removed, state.emptyStore(), weight);
    if (!writes.hasNext()) {
      return new DifferenceChunks(removals, Collections.emptyIterator());
    }
    S write = writes.next();
    S removal = removals.next();
    // A small difference needs no second round trip.
    return !writes.hasNext() && !removals.hasNext() && write.weight() + removal.weight() <= weight
        ? new DifferenceChunks(List.of(write.join(removal)).iterator(), Collections.emptyIterator())
        : new DifferenceChunks(prepend(write, writes), prepend(removal, removals));
  }

  private static <S> Iterator<S> prepend(S first, Iterator<S> rest) {
    return new Concatenation<>(List.of(List.of(first).iterator(), rest).iterator(), part -> part);
  }
}
