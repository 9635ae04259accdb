package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.PlainValues;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Pops an element of a set, list or sorted set, and puts it back if it cannot be decoded. */
final class Popping {

  private Popping() {}

  static <T> CompletionStage<T> pop(Place place, boolean last, Function<OpResult, T> decode) {
    Op pop = new Op.Pop(last);
    boolean losesTtl = place.kind().family() != CrdtKind.Family.SET;
    CompletionStage<Long> expiryMs =
        losesTtl ? expiryMs(place) : CompletableFuture.completedFuture(0L);
    // A batch could overtake the read, and may have no room for it.
    CompletionStage<OpResult> popped = losesTtl && place.way().isBatch()
        ? place.planned(at -> expiryMs.thenApply(known -> List.of(pop)), Function.identity())
        : place.change(pop, Function.identity());
    return popped.thenCompose(result -> {
      try {
        return CompletableFuture.completedFuture(decode.apply(result));
      } catch (RuntimeException undecodable) {
        return expiryMs.thenCompose(atMs -> putBack(place, last, result, atMs, undecodable));
      }
    });
  }

  /** Reads the expiry time, which a list or sorted set loses with its last element. 0 if there is none or the read fails, which must not lose the element. */
  private static CompletionStage<Long> expiryMs(Place place) {
    return place.direct().ask(new Op.What.End(), OpResult::count).exceptionally(failure -> 0L);
  }

  private static CompletionStage<?> restore(Place place, Op undo, long expiryMs) {
    if (expiryMs == 0) {
      return place.apply(undo);
    }
    Op withTtl = new Op.Lasting(undo, new Op.Expire(0, expiryMs));
    return place.planned(
        at -> Lookup.read(at, Place.COUNT)
            .thenApply(size -> List.of(size.count() == 0 ? withTtl : undo)),
        Function.identity());
  }

  private static <T> CompletionStage<T> putBack(
      Place place, boolean last, OpResult popped, long expiryMs, RuntimeException cause) {
    Element element;
    Op undo;
    if (popped instanceof OpResult.Items page) {
      element = page.items().get(0).element();
      undo = new Op.SetScore(element, page.items().get(0).score());
    } else {
      element = popped.values().get(0);
      undo = place.kind().family() == CrdtKind.Family.LIST
          ? new Op.Push(element, !last)
          : new Op.AddElement(element);
    }
    CompletionStage<?> restored;
    try {
      restored = restore(place.direct(), undo, expiryMs);
    } catch (MisoException | IllegalStateException refused) {
      restored = CompletableFuture.failedFuture(refused);
    }
    return restored.handle((done, failure) -> {
      String outcome = failure == null
          ? "the element was put back; pop it as ElementType.ELEMENT to remove it"
          : "the element " + PlainValues.of(element) + " was removed, and putting it back failed: "
              + failure.getMessage();
      throw new MisoException.WrongType(
          cause.getMessage() + "; " + outcome, cause, failure == null ? null : element);
    });
  }
}
