package io.miso.sdk.jackson;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.ElementPath;
import io.miso.sdk.binding.EvolvingType;
import io.miso.sdk.binding.TimeField;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The element type of a class that either version of Jackson maps. It knows the other forms of a value. */
final class MappedType<E> implements EvolvingType<E> {

  /** By class, because programs often create a new element type for each call. */
  private static final ClassValue<SeenForms> SEEN = new ClassValue<>() {
    @Override
    protected SeenForms computeValue(Class<?> type) {
      return new SeenForms();
    }
  };

  private static final ClassValue<DefaultMembers> DEFAULTS = new ClassValue<>() {
    @Override
    protected DefaultMembers computeValue(Class<?> type) {
      return new DefaultMembers();
    }
  };

  private final Class<?> type;
  private final ElementType<E> codec;
  private final @Nullable ElementType<E> legacy;
  private final @Nullable ElementType<E> marked;
  private final SeenForms seen;
  private final DefaultMembers defaults;

  private MappedType(
      Class<?> type,
      ElementType<E> codec,
      @Nullable ElementType<E> legacy,
      @Nullable ElementType<E> marked,
      DefaultMembers defaults) {
    this.type = type;
    this.codec = codec;
    this.legacy = legacy;
    this.marked = marked;
    this.seen = SEEN.get(type);
    this.defaults = defaults;
  }

  static <E> ElementType<E> ofDefaultMapper(
      Class<E> type, Function<Times.Format, ElementType<E>> codecs) {
    return new MappedType<>(
        type,
        codecs.apply(Times.Format.CURRENT),
        codecs.apply(Times.Format.LEGACY),
        codecs.apply(Times.Format.MARKED),
        DEFAULTS.get(type));
  }

  /** A user's mapper has one form of times, and its own defaults. */
  static <E> ElementType<E> ofOwnMapper(Class<?> type, ElementType<E> codec) {
    return new MappedType<>(type, codec, null, null, new DefaultMembers());
  }

  @Override
  public Element encode(E value) {
    return codec.encode(value);
  }

  @Override
  public E decode(Element stored) {
    E value = codec.decode(stored);
    Element encoding;
    try {
      encoding = codec.encode(value);
    } catch (MisoException.InvalidRequest readOnly) {
      return value; // a write or lookup of this value reports the error
    }
    if (!encoding.equals(stored)) {
      if (legacy != null && isUnrelated(stored, encoding)) {
        throw Plain.wrongType(
            stored,
            type.getName(),
            "the class has none of the fields " + stored.asObject().keySet(),
            null);
      }
      seen.add(value, encoding, stored);
    }
    return value;
  }

  /** Returns true if decoding ignored every member, so that the value consists of defaults. */
  private boolean isUnrelated(Element stored, Element encoding) {
    return stored instanceof Element.Json one
        && encoding instanceof Element.Json other
        && !one.members().isEmpty()
        && !other.members().isEmpty()
        && Collections.disjoint(one.members().keySet(), other.members().keySet())
        && isFormOf(encoding, Element.ofObject(Map.of()));
  }

  @Override
  public List<Element> forms(E value) {
    Element encoding = codec.encode(value);
    Set<Element> forms = new LinkedHashSet<>(List.of(encoding));
    if (legacy != null) {
      forms.add(legacy.encode(value));
    }
    Element inMilliseconds =
        Plain.rewritten(encoding, Times::inMilliseconds, (path, member) -> true);
    if (!forms.contains(inMilliseconds) && isFormOf(encoding, inMilliseconds)) {
      forms.add(inMilliseconds);
    }
    List<Set<ElementPath>> omissions = defaults.omissions(encoding, this::reread);
    Set<Element> candidates = new LinkedHashSet<>();
    for (Element complete : List.copyOf(forms)) {
      omissions.forEach(paths -> forms.add(DefaultMembers.without(complete, paths)));
      candidates.add(
          Plain.rewritten(complete, UnaryOperator.identity(), (path, member) -> member != null));
    }
    candidates.addAll(seen.of(encoding));
    // The source needs no check, and would fail it if a field defaults to the current time.
    seen.sourceOf(value, encoding).ifPresent(forms::add);
    candidates.removeAll(forms);
    candidates.stream().filter(candidate -> isFormOf(encoding, candidate)).forEach(forms::add);
    return List.copyOf(forms);
  }

  /** Rejects a candidate that means another value, for example because a string only looks like a time. */
  private boolean isFormOf(Element encoding, Element candidate) {
    return reread(candidate).equals(Optional.of(encoding));
  }

  private Optional<Element> reread(Element guess) {
    try {
      return Optional.of(codec.encode(codec.decode(guess)));
    } catch (
        RuntimeException refused) { // a user's deserializer may refuse a guess with any exception
      return Optional.empty();
    }
  }

  @Override
  public List<TimeField> times(E value) {
    return marked == null ? List.of() : Times.fieldsOf(marked.encode(value));
  }
}
