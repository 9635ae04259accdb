package io.miso.sdk.binding.proxy;

import io.miso.sdk.Paged;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.proxy.Place.Way;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a page whenever the previous one is used up.
 *
 * @param <R> the request for a page
 * @param <I> an item of a page
 * @param <E> a decoded item
 */
final class PageIterator<R, I, E> implements Iterator<E> {

  /** @param next the request for the following page; null after the last one */
  record Fetched<R, I>(List<I> items, @Nullable R next) {}

  private final Way way;
  private final Function<R, CompletionStage<Fetched<R, I>>> fetch;
  private final Function<I, E> decode;
  private Iterator<I> page = Collections.emptyIterator();
  private @Nullable R next;

  PageIterator(
      Way way, R first, Function<R, CompletionStage<Fetched<R, I>>> fetch, Function<I, E> decode) {
    this.way = way;
    this.next = first;
    this.fetch = fetch;
    this.decode = decode;
  }

  /** Returns the items of a listing, whose pages are requested by cursor. */
  static <T> Paged<T> listing(
      Way way, Function<String, CompletionStage<Binding.Listing<T>>> fetch) {
    Function<Binding.Listing<T>, Fetched<String, T>> fetched =
        page -> new Fetched<>(page.items(), page.next().isEmpty() ? null : page.next());
    return () -> new PageIterator<String, T, T>(
        way,
        "",
        cursor -> way.order.next(() -> fetch.apply(cursor)).thenApply(fetched),
        Function.identity());
  }

  @Override
  public boolean hasNext() {
    while (!page.hasNext() && next != null) {
      Fetched<R, I> fetched = way.blocking().read(fetch.apply(next));
      page = fetched.items().iterator();
      next = fetched.next();
    }
    return page.hasNext();
  }

  @Override
  public E next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return decode.apply(page.next());
  }
}
