package io.miso.node.site;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Collections;
import java.util.List;
import java.util.Random;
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
    assertThat(databases).filteredOn(Prefixes.of("db1").literal()::matches).hasSize(7);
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
}
