package io.miso.redis.resp;

import java.util.AbstractList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Shows each element of an immutable list as two replies, such as a field and its value. An iteration reads each element once. Not thread-safe. */
public final class AlternatingReplies<T> extends AbstractList<Reply> {
  private final List<T> elements;
  private final Function<T, Reply> first;
  private final Function<T, Reply> second;
  private @Nullable T latest;
  private int latestIndex;

  public AlternatingReplies(List<T> elements, Function<T, Reply> first, Function<T, Reply> second) {
    this.elements = elements;
    this.first = first;
    this.second = second;
  }

  @Override
  public Reply get(int index) {
    if (latest == null || latestIndex != index / 2) {
      latest = elements.get(index / 2);
      latestIndex = index / 2;
    }
    return (index % 2 == 0 ? first : second).apply(latest);
  }

  @Override
  public int size() {
    return Math.multiplyExact(2, elements.size());
  }
}
