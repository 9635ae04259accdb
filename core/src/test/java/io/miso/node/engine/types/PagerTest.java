package io.miso.node.engine.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.miso.crdt.ArrayValue;
import io.miso.crdt.GSet;
import io.miso.crdt.ObjectValue;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import io.miso.node.operation.Variants;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PagerTest {

  private static final Value AT = Value.of("2027-01-02T08:00:00.000000000Z");

  private final AtomicInteger reads = new AtomicInteger();

  private Pager<Value> pager(Collection<Value> elements) {
    ReplicaId writer = new ReplicaId(1, 1, 1);
    GSet set = GSet.empty();
    for (Value element : elements) {
      set = set.add(writer, element).state();
    }
    return new Pager<>(
        List.copyOf(set.values()),
        set.keyIndex(),
        element -> {
          reads.incrementAndGet();
          return element;
        },
        element -> true);
  }

  @Test
  void search_findsEveryElementThatMatches() {
    Random random = new Random(1);
    Pager<Value> pager =
        pager(Stream.generate(() -> randomValue(random, 2)).limit(1_500).toList());
    for (int i = 0; i < 200; i++) {
      Value element = randomValue(random, 2);
      Variants variants = new Variants(Stream.generate(() -> random.nextInt(4) == 0 ? "a" : "b")
          .limit(32)
          .collect(Collectors.joining()));
      assertThat(pager.forms(element, variants))
          .as("%s, %s", element, variants)
          .containsExactlyInAnyOrderElementsOf(pager.items().stream()
              .filter(FormPattern.of(element, variants, FormPattern.Zones.ANY)::matches)
              .toList());
    }
  }

  @Test
  void lookup_findsEveryMixOfNullAndAbsentMembersThatTheBitsAllow() {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      Value element = randomValue(random, 2);
      Variants variants = new Variants(
          randomDigits(random, element, seed % 3 == 0 ? "01ab" : "01"),
          randomDigits(random, element, "01"));
      List<Value> stored = Stream.generate(() -> withNullsAndOmissions(random, element))
          .limit(200)
          .distinct()
          .toList();
      FormLookup lookup = new FormLookup(stored::contains, () -> pager(stored));

      List<Value> found = lookup.forms(element, variants);
      assertThat(found)
          .as("seed %d", seed)
          .containsExactlyInAnyOrderElementsOf(
              stored.stream().filter(form -> isAllowed(element, form, variants)).toList());
      assertThat(found.indexOf(element)).as("seed %d", seed).isLessThan(1);
    }
  }

  private static String randomDigits(Random random, Value element, String choices) {
    return parts(element)
        .map(part -> String.valueOf(choices.charAt(random.nextInt(choices.length()))))
        .collect(Collectors.joining());
  }

  private static Stream<Value> parts(Value part) {
    Collection<Value> inner = part instanceof ObjectValue object
        ? object.members().values()
        : part instanceof ArrayValue array ? array.elements() : List.of();
    return Stream.concat(Stream.of(part), inner.stream().flatMap(PagerTest::parts));
  }

  private static Value withNullsAndOmissions(Random random, Value part) {
    if (part instanceof ArrayValue array) {
      return Value.array(array.elements().stream()
          .map(item ->
              random.nextInt(9) == 0 ? Value.nullValue() : withNullsAndOmissions(random, item))
          .toList());
    }
    if (!(part instanceof ObjectValue object)) {
      return part;
    }
    Map<String, Value> members = new TreeMap<>();
    object.members().forEach((name, member) -> {
      int choice = random.nextInt(6);
      if (choice > 0) {
        members.put(name, choice == 1 ? Value.nullValue() : withNullsAndOmissions(random, member));
      }
    });
    return Value.object(members);
  }

  private static boolean isAllowed(Value element, Value form, Variants variants) {
    PrimitiveIterator.OfInt bits = variants.bitsWithout(0);
    bits.nextInt();
    return isAllowed(element, form, bits);
  }

  /** Checks a result of {@link #withNullsAndOmissions}, and consumes the bits within the part. */
  private static boolean isAllowed(Value part, Value form, PrimitiveIterator.OfInt bits) {
    boolean isAllowed = part.kind() == form.kind();
    Value same = isAllowed ? form : part;
    if (part instanceof ArrayValue array) {
      for (int i = 0; i < array.elements().size(); i++) {
        bits.nextInt();
        isAllowed &=
            isAllowed(array.elements().get(i), ((ArrayValue) same).elements().get(i), bits);
      }
    } else if (part instanceof ObjectValue object) {
      for (Map.Entry<String, Value> member : object.members().entrySet()) {
        int own = bits.nextInt();
        Value given = ((ObjectValue) same).members().get(member.getKey());
        if (given == null || given.equals(Value.nullValue())) {
          isAllowed &= (own & (given == null ? Variants.OPTIONAL : Variants.NULL)) != 0;
          given = member.getValue();
        }
        isAllowed &= isAllowed(member.getValue(), given, bits);
      }
    }
    return isAllowed;
  }

  @Test
  void recordWithManyMembersThatMayBeNull_isFoundWithFewReads() {
    Pager<Value> pager = pager(
        IntStream.range(0, 2_000).mapToObj(id -> withNulls(id, id % 3 * 1_001)).toList());
    String digits = "0" + "1".repeat(20) + "0";

    assertThat(pager.forms(record(1_001, 1), Variants.of(record(0, 1), digits, digits)))
        .containsExactly(withNulls(1_001, 2_002));
    assertThat(reads).hasValueLessThan(15);
  }

  @Test
  void moreMixesOfNullsThanSearches_doNotHideAFormWithoutNulls() {
    Stream<Value> others =
        IntStream.range(1, 2 * Pager.MAX_SEARCHES).mapToObj(i -> withNulls(2, i));
    Pager<Value> pager = pager(Stream.concat(others, Stream.of(record(1, 2))).toList());
    String digits = "0" + "1".repeat(20) + "0";

    assertThat(pager.forms(record(1, 1), Variants.of(record(1, 1), digits, digits)))
        .containsExactly(record(1, 2));
    assertThat(reads).hasValueBetween(Pager.MAX_SEARCHES - 1, Pager.MAX_SEARCHES);
  }

  @Test
  void moreMixesOfDroppedNullsThanSearches_doNotHideAFormWithoutNulls() {
    Stream<Value> others = IntStream.range(1, 2 * Pager.MAX_SEARCHES).mapToObj(i -> sparse(2, i));
    Pager<Value> pager = pager(Stream.concat(others, Stream.of(sparse(1, 0))).toList());

    assertThat(formsWithDroppedNulls(pager, 1)).containsExactly(sparse(1, 0));
  }

  @Test
  void moreMixesOfNullsThanSearches_doNotHideAFormWithADroppedNull() {
    Map<String, Value> members = new TreeMap<>(((ObjectValue) record(1, 1)).members());
    members.put("note", Value.nullValue());
    Value target = Value.object(members);
    Stream<Value> others =
        IntStream.range(1, 2 * Pager.MAX_SEARCHES).mapToObj(i -> withNulls(2, i));
    Pager<Value> pager = pager(Stream.concat(others, Stream.of(target)).toList());
    String fieldsAndId = "0" + "1".repeat(20) + "0";

    assertThat(pager.forms(target, Variants.of(target, fieldsAndId + "1", fieldsAndId + "2")))
        .containsExactly(target);
  }

  @Test
  void formsWithAndWithoutDroppedNulls_areBothFound() {
    Pager<Value> pager = pager(List.of(sparse(1, 0), sparse(1, 5), sparse(2, 5)));

    assertThat(formsWithDroppedNulls(pager, 1)).containsExactly(sparse(1, 0), sparse(1, 5));
  }

  private static List<Value> formsWithDroppedNulls(Pager<Value> pager, int id) {
    Value searched = sparse(id, (1 << 20) - 1);
    return pager.forms(
        searched, Variants.of(searched, "0" + "1".repeat(20) + "0", "0" + "2".repeat(20) + "0"));
  }

  /** Returns a record that has only its id, and a null for each bit of a mask. */
  private static Value sparse(int id, int mask) {
    Map<String, Value> members = new TreeMap<>(((ObjectValue) withNulls(id, mask)).members());
    members
        .entrySet()
        .removeIf(member ->
            member.getKey().startsWith("field") && !member.getValue().equals(Value.nullValue()));
    return Value.object(members);
  }

  /** Returns a record with a null for each bit of a mask. */
  private static Value withNulls(int id, int mask) {
    Map<String, Value> members = new TreeMap<>(((ObjectValue) record(id, 1)).members());
    IntStream.range(0, 20)
        .filter(i -> (mask >> i & 1) != 0)
        .forEach(i -> members.put("field" + i, Value.nullValue()));
    return Value.object(members);
  }

  private static Value randomValue(Random random, int depth) {
    if (depth == 0 || (depth == 1 && random.nextBoolean())) {
      return List.of(AT, Value.of(1_798_876_800), Value.of("2027-01-02T09:00+01:00"))
          .get(random.nextInt(3));
    }
    Map<String, Value> members = new TreeMap<>();
    Stream.of("a", "b", "c", "d")
        .filter(name -> random.nextBoolean())
        .forEach(name -> members.put(name, randomValue(random, depth - 1)));
    return random.nextInt(4) == 0
        ? Value.array(List.copyOf(members.values()))
        : Value.object(members);
  }

  @Test
  void recordWithManyOptionalMembers_isFoundWithFewReads() {
    Pager<Value> pager =
        pager(IntStream.range(0, 2_000).mapToObj(id -> record(id, 1 + id % 3)).toList());
    Variants variants = Variants.of(record(0, 1), "0" + "1".repeat(20) + "0");

    assertThat(pager.forms(record(1_001, 1), variants)).containsExactly(record(1_001, 3));
    assertThat(reads).hasValueLessThan(10);
  }

  private static Value record(int id, int step) {
    Map<String, Value> members = new TreeMap<>(Map.of("id", Value.of(id)));
    for (int i = 0; i < 20; i += step) {
      members.put("field" + i, Value.of(0));
    }
    return Value.object(members);
  }

  @Test
  void time_isFoundOnlyInTheFormsThatItsBitsAllow() {
    Value seconds = Value.of(1_798_876_800);
    Value millis = Value.of(1_798_876_800_000L);
    Value west = Value.of("2027-01-01T20:00-12:00");
    Value berlin = Value.of("2027-01-02T09:00+01:00[Europe/Berlin]");
    Value east = Value.of("2027-01-02T13:45:00+05:45");
    Pager<Value> pager =
        pager(List.of(AT, seconds, millis, west, berlin, east, Value.of("2027-01-02T08:00+01:00")));

    assertThat(pager.forms(AT, new Variants("2"))).containsExactly(AT, seconds);
    assertThat(pager.forms(AT, new Variants("c"))).containsExactly(AT, millis, west, berlin, east);
    assertThat(pager.forms(
            Value.of("2027-01-02T08:00:00.000000000Z[Europe/Berlin]"), new Variants("2")))
        .containsExactly(berlin);
    assertThat(pager.forms(Value.of("no time[]"), new Variants("f"))).isEmpty();
  }

  @Test
  void recordWithFewOptionalMembers_isFoundWithoutTheSortedElements() {
    List<Value> stored = List.of(record(1, 5), record(1, 10), record(2, 5));
    FormLookup lookup = new FormLookup(stored::contains, () -> pager(stored));

    assertThat(lookup.forms(record(1, 5), new Variants("011110"))).isEqualTo(stored.subList(0, 2));
    assertThat(lookup.forms(record(1, 10), new Variants("0110", "0110")))
        .containsExactly(record(1, 10));
    assertThat(reads).hasValue(0);
  }

  @Test
  void digitsThatDoNotFitTheElement_areRefused() {
    assertThatIllegalArgumentException().isThrownBy(() -> Variants.of(record(0, 1), "01"));
    assertThatIllegalArgumentException().isThrownBy(() -> Variants.of(AT, "x"));
    assertThatIllegalArgumentException().isThrownBy(() -> Variants.of(AT, "0", "x"));
    assertThatIllegalArgumentException().isThrownBy(() -> Variants.of(AT, "0", "00"));
    assertThatIllegalArgumentException().isThrownBy(() -> Variants.of(AT, "", "1"));
  }

  @Test
  void pageOfDisplacedTimes_skipsABoundedNumberOfElements() {
    List<Value> all = IntStream.range(0, 2 * Pager.MAX_SKIPPED)
        .mapToObj(i ->
            Value.array(List.of(Value.of(i), i == 7 ? Value.of("2027-01-02T09:00+01:00") : AT)))
        .toList();

    assertThat(pager(all).page(new Question.Range(null, null, "", 1_000, false, 0, true)))
        .isEqualTo(new OperationResult.Range(
            List.of(all.get(7), all.get(Pager.MAX_SKIPPED + 1)),
            all.get(Pager.MAX_SKIPPED + 2),
            true));
  }

  @Test
  void collectionWithoutOffsets_isNotSearchedForThem() {
    Value zoned = Value.of("2027-01-02T08:00:00.000000000Z[Europe/Berlin]");
    Stream<Value> hourly =
        IntStream.range(10, 24).mapToObj(hour -> Value.of("2027-01-02T" + hour + ":01:00.000Z"));
    Pager<Value> pager = pager(Stream.concat(hourly, Stream.of(zoned)).toList());

    assertThat(pager.forms(AT, new Variants("e"))).containsExactly(zoned);
    assertThat(pager.page(new Question.Range(null, null, "", 1_000, false, 0, true)))
        .isEqualTo(new OperationResult.Range(List.of(), null));
    assertThat(reads).hasValue(2);
  }
}
