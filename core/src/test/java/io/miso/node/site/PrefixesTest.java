package io.miso.node.site;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyNames;
import io.miso.node.operation.ObjectKey;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the searches with a scan of all prefixes. The small alphabet makes prefixes overlap. */
final class PrefixesTest {
  private static final List<String> LETTERS = List.of("d", "db1", "db10", "5", "/", "\uffff", "😀");

  private final Random random = new Random(1);

  private String text(int min, int max) {
    StringBuilder text = new StringBuilder();
    for (int left = random.nextInt(min, max + 1); left > 0; left--) {
      text.append(LETTERS.get(random.nextInt(LETTERS.size())));
    }
    return text.toString();
  }

  private List<String> prefixes() {
    return Stream.generate(() -> text(random.nextInt(20) == 0 ? 0 : 1, 3))
        .limit(random.nextInt(6))
        .toList();
  }

  @Test
  void unionAndIntersection_matchTheSameIdsAsTheirOperands() {
    for (int round = 0; round < 5_000; round++) {
      List<String> left = prefixes();
      List<String> right = prefixes();
      String id = text(0, 4);
      boolean inLeft = left.stream().anyMatch(prefix -> Prefixes.covers(prefix, id));
      boolean inRight = right.stream().anyMatch(prefix -> Prefixes.covers(prefix, id));
      Prefixes one = new Prefixes(left);
      Prefixes other = new Prefixes(right);

      assertThat(List.of(
              one.matches(id),
              one.union(other).matches(id),
              one.intersection(other).matches(id)))
          .as("'%s' in %s and %s", id, left, right)
          .containsExactly(inLeft, inLeft || inRight, inLeft && inRight);
    }
  }

  @Test
  void idOfADatabase_matchesNoOtherDatabase() {
    List<String> databases =
        IntStream.range(0, 16).mapToObj(index -> "db" + index).toList();
    for (String database : databases) {
      assertThat(databases).filteredOn(Prefixes.of(database)::matches).containsExactly(database);
    }
    assertThat(databases).allMatch(Prefixes.of("db")::matches);
    assertThat(new Prefixes(databases).list()).hasSameElementsAs(databases);
    assertThat(new Prefixes(databases).matches("db1:events")).isTrue();
  }

  @Test
  void index_findsEachMatchingValueOnce() {
    for (int round = 0; round < 2_000; round++) {
      List<Prefixes> values =
          Stream.generate(() -> new Prefixes(prefixes())).limit(6).toList();
      String id = text(0, 4);

      assertThat(new PrefixIndex<>(values, value -> value).matching(id))
          .as("'%s' in %s", id, values)
          .containsExactlyInAnyOrderElementsOf(
              values.stream().filter(value -> value.matches(id)).toList());
    }
  }

  @Test
  void tooManyOrTooLongPrefixes_areRejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Prefixes.checked(Collections.nCopies(Prefixes.MAX_COUNT + 1, "a")));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Prefixes.checked(List.of("a".repeat(Prefixes.MAX_LENGTH + 1))));
  }

  @Test
  void keyPrefix_matchesKeysInEveryDatabase_butNoWholeObject() {
    Prefixes keys = Prefixes.ofKeys(List.of("café:", "db1"));
    ObjectKey last = ObjectKey.database("f", 15);

    assertThat(keys.matches(last, "café:1")).isTrue();
    assertThat(keys.matches(last, "db10")).isTrue();
    assertThat(keys.matches(last, KeyNames.ESCAPE + "caf\u00c3\u00a9:\u00ff")).isTrue();
    assertThat(keys.matches(last, "")).isTrue();
    assertThat(keys.matches(last, "café")).isFalse();
    assertThat(keys.matches("db15")).isFalse();
    assertThat(keys.matches(new ObjectKey("f", "café:1"), "café:1")).isFalse();
    assertThat(keys.objects()).isEmpty();
  }

  @Test
  void objectPrefix_grantsNoKeyOfAnotherObject() {
    for (String prefix : List.of("shop:", "db0/shop:", "db0:", "db0?", "db0\0", "db0\uFFFD")) {
      assertThat(Prefixes.of(prefix).matches(ObjectKey.database("f", 0), ""))
          .as(prefix)
          .isFalse();
    }
  }

  @Test
  void crdtWithAnEmptyName_isNoWildcard() {
    CrdtKey unnamed = new CrdtKey(ObjectKey.database("f", 0), "", CrdtType.COUNTING_MAP);
    Grant grant = Grant.of(Prefixes.ofKeys(List.of("shop:")));
    assertThat(grant.mayRead(unnamed)).isFalse();
    assertThat(grant.mayWrite(unnamed)).isFalse();
  }

  @Test
  void prefixWithASurrogatePair_keepsItsKind() {
    List<String> texts = List.of("db0" + Character.toString(0x10000));
    assertThat(Prefixes.checked(texts).objects()).isEqualTo(texts);
    assertThat(Prefixes.checked(texts).keyTexts()).isEmpty();
    assertThat(Prefixes.ofKeys(texts).objects()).isEmpty();
    assertThat(Prefixes.ofKeys(texts).keyTexts()).isEqualTo(texts);
  }

  @Test
  void grantOfKeys_isNarrowedByDatabaseAndKey_andSurvivesEncoding() {
    Grant certified = new Grant(
        Set.of(), Prefixes.ofKeys(List.of("catalog:")), Prefixes.ofKeys(List.of("shop:")));
    Grant grant = certified.within(Prefixes.of("db1").union(Prefixes.ofKeys(List.of("shop:a"))));

    assertThat(Grant.of(grant.encode())).isEqualTo(grant);
    assertThat(grant.readable().keysIn(ObjectKey.database("f", 1)))
        .containsExactly("catalog:", "shop:");
    assertThat(grant.readable().keysIn(ObjectKey.database("f", 10))).containsExactly("shop:a");
    assertThat(grant.hasReadOnlyPart(ObjectKey.database("f", 1))).isTrue();
    assertThat(grant.hasReadOnlyPart(ObjectKey.database("f", 10))).isFalse();
  }
}
