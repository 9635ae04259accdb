package io.miso.redis.keyspace;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.redis.resp.RedisException;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class GlobTest {

  /** Parts of patterns, each with its regular expression. */
  private static final List<List<String>> PARTS = List.of(
      List.of("*", ".*"),
      List.of("?", "."),
      List.of("a", "a"),
      List.of("b", "b"),
      List.of("\\*", "[*]"),
      List.of("[b-a]", "[ab]"),
      List.of("[^a]", "[^a]"),
      List.of("[\\]*]", "[\\]*]"));

  @Test
  void patterns_matchLikeTheirRegularExpressions() {
    for (int seed = 0; seed < 20_000; seed++) {
      Random random = new Random(seed);
      List<List<String>> parts =
          random.ints(random.nextInt(6), 0, PARTS.size()).mapToObj(PARTS::get).toList();
      String glob = parts.stream().map(part -> part.get(0)).collect(Collectors.joining());
      String regex = parts.stream().map(part -> part.get(1)).collect(Collectors.joining());
      String text = random
          .ints(random.nextInt(6), 0, 5)
          .mapToObj(index -> "aab*]".substring(index, index + 1))
          .collect(Collectors.joining());
      assertThat(glob(glob).matches(bytes(text)))
          .as("seed %d: %s on %s", seed, glob, text)
          .isEqualTo(Pattern.matches(regex, text));
    }
  }

  @Test
  void longRunsWithManyPartialMatches_matchLikeTheirRegularExpressions() {
    for (int seed = 0; seed < 2 * Glob.MAX_INNER_RUN; seed++) {
      Random random = new Random(seed);
      String run = "a?".repeat(128).substring(0, seed / 2) + "c";
      char[] text = "a".repeat(700).toCharArray();
      random.ints(3, 0, text.length).forEach(at -> text[at] = random.nextBoolean() ? 'b' : 'c');
      Matcher first = Pattern.compile(run.replace('?', '.')).matcher(new String(text));
      boolean isFound = first.find();
      String pattern = "*" + run + "*" + "?".repeat(isFound ? text.length - first.end() : 0);

      assertThat(glob(pattern).matches(bytes(new String(text))))
          .as("seed " + seed)
          .isEqualTo(isFound);
      assertThat(glob(pattern + "?").matches(bytes(new String(text))))
          .as("seed " + seed)
          .isFalse();
    }
  }

  @Test
  void unfinishedEscapeOrClass_endsWithThePattern() {
    assertThat(glob("a\\").matches(bytes("a\\"))).isTrue();
    assertThat(glob("[ab").matches(bytes("b"))).isTrue();
    assertThat(glob("[").matches(bytes("["))).isFalse();
  }

  @Test
  void case_isIgnoredOnlyIfAsked() {
    assertThat(Glob.ignoringCase(bytes("M[A-C]x*")).matches(bytes("maXY"))).isTrue();
    assertThat(glob("M*").matches(bytes("max"))).isFalse();
  }

  @Test
  void prefix_endsAtTheFirstWildcard() {
    assertThat(glob("user\\*:?1*").prefix()).isEqualTo(bytes("user*:"));
  }

  @Test
  void manyStars_needNoBacktracking() {
    assertThat(glob("a*".repeat(20_000) + "b").matches(bytes("a".repeat(100_000))))
        .isFalse();
  }

  @Test
  void expensivePatterns_areRefused() {
    assertThatThrownBy(() -> glob("a".repeat(Glob.MAX_BYTES + 1)))
        .isInstanceOf(RedisException.class);
    assertThatThrownBy(() -> glob("*" + "a".repeat(Glob.MAX_INNER_RUN + 1) + "*"))
        .isInstanceOf(RedisException.class);
  }

  private static Glob glob(String pattern) {
    return Glob.of(bytes(pattern));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }
}
