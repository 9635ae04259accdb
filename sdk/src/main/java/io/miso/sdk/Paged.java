package io.miso.sdk;

import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * A sequence whose iterator fetches one page at a time from the local node. The iterator blocks
 * while it fetches a page, and throws the same exceptions as a blocking call. The sequence is not a
 * snapshot: an item that is added or removed during the iteration may or may not be returned. An
 * instance is immutable and can be iterated repeatedly.
 *
 * @param <E> the type of the items
 */
public interface Paged<E> extends Iterable<E> {

  /** Returns the items as a stream that fetches pages on demand. */
  default Stream<E> stream() {
    return StreamSupport.stream(spliterator(), false);
  }
}
