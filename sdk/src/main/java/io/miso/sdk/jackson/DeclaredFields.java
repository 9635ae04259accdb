package io.miso.sdk.jackson;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.miso.sdk.binding.PointerTokens;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the field that a path names in the classes of a document, for either version of Jackson.
 *
 * @param <T> Jackson's description of a type
 * @param <F> its description of a field
 * @param <X> its exception
 */
abstract class DeclaredFields<T, F, X extends Exception> {

  /** The annotations that decide how a field is written. */
  record Form(
      @Nullable JsonFormat format,
      @Nullable Object serializer,
      @Nullable Object converter,
      @Nullable Object contentSerializer) {

    boolean hasOwnSerializer() {
      return serializer != null || converter != null;
    }

    /** Returns true if the usual serializers must know the field. */
    boolean needsField() {
      return format != null || contentSerializer != null;
    }
  }

  /**
   * The last field on a path.
   *
   * @param depth the number of indexes and keys that follow it
   */
  record Match<F>(F field, Form form, int depth) {
    /** The path of an append, or of a filter on items, ends at the field too. */
    boolean isItem(Object part) {
      boolean isContainer = part instanceof Collection<?>
          || part instanceof Map<?, ?>
          || (part.getClass().isArray() && !(part instanceof byte[]));
      return depth == 1 || (depth == 0 && !isContainer);
    }
  }

  /** A type that a part of a path may lead to, and the last field on the way. */
  private record Candidate<T, F>(T type, @Nullable F field, int depth) {}

  abstract boolean isAbstract(T type);

  /** Returns the type of a collection's items or a map's values, or null for any other type. */
  abstract @Nullable T contentOf(T type);

  abstract List<F> fieldsOf(T type) throws X;

  /** Returns the subtypes that are declared for a type or for the field that holds it. */
  abstract List<T> subtypesOf(T type, @Nullable F holder);

  /** Returns a field's type, without an {@code Optional} around it. */
  abstract T typeOf(F field);

  abstract Form formOf(F field);

  /** Returns true if a field is stored as the member with this name. */
  abstract boolean isNamed(F field, String name);

  /** Returns the name that a member has within an unwrapped field, or null if the field cannot have it. */
  abstract @Nullable String unwrappedName(F field, String name);

  /** Returns the last field on a JSON pointer, or null if the classes do not declare it, or subtypes declare it with different forms. */
  final @Nullable Match<F> at(T document, String pointer) throws X {
    if (!pointer.startsWith("/")) {
      return null;
    }
    Set<Candidate<T, F>> candidates = Set.of(new Candidate<>(document, null, 0));
    for (String token : pointer.substring(1).split("/", -1)) {
      Set<Candidate<T, F>> next = new LinkedHashSet<>();
      for (Candidate<T, F> each : candidates) {
        T content = contentOf(each.type());
        if (content != null) {
          next.add(new Candidate<>(content, each.field(), each.depth() + 1));
        } else if (each.field() == null || !isOpaque(formOf(each.field()))) {
          named(each, PointerTokens.unescape(token), new HashSet<>())
              .forEach(field -> next.add(new Candidate<>(typeOf(field), field, 0)));
        }
      }
      candidates = next;
    }
    List<Match<F>> matches = candidates.stream()
        .flatMap(each -> Stream.ofNullable(each.field())
            .map(field -> new Match<>(field, formOf(field), each.depth())))
        .toList();
    return matches.stream().map(Match::form).distinct().count() == 1 ? matches.get(0) : null;
  }

  /** Returns the classes among some candidates that extend a base class, and those that a sealed one permits. */
  static Stream<Class<?>> subclasses(Class<?> base, Stream<Class<?>> candidates) {
    Stream<Class<?>> permitted =
        base.isSealed() ? Arrays.stream(base.getPermittedSubclasses()) : Stream.empty();
    return Stream.concat(candidates, permitted)
        .filter(each -> each != base && base.isAssignableFrom(each))
        .distinct();
  }

  static <F> List<F> instances(Class<F> type, Iterator<?> properties) {
    List<F> found = new ArrayList<>();
    properties.forEachRemaining(each -> {
      if (type.isInstance(each)) {
        found.add(type.cast(each));
      }
    });
    return found;
  }

  private static boolean isOpaque(Form form) {
    return form.hasOwnSerializer() || form.contentSerializer() != null;
  }

  /** @param visited ends the search if a class unwraps itself */
  private List<F> named(Candidate<T, F> owner, String name, Set<List<Object>> visited) throws X {
    List<F> found = new ArrayList<>();
    if (!visited.add(List.of(owner.type(), name))) {
      return found;
    }
    for (F field : fieldsOf(owner.type())) {
      String inner = unwrappedName(field, name);
      if (inner != null) {
        found.addAll(named(new Candidate<>(typeOf(field), field, 0), inner, visited));
      } else if (isNamed(field, name)) {
        found.add(field);
      }
    }
    if (!found.isEmpty() && !isAbstract(owner.type())) {
      return found;
    }
    List<F> ofSubtypes = new ArrayList<>();
    for (T subtype : subtypesOf(owner.type(), owner.field())) {
      ofSubtypes.addAll(named(new Candidate<>(subtype, null, 0), name, visited));
    }
    return ofSubtypes.isEmpty() ? found : ofSubtypes;
  }
}
