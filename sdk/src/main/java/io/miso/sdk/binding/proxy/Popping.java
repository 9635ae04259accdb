package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.PlainValues;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Pops an element of a set, list or sorted set, and puts it back if it cannot be decoded. */
final class Popping {

  private Popping() {}

  static <T> CompletionStage<T> pop(Place place, boolean last, Function<OpResult, T> decode) {
    return place.change(new Op.Pop(last), Function.identity()).thenCompose(result -> {
      try {
        return CompletableFuture.completedFuture(decode.apply(result));
      } catch (RuntimeException undecodable) {
        return putBack(place, last, result, undecodable);
      }
    });
  }

  private static <T> CompletionStage<T> putBack(
      Place place, boolean last, OpResult popped, RuntimeException cause) {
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
      restored = place.direct().apply(undo);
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
