package io.miso.sdk.binding.proxy;

import io.miso.sdk.CrdtLog;
import io.miso.sdk.ElementType;
import io.miso.sdk.LogEntry;
import io.miso.sdk.LogScan;
import io.miso.sdk.Names;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The proxy of a log. */
final class BoundLog<E> extends BoundCollection<LogEntry<E>>
    implements CrdtKind.Cappable<E>, Typed<E> {
  private final ElementType<E> type;

  /** The number of entries that an append keeps; 0 for all. */
  private final int maxLength;

  BoundLog(Place place, ElementType<E> type, int maxLength) {
    super(place);
    this.type = type;
    this.maxLength = maxLength;
  }

  @Override
  public ElementType<E> type() {
    return type;
  }

  @Override
  public CrdtLog<E> capped(int cap) {
    if (cap < 0) {
      throw Arguments.invalid("max_length", "must not be negative, but is " + cap);
    }
    return new BoundLog<>(place, type, cap);
  }

  @Override
  public String append(E element) {
    return place.blocking().write(appendAsync(element));
  }

  @Override
  public CompletionStage<String> appendAsync(E element) {
    return place.change(
        new Op.Append(type.encode(element), maxLength),
        result -> result.values().get(0).asString());
  }

  @Override
  public List<LogEntry<E>> latest(int n) {
    return place.blocking().read(latestAsync(n));
  }

  @Override
  public CompletionStage<List<LogEntry<E>>> latestAsync(int n) {
    return slices().reverse().limit(n).all();
  }

  @Override
  public LogScan<E> scan() {
    return new Scanning<>(slices());
  }

  @Override
  LogEntry<E> decode(OpResult.Item item) {
    return new LogEntry<>(item.id(), place.one(item.element(), type));
  }

  private record Scanning<E>(Slices<LogEntry<E>> slices) implements LogScan<E> {

    @Override
    public LogScan<E> after(String id) {
      return new Scanning<>(
          slices.after(new Op.What.Position(null, 0, Names.require("after", id))));
    }

    @Override
    public LogScan<E> reverse() {
      return new Scanning<>(slices.reverse());
    }

    @Override
    public LogScan<E> limit(int n) {
      return new Scanning<>(slices.limit(n));
    }

    @Override
    public Iterator<LogEntry<E>> iterator() {
      return slices.iterator();
    }
  }
}
