package io.miso.sdk.jackson;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.ElementPart;
import io.miso.sdk.binding.EvolvingType;
import io.miso.sdk.binding.Forms;
import io.miso.sdk.binding.PartEncoder;
import io.miso.sdk.binding.TimeField;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The element type of a class that either version of Jackson maps. It knows the other forms of a value. */
final class MappedType<E> implements EvolvingType<E>, PartEncoder<E> {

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
  private final Function<Times.Format, MappedCodec<E>> codecs;
  private final MappedCodec<E> codec;
  private final @Nullable ElementType<E> legacy;
  private final @Nullable ElementType<E> marked;
  private final SeenForms seen;
  private final DefaultMembers defaults;

  private MappedType(
      Class<?> type,
      Function<Times.Format, MappedCodec<E>> codecs,
      @Nullable ElementType<E> legacy,
      @Nullable ElementType<E> marked,
      DefaultMembers defaults) {
    this.type = type;
    this.codecs = codecs;
    this.codec = codecs.apply(Times.Format.CURRENT);
    this.legacy = legacy;
    this.marked = marked;
    this.seen = SEEN.get(type);
    this.defaults = defaults;
  }

  static <E> ElementType<E> ofDefaultMapper(
      Class<E> type, Function<Times.Format, MappedCodec<E>> codecs) {
    return new MappedType<>(
        type,
        codecs,
        codecs.apply(Times.Format.LEGACY),
        codecs.apply(Times.Format.MARKED),
        DEFAULTS.get(type));
  }

  /** A user's mapper has one form of times, and its own defaults. */
  static <E> ElementType<E> ofOwnMapper(
      Class<?> type, Function<Times.Format, MappedCodec<E>> codecs) {
    return new MappedType<>(type, codecs, null, null, new DefaultMembers());
  }

  @Override
  public Element encode(E value) {
    return codec.encode(value);
  }

  @Override
  public Element encodePart(String path, Object part) {
    return codec.encodePart(path, part);
  }

  @Override
  public Element encodeWithTimesAsText(E value) {
    return codecs.apply(Times.Format.LOCAL_AS_TEXT).encode(value);
  }

  @Override
  public Map<String, String> shapesOf(E value) {
    return codec.shapesOf(value);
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
  public Forms forms(E value) {
    Element encoding = codec.encode(value);
    List<ElementPart> parts = ElementPart.allOf(encoding);
    List<Element> known = new ArrayList<>(List.of(encoding));
    int[] bits = new int[parts.size()];
    MappedCodec.Layout layout = layoutOf(value, encoding);
    List<Element> orders = otherOrders(value, encoding, layout.sets());
    Function<Element, Optional<Element>> reread =
        form -> reread(form).map(read -> isReordered(read, encoding, orders) ? encoding : read);
    Predicate<Element> isSame = form -> reread.apply(form).equals(Optional.of(encoding));
    List<ElementPart> optional = defaults.optional(encoding, parts, reread);
    optional.forEach(member -> bits[member.index()] = Forms.OPTIONAL);
    defaults
        .nullable(encoding, parts, optional, isSame)
        .forEach(member -> bits[member.index()] |= Forms.NULL);
    if (parts.stream().anyMatch(part -> Times.looksLikeUtc(part.value()))) {
      markTimes(value, encoding, parts, bits).ifPresent(known::add);
    }
    List<Element> read = seen.of(encoding);
    if (!read.isEmpty()) {
      // The source needs no check, and would fail it if a field defaults to the current time.
      seen.sourceOf(value, encoding).ifPresent(known::add);
      read.stream().filter(form -> isFormOf(encoding, form)).forEach(known::add);
    }
    Optional<Element> completed = layout.properties().isEmpty()
        ? Optional.empty()
        : AbsentMembers.asNulls(encoding, layout.properties());
    Forms forms = described(
        known.size() == 1 ? known : known.stream().distinct().toList(),
        parts,
        bits,
        completed,
        isSame);
    if (orders.isEmpty()) {
      return forms;
    }
    List<Forms> reordered = new ArrayList<>();
    for (Element other : orders) {
      List<ElementPart> otherParts = ElementPart.allOf(other);
      reordered.add(described(
          List.of(other),
          otherParts,
          bitsOf(otherParts, parts, bits),
          completed.map(model -> AbsentMembers.asNullsLike(other, model)),
          isSame));
    }
    return new Forms(forms.known(), forms.variants(), forms.dropped(), reordered);
  }

  /** Release 0.5 stored each set in its iteration order, and Python sorts each one. */
  private List<Element> otherOrders(E value, Element encoding, Set<String> sets) {
    if (sets.isEmpty()) {
      return List.of();
    }
    try {
      return Stream.of(
              legacy == null ? encoding : codec.encodeUnsorted(value),
              SortedForm.of(encoding, sets))
          .filter(other -> !other.equals(encoding))
          .distinct()
          .toList();
    } catch (RuntimeException unobservable) {
      return List.of(); // as in layoutOf, the call only misses these forms
    }
  }

  /** Returns true if some order of the value reads as this other element. A reader may keep the stored order of a set, or lose it. */
  private boolean isReordered(Element read, Element encoding, List<Element> orders) {
    return !orders.isEmpty()
        && !read.equals(encoding)
        && (isFormOf(read, encoding) || orders.stream().anyMatch(other -> isFormOf(read, other)));
  }

  /** Gives each part of a reordered element the bits that all equal parts at its path have. */
  private static int[] bitsOf(List<ElementPart> reordered, List<ElementPart> parts, int[] bits) {
    Map<Key, Integer> shared = new HashMap<>();
    parts.forEach(part -> shared.merge(Key.of(part), bits[part.index()], (a, b) -> a & b));
    return reordered.stream()
        .mapToInt(part -> shared.getOrDefault(Key.of(part), 0))
        .toArray();
  }

  private record Key(int depth, String path, @Nullable Object value) {
    static Key of(ElementPart part) {
      return new Key(part.depth(), part.path(), part.value());
    }
  }

  private MappedCodec.Layout layoutOf(E value, Element encoding) {
    try {
      return encoding instanceof Element.Json || encoding instanceof Element.Array
          ? codec.layoutOf(value)
          : MappedCodec.Layout.NONE;
    } catch (RuntimeException unobservable) {
      // A user's serializer may refuse another generator, or a second run. The value has been
      // encoded, so the call proceeds, and only misses the forms with dropped nulls or other
      // orders.
      return MappedCodec.Layout.NONE;
    }
  }

  /**
   * Describes the forms of one order.
   *
   * @param withNulls the first known form, with a null for each absent member if it has any
   */
  private Forms described(
      List<Element> known,
      List<ElementPart> parts,
      int[] bits,
      Optional<Element> withNulls,
      Predicate<Element> isSame) {
    Forms forms = new Forms(known, Forms.Variants.of(bits), null);
    if (withNulls.isEmpty()) {
      return forms;
    }
    List<ElementPart> completed = ElementPart.allOf(withNulls.get());
    List<ElementPart> added = new ArrayList<>();
    int[] completedBits = new int[completed.size()];
    for (ElementPart part : completed) {
      int next = part.index() - added.size();
      if (next < parts.size()
          && parts.get(next).depth() == part.depth()
          && parts.get(next).path().equals(part.path())) {
        completedBits[part.index()] = bits[next];
      } else {
        completedBits[part.index()] = Forms.OPTIONAL | Forms.DROPPED;
        added.add(part);
      }
    }
    List<ElementPart> kept = defaults.keptNulls(forms.current(), completed, added, isSame);
    if (kept.size() == added.size()) {
      return forms;
    }
    Predicate<ElementPart> isKept = DefaultMembers.among(kept);
    List<ElementPart> searched = completed.stream().filter(isKept.negate()).toList();
    Predicate<ElementPart> isAdded = DefaultMembers.among(added);
    return new Forms(
        forms.known(),
        Forms.Variants.of(
            searched.stream().mapToInt(part -> completedBits[part.index()]).toArray()),
        new Forms.DroppedNulls(
            ElementPart.assemble(completed, isKept, (part, text) -> text),
            part -> isAdded.test(searched.get(part.index())),
            isSame));
  }

  /** Sets the bits of the times. Returns a form of release 0.5 if the bits cannot describe it. */
  private Optional<Element> markTimes(
      E value, Element encoding, List<ElementPart> parts, int[] bits) {
    if (marked == null || legacy == null) {
      return Optional.of(ElementPart.assemble(
              parts, part -> false, (part, text) -> Forms.asOlderTypeScript(text)))
          .filter(form -> isFormOf(encoding, form));
    }
    List<ElementPart> marks = ElementPart.allOf(marked.encode(value));
    boolean isDescribed = true;
    for (int i = 0; i < Math.min(bits.length, marks.size()); i++) {
      TimeField.Kind kind = Times.kindOf(marks.get(i).value());
      if (kind != null && parts.get(i).value() instanceof String text && Times.looksLikeUtc(text)) {
        int variants = Times.variantsOf(kind, text);
        bits[i] |= variants;
        isDescribed &= (variants & (Forms.SECONDS | Forms.MILLISECONDS)) != 0;
      }
    }
    return isDescribed ? Optional.empty() : Optional.of(legacy.encode(value));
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
