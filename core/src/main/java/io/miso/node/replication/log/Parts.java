package io.miso.node.replication.log;

import io.miso.crdt.CausalContext;
import io.miso.crdt.Crdt;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * The parts of a large delta. The removals may be sent only after the peer has accepted all writes. Otherwise the peer would lack data that was rewritten, and
 * permanently so if this node is lost.
 */
public record Parts(Iterator<? extends Crdt<?>> writes, Iterator<? extends Crdt<?>> removals) {

  /**
   * Splits a delta that is not empty into parts of about the given weight.
   *
   * @param known the dots that the peer may have
   */
  public static Parts of(Crdt<?> delta, CausalContext known, long weight) {
    Iterator<? extends Crdt<?>> chunks = delta.chunks(weight);
    Crdt<?> first = chunks.next();
    if (!chunks.hasNext()) {
      return new Parts(List.of(first).iterator(), Collections.emptyIterator());
    }
    List<? extends Crdt<?>> both = delta.writesAndRemovals(known);
    return both.get(0).isEmpty() || both.get(1).isEmpty()
        ? new Parts(delta.chunks(weight), Collections.emptyIterator())
        : new Parts(both.get(0).chunks(weight), both.get(1).chunks(weight));
  }
}
