package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.Forms;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Asks the node which forms of an element or key it has. The reads bypass batches and the {@link CallOrder}, because the calls there wait for them.
 */
final class Lookup {

  private Lookup() {}

  /** Returns the place with each map key in its stored form. */
  static CompletionStage<Place> resolve(Place place) {
    Place.Key key = place.unresolved();
    if (key == null) {
      return CompletableFuture.completedFuture(place);
    }
    return at(
        key.map(),
        map -> stored(map, key.forms())
            .thenApply(found -> map.field(found.get(0), place.kind()).with(place.renewal())));
  }

  /** Continues with the resolved place. The result derives from a stage of the binding, if there is one. */
  static <T> CompletionStage<T> at(Place place, Function<Place, CompletionStage<T>> next) {
    return place.unresolved() == null ? next.apply(place) : resolve(place).thenCompose(next);
  }

  /**
   * Returns the forms that a resolved set, sorted set or map has, followed by the current form if it lacks that. A call that is still queued may add the current form.
   */
  static CompletionStage<List<Element>> stored(Place place, Forms forms) {
    if (forms.isSingle()) {
      return CompletableFuture.completedFuture(forms.known());
    }
    return place
        .way()
        .order
        .lookups
        .start(() -> search(place, forms))
        .thenApply(found -> union(found, List.of(forms.current())));
  }

  private static CompletionStage<List<Element>> search(Place place, Forms forms) {
    return forms.orders().stream()
        .map(order -> searchInOrder(place, order))
        .reduce((first, second) -> first.thenCombine(second, Lookup::union))
        .orElseThrow();
  }

  private static CompletionStage<List<Element>> searchInOrder(Place place, Forms forms) {
    if (forms.variants().isEmpty()) {
      return present(place, forms.known());
    }
    // A node of release 0.5 ignores the variants, and returns a flag.
    CompletionStage<List<Element>> found = read(
            place, new Op.What.Contains(forms.searched(), forms.variants()))
        .thenCompose(result -> result instanceof OpResult.Flag
            ? present(place, forms.guesses().toList()).thenApply(forms::confirmed)
            : CompletableFuture.completedFuture(forms.confirmed(result.values())));
    List<Element> others = forms.known().subList(1, forms.known().size());
    return others.isEmpty() ? found : found.thenCombine(present(place, others), Lookup::union);
  }

  private static CompletionStage<List<Element>> present(Place place, List<Element> forms) {
    return all(forms.stream().map(form -> has(place, form)).toList())
        .thenApply(isStored -> IntStream.range(0, forms.size())
            .filter(isStored::get)
            .mapToObj(forms::get)
            .toList());
  }

  private static List<Element> union(List<Element> first, List<Element> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }

  private static CompletionStage<Boolean> has(Place place, Element form) {
    if (place.kind().family() != CrdtKind.Family.SORTED_SET) {
      return read(place, new Op.What.Contains(form)).thenApply(OpResult::flag);
    }
    return form instanceof Element.Text || form instanceof Element.Bytes
        ? read(place, new Op.What.Member(form, false))
            .thenApply(result -> !result.page().items().isEmpty())
        : CompletableFuture.completedFuture(false);
  }

  static CompletionStage<OpResult> read(Place place, Op.What what) {
    return place.way().binding.perform(place.root(), new Op.Read(place.path(), what));
  }

  /** Combines stages. The result derives from the first. */
  static <T> CompletionStage<List<T>> all(List<CompletionStage<T>> stages) {
    if (stages.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    CompletionStage<List<T>> all = stages.get(0).thenApply(first -> new ArrayList<>());
    for (CompletionStage<T> stage : stages) {
      all = all.thenCombine(stage, (results, result) -> {
        results.add(result);
        return results;
      });
    }
    return all;
  }
}
