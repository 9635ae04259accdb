package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.ElementOrder;
import io.miso.sdk.binding.EvolvingType;
import io.miso.sdk.binding.Op;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Assigns a max or min register that may hold a value in another form. Nodes compare stored forms, so without this a time that release 0.5 stored as a number would be less than every new one.
 */
final class Extremum {

  private Extremum() {}

  static <E> CompletionStage<@Nullable Void> assign(Place place, EvolvingType<E> type, E value) {
    List<Element> forms = new ArrayList<>(type.forms(value));
    if (type.isTime()) {
      forms.add(type.asNumber(value));
    }
    if (forms.size() == 1) {
      return place.apply(new Op.Assign(forms.get(0)));
    }
    Comparator<Element> order = place.kind() == CrdtKind.MAX_REGISTER
        ? ElementOrder.INSTANCE
        : ElementOrder.INSTANCE.reversed();
    return place.planned(
        at -> Lookup.read(at, Place.WHOLE)
            .thenApply(stored -> List.of(at.inMaps(new Op.Assign(
                stored.values().isEmpty()
                    ? forms.get(0)
                    : choose(type, forms, stored.values().get(0), order))))),
        result -> null);
  }

  /** Returns a form that wins against the stored element exactly if its value should. */
  private static <E> Element choose(
      EvolvingType<E> type, List<Element> forms, Element stored, Comparator<Element> order) {
    Element current;
    try {
      current = type.encode(type.decode(stored));
    } catch (MisoException.WrongType | MisoException.InvalidRequest ofAnotherType) {
      return forms.get(0);
    }
    boolean wins = order.compare(forms.get(0), current) > 0;
    return forms.stream()
        .filter(form -> (order.compare(form, stored) > 0) == wins)
        .findFirst()
        .orElse(wins ? forms.get(0) : stored);
  }
}
