package io.miso.sdk.binding.proxy;

import io.miso.sdk.CrdtLog;
import io.miso.sdk.ElementType;
import io.miso.sdk.LogEntry;
import io.miso.sdk.LogScan;
import io.miso.sdk.Names;
import io.miso.sdk.Page;
import io.miso.sdk.Watch;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The proxy of a log.
 *
 * @param maxLength the number of entries that an append keeps; 0 for all
 */
record BoundLog<E>(Place place, ElementType<E> type, int maxLength)
    implements Placed<Page<LogEntry<E>>>, CrdtKind.Cappable<E> {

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
  public int size() {
    return place.blocking().read(sizeAsync());
  }

  @Override
  public CompletionStage<Integer> sizeAsync() {
    return place.size();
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
  public Watch watch(Watcher<? super Page<LogEntry<E>>> watcher) {
    return place.watch(watcher, this::valueOf);
  }

  @Override
  public Page<LogEntry<E>> valueOf(OpResult whole) {
    return Place.page(whole, this::entry);
  }

  private Slices<LogEntry<E>> slices() {
    return new Slices<>(place, this::entry);
  }

  private LogEntry<E> entry(OpResult.Item item) {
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
