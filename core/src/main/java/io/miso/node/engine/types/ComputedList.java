package io.miso.node.engine.types;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.Function;
import java.util.function.IntFunction;

/** An unmodifiable list that computes each element on access, so that a result need not fit into the heap. Its source must be immutable. */
public final class ComputedList<T> extends AbstractList<T> implements RandomAccess {
  private final int size;
  private final IntFunction<T> element;

  public ComputedList(int size, IntFunction<T> element) {
    this.size = size;
    this.element = element;
  }

  /** Returns a view that converts the elements of a list. */
  public static <S, T> List<T> of(List<S> source, Function<S, T> convert) {
    return new ComputedList<>(source.size(), index -> convert.apply(source.get(index)));
  }

  @Override
  public T get(int index) {
    return element.apply(Objects.checkIndex(index, size));
  }

  @Override
  public int size() {
    return size;
  }
}
