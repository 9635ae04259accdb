package io.miso.crdt;

import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Function;

/** Iterates over the elements of some parts. Unlike the iterator of a flattened stream, it buffers nothing. */
final class Concatenation<P, E> implements Iterator<E> {
  private final Iterator<P> parts;
  private final Function<P, Iterator<E>> elements;
  private Iterator<E> current = Collections.emptyIterator();

  Concatenation(Iterator<P> parts, Function<P, Iterator<E>> elements) {
    this.parts = parts;
    this.elements = elements;
  }

  @Override
  public boolean hasNext() {
    while (!current.hasNext() && parts.hasNext()) {
      current = elements.apply(parts.next());
    }
    return current.hasNext();
  }

  @Override
  public E next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return current.next();
  }
}
