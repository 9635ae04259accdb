package io.miso.sdk.binding;

import io.miso.sdk.Element;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The forms in which a value may be stored. See ADR 0054.
 *
 * @param known distinct forms: the current one, and then others, such as those that were read
 * @param variants how further forms differ from the {@link #searched} one
 * @param dropped null unless the current form lacks a member whose null the reader drops
 * @param reordered the forms that have the items of a set in another order, for each such order
 */
public record Forms(
    List<Element> known, Variants variants, @Nullable DroppedNulls dropped, List<Forms> reordered) {

  public Forms(List<Element> known, Variants variants, @Nullable DroppedNulls dropped) {
    this(known, variants, dropped, List.of());
  }

  public static final int OPTIONAL = 1;
  public static final int SECONDS = 2;
  public static final int MILLISECONDS = 4;
  public static final int ANY_OFFSET = 8;
  public static final int NULL = 16;
  public static final int DROPPED = 32;

  private static final int MAX_OMISSIONS = 16;
  private static final int MAX_COMBINED = 4;

  /**
   * The bits of each part of an element, as the session protocol has them.
   *
   * @param digits as {@code Operation.variants}; empty if there are no variants
   * @param moreDigits as {@code Operation.more_variants}; empty if no such bit is set
   */
  public record Variants(String digits, String moreDigits) {
    public static final Variants NONE = new Variants("", "");

    public static Variants of(int[] bits) {
      return new Variants(hexDigits(bits, 0), hexDigits(bits, 4));
    }

    private static String hexDigits(int[] bits, int shift) {
      StringBuilder digits = new StringBuilder(bits.length);
      int any = 0;
      for (int each : bits) {
        int digit = (each >> shift) & 0xf;
        digits.append(Character.forDigit(digit, 16));
        any |= digit;
      }
      return any == 0 ? "" : digits.toString();
    }

    public boolean isEmpty() {
      return digits.isEmpty();
    }
  }

  /**
   * The nulls that a stored form may have in addition to the members of the current one.
   *
   * @param element the current form with these nulls
   * @param includes tests whether a part of that element is one of them
   * @param isSameValue decodes a form, because the nulls were not verified for this value
   */
  public record DroppedNulls(
      Element element, Predicate<ElementPart> includes, Predicate<Element> isSameValue) {}

  public static Forms of(Element only) {
    return new Forms(List.of(only), Variants.NONE, null);
  }

  public Element current() {
    return known.get(0);
  }

  /** Returns the element that the variants describe. */
  public Element searched() {
    return dropped == null ? current() : dropped.element();
  }

  /** Returns true if all other forms are variants of the current one, so that an addition can carry them. */
  public boolean isDescribed() {
    return known.size() == 1 && dropped == null && reordered.isEmpty();
  }

  /** Returns those variants that have this value, the current form first. */
  public List<Element> confirmed(List<Element> found) {
    return dropped == null
        ? found
        : found.stream()
            .filter(this::isConfirmed)
            .sorted(Comparator.comparing(form -> !form.equals(current())))
            .toList();
  }

  /** Returns true if a variant has this value. It may decode the variant. */
  public boolean isConfirmed(Element found) {
    return dropped == null || known.contains(found) || dropped.isSameValue().test(found);
  }

  /** Returns these forms without the reordered ones, and then those. Each takes one search. */
  public List<Forms> orders() {
    return reordered.isEmpty()
        ? List.of(this)
        : Stream.concat(Stream.of(new Forms(known, variants, dropped)), reordered.stream())
            .toList();
  }

  public boolean isSingle() {
    return known.size() == 1 && variants.isEmpty() && reordered.isEmpty();
  }

  /** Returns the known forms and the likeliest variants. These have no dropped nulls, so a caller may store them. */
  public List<Element> likely() {
    return orders().stream()
        .flatMap(order -> order.withVariants(Stream.of(order::isDropped)))
        .distinct()
        .toList();
  }

  /**
   * Returns the {@link #likely} forms, and then those with the dropped nulls, for a caller that cannot let the node search. It must {@linkplain #isConfirmed confirm} those that it finds.
   */
  public Stream<Element> guesses() {
    return orders().stream()
        .flatMap(order -> order.withVariants(
            order.dropped == null
                ? Stream.of(part -> false)
                : Stream.of(order::isDropped, part -> false)))
        .distinct();
  }

  /** Lazily appends to the known forms the variants that lack each selection of parts. */
  private Stream<Element> withVariants(Stream<Predicate<ElementPart>> selections) {
    return Stream.concat(
        known.stream(),
        variants.isEmpty() ? Stream.empty() : selections.flatMap(this::variantsWithout));
  }

  private Stream<Element> variantsWithout(Predicate<ElementPart> selection) {
    List<ElementPart> parts = ElementPart.allOf(searched());
    return omissions(parts).stream()
        .map(omission -> selection.or(omission.and(part -> has(part, OPTIONAL))))
        .flatMap(omits -> Stream.of(
            ElementPart.assemble(parts, omits, (part, text) -> text),
            ElementPart.assemble(
                parts,
                omits,
                (part, text) -> has(part, SECONDS | MILLISECONDS) ? asOlderJava(part, text) : text),
            ElementPart.assemble(
                parts,
                omits,
                (part, text) -> has(part, SECONDS | MILLISECONDS | ANY_OFFSET)
                    ? asOlderTypeScript(text)
                    : text)));
  }

  /** Returns a time as the TypeScript SDK of release 0.5 stored it. */
  public static String asOlderTypeScript(String time) {
    return time.endsWith("000000Z") ? time.replace("000000Z", "Z") : time;
  }

  private Object asOlderJava(ElementPart part, String text) {
    ZonedDateTime zoned = ZonedDateTime.parse(text);
    if (!text.endsWith("Z")) {
      return zoned.toString();
    }
    Instant time = zoned.toInstant();
    if (has(part, MILLISECONDS)) {
      return time.toEpochMilli();
    }
    BigDecimal seconds =
        BigDecimal.valueOf(time.getEpochSecond()).add(BigDecimal.valueOf(time.getNano(), 9));
    double nearest = seconds.doubleValue();
    return BigDecimal.valueOf(nearest).compareTo(seconds) == 0 ? nearest : time.toString();
  }

  /** Selects all subsets of a few members; of more, none, all and single ones. The nulls are a further subset. */
  private List<Predicate<ElementPart>> omissions(List<ElementPart> parts) {
    List<String> paths = parts.stream()
        .filter(part -> has(part, OPTIONAL) && !isDropped(part))
        .map(ElementPart::path)
        .distinct()
        .limit(MAX_OMISSIONS - 2)
        .toList();
    List<Predicate<ElementPart>> omissions = new ArrayList<>(List.of(part -> false));
    for (String path : paths) {
      List.copyOf(paths.size() > MAX_COMBINED ? omissions.subList(0, 1) : omissions)
          .forEach(smaller -> omissions.add(smaller.or(part -> part.path().equals(path))));
    }
    omissions.add(part -> true);
    omissions.add(part -> part.value() == null);
    return omissions;
  }

  private boolean isDropped(ElementPart part) {
    return dropped != null && dropped.includes().test(part);
  }

  private boolean has(ElementPart part, int anyBit) {
    return (Character.digit(variants.digits().charAt(part.index()), 16) & anyBit) != 0;
  }
}
