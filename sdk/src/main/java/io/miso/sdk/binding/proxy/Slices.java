package io.miso.sdk.binding.proxy;

import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.Op.What.Position;
import io.miso.sdk.binding.Op.What.Slice;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.OpResult.Item;
import io.miso.sdk.binding.proxy.PageIterator.Fetched;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A selection from a sorted set, list or log, which is read page by page.
 *
 * @param <T> a decoded item
 */
record Slices<T>(Place place, Function<Item, T> decode, Slice slice) {

  /** Selects all items. */
  Slices(Place place, Function<Item, T> decode) {
    this(place, decode, new Slice(false, 0, 0, null, null, null));
  }

  Slices<T> reverse() {
    return with(true, slice.limit(), slice.after());
  }

  Slices<T> limit(int n) {
    return with(slice.reverse(), Arguments.limit(n), slice.after());
  }

  Slices<T> after(Position position) {
    return with(slice.reverse(), slice.limit(), position);
  }

  Slices<T> scores(@Nullable Double min, @Nullable Double max) {
    return new Slices<>(
        place, decode, new Slice(slice.reverse(), 0, slice.limit(), min, max, slice.after()));
  }

  private Slices<T> with(boolean reverse, int limit, @Nullable Position after) {
    return new Slices<>(
        place, decode, new Slice(reverse, 0, limit, slice.minScore(), slice.maxScore(), after));
  }

  Iterator<T> iterator() {
    return new PageIterator<>(place.way(), slice, this::fetch, decode);
  }

  /** Reads all selected items. */
  CompletionStage<List<T>> all() {
    return collect(slice, new ArrayList<>());
  }

  private CompletionStage<List<T>> collect(Slice asked, List<T> items) {
    return fetch(asked).thenCompose(page -> {
      page.items().forEach(item -> items.add(decode.apply(item)));
      if (page.next() == null) {
        return CompletableFuture.completedFuture(List.copyOf(items));
      }
      if (place.way().isBatch()) {
        throw new MisoException.LimitExceeded(
            place
                + ": a read in a batch is limited to one page of 64 KiB; read fewer elements, or read outside the batch",
            null);
      }
      return collect(page.next(), items);
    });
  }

  private CompletionStage<Fetched<Slice, Item>> fetch(Slice asked) {
    return place.ask(
        asked, answer -> new Fetched<>(answer.page().items(), next(asked, answer.page())));
  }

  private @Nullable Slice next(Slice asked, OpResult.Items page) {
    int count = page.items().size();
    if (!page.more() || (asked.limit() > 0 && count >= asked.limit())) {
      return null;
    }
    int limit = asked.limit() == 0 ? 0 : asked.limit() - count;
    if (place.kind() == CrdtKind.LIST) {
      return new Slice(asked.reverse(), asked.offset() + count, limit, null, null, null);
    }
    Item last = page.items().get(count - 1);
    Position after = new Position(
        place.kind() == CrdtKind.SORTED_SET ? last.element() : null, last.score(), last.id());
    return new Slice(asked.reverse(), 0, limit, asked.minScore(), asked.maxScore(), after);
  }
}
