package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.Condition;
import io.miso.sdk.binding.CrdtKind.Family;
import io.miso.sdk.binding.EvolvingType;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.PlainValues;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The condition that a CRDT has certain typed elements. The node compares stored forms, so the SDK first reads the CRDT, and sends the stored elements if they decode to the expected values.
 */
final class Equality {

  /** The node refuses to compare a set long before it has this size. */
  private static final int MAX_SET_SIZE = 10_000;

  private Equality() {}

  /** @param values exactly one for a register or a document */
  static <E> void require(
      Gathering batch, Place queued, ElementType<E> type, Collection<E> values) {
    List<Element> expected = values.stream().map(type::encode).toList();
    if (!(type instanceof EvolvingType<E> evolving)
        || values.stream().noneMatch(value -> mayHaveOtherForms(evolving, value))) {
      Conditions.require(queued, at -> condition(at, expected));
      return;
    }
    // The condition sees the batch's earlier writes, and the read does not.
    CompletionStage<Boolean> isWritten = batch.writes(queued.root());
    batch.requireAfterLookup(
        queued.root(),
        () -> Lookup.at(
            queued,
            at -> read(at).thenCombine(isWritten, (stored, isOutdated) -> {
              boolean isMatch = !isOutdated && decodesTo(at, evolving, stored, expected);
              return new Op.Require(condition(at, isMatch ? stored : expected));
            })));
  }

  /** Any record may be stored with members that its class lacks. */
  private static <E> boolean mayHaveOtherForms(EvolvingType<E> type, E value) {
    Element encoding = type.encode(value);
    return encoding instanceof Element.Json
        || encoding instanceof Element.Array
        || !type.forms(value).isSingle();
  }

  private static CompletionStage<List<Element>> read(Place at) {
    return switch (at.kind().family()) {
      case LIST ->
        Lookup.read(at, Place.WHOLE)
            .thenApply(result ->
                result.page().items().stream().map(OpResult.Item::element).toList());
      case SET ->
        Lookup.read(at, Place.COUNT)
            .thenCompose(size -> size.count() > MAX_SET_SIZE
                ? CompletableFuture.completedFuture(List.of())
                : Lookup.read(at, Place.WHOLE).thenApply(OpResult::values));
      default -> Lookup.read(at, Place.WHOLE).thenApply(OpResult::values);
    };
  }

  private static <E> boolean decodesTo(
      Place at, EvolvingType<E> type, List<Element> stored, List<Element> expected) {
    try {
      List<Element> one = stored.stream().map(each -> normalized(type, each)).toList();
      List<Element> other =
          expected.stream().map(each -> normalized(type, each)).toList();
      return at.kind().family() == Family.LIST
          ? one.equals(other)
          : Set.copyOf(one).equals(Set.copyOf(other));
    } catch (MisoException.WrongType | MisoException.InvalidRequest ofAnotherType) {
      return false;
    }
  }

  /** Also for an expected element, because a set with an order of its own may be read as one without. */
  private static <E> Element normalized(ElementType<E> type, Element element) {
    return type.encode(type.decode(element));
  }

  private static Condition condition(Place at, List<Element> elements) {
    Family family = at.kind().family();
    return new Condition.Equal(
        at.path(),
        family == Family.REGISTER || family == Family.DOCUMENT
            ? elements.get(0)
            : Element.ofArray(elements.stream().map(PlainValues::of).toList()));
  }
}
