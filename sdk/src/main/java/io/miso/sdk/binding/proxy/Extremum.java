package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.ElementOrder;
import io.miso.sdk.binding.EvolvingType;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.TimeField;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Assigns a max or min register that may hold a value in another form. Nodes compare stored forms, so without this a time that release 0.5 stored as a number would be less than every new one.
 */
final class Extremum {

  private Extremum() {}

  static <E> CompletionStage<@Nullable Void> assign(Place place, EvolvingType<E> type, E value) {
    List<Element> forms = type.forms(value).likely();
    List<TimeField> times = type.times(value);
    if (forms.size() == 1 && times.isEmpty()) {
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
                    : choose(type, forms, times, stored.values().get(0), order))))),
        result -> null);
  }

  /** Returns a form that wins against the stored element exactly if its value should. */
  private static <E> Element choose(
      EvolvingType<E> type,
      List<Element> forms,
      List<TimeField> times,
      Element stored,
      Comparator<Element> order) {
    Element current;
    List<TimeField> storedTimes;
    try {
      E value = type.decode(stored);
      storedTimes = type.times(value);
      current = TimeField.sortKey(type.encode(value), storedTimes);
    } catch (MisoException.WrongType | MisoException.InvalidRequest ofAnotherType) {
      return forms.get(0);
    }
    boolean wins = order.compare(TimeField.sortKey(forms.get(0), times), current) > 0;
    return Stream.concat(
            forms.stream(), Stream.of(aligned(forms.get(0), times, stored, storedTimes)))
        .filter(form -> (order.compare(form, stored) > 0) == wins)
        .findFirst()
        .orElse(wins ? forms.get(0) : stored);
  }

  /** Returns the element with each time in the form that the stored element has in its place. */
  private static Element aligned(
      Element element, List<TimeField> times, Element stored, List<TimeField> storedTimes) {
    Element aligned = element;
    for (TimeField time : times) {
      Object part = time.path().in(stored);
      if (part != null) {
        aligned =
            time.path().replace(aligned, storedTimes.contains(time) ? part : time.inFormOf(part));
      }
    }
    return aligned;
  }
}
