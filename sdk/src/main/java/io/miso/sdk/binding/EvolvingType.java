package io.miso.sdk.binding;

import io.miso.sdk.ElementType;
import java.util.List;

/**
 * An element type whose values may be stored in several forms, because another version of the class, another SDK or an earlier release wrote them. See ADR 0054.
 */
public interface EvolvingType<E> extends ElementType<E> {

  /** Returns the forms in which a value may be stored. The current one is the result of {@link #encode}. */
  Forms forms(E value);

  /** Returns the points in time within a value, in the order in which nodes compare its parts. */
  List<TimeField> times(E value);

  /** Returns the forms of a value of any element type. */
  static <E> Forms formsOf(ElementType<E> type, E value) {
    return type instanceof EvolvingType<E> evolving
        ? evolving.forms(value)
        : Forms.of(type.encode(value));
  }
}
