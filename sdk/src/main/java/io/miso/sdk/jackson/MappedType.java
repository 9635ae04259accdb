package io.miso.sdk.jackson;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.EvolvingType;
import io.miso.sdk.binding.PlainValues;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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

  private final Class<?> type;
  private final ElementType<E> codec;
  private final @Nullable ElementType<E> legacy;
  private final SeenForms seen;

  /** @param legacy encodes as the default mapper of release 0.5 did; null for a user's mapper */
  MappedType(Class<?> type, ElementType<E> codec, @Nullable ElementType<E> legacy) {
    this.type = type;
    this.codec = codec;
    this.legacy = legacy;
    this.seen = SEEN.get(type);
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
    Set<Element> candidates = new LinkedHashSet<>(forms);
    candidates.add(rewritten(encoding, Times::inMilliseconds, true));
    for (Element candidate : List.copyOf(candidates)) {
      candidates.add(rewritten(candidate, UnaryOperator.identity(), false));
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
    try {
      return codec.encode(codec.decode(candidate)).equals(encoding);
    } catch (MisoException.WrongType | MisoException.InvalidRequest e) {
      return false;
    }
  }

  @Override
  public boolean isTime() {
    return legacy != null && Times.isPointInTime(type);
  }

  @Override
  public Element asNumber(E time) {
    return Element.of(Times.ceiling(time));
  }

  private static Element rewritten(
      Element element, UnaryOperator<String> text, boolean keepsNulls) {
    return PlainValues.element(
        Objects.requireNonNull(rewrittenPart(PlainValues.of(element), text, keepsNulls)));
  }

  private static @Nullable Object rewrittenPart(
      @Nullable Object part, UnaryOperator<String> text, boolean keepsNulls) {
    if (part instanceof List<?> items) {
      List<@Nullable Object> copy = new ArrayList<>();
      items.forEach(item -> copy.add(rewrittenPart(item, text, keepsNulls)));
      return copy;
    }
    if (part instanceof Map<?, ?> members) {
      Map<Object, @Nullable Object> copy = new HashMap<>();
      members.forEach((name, member) -> {
        if (member != null || keepsNulls) {
          copy.put(name, rewrittenPart(member, text, keepsNulls));
        }
      });
      return copy;
    }
    return part instanceof String string ? text.apply(string) : part;
  }
}
