package io.miso.redis.tracking;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.Seeds;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TrackedPrefixesTest {

  @Test
  void lookup_findsExactlyThePrefixesOfAKey() {
    Seeds.forAll(random -> {
      List<String> all =
          Stream.generate(() -> word(random)).limit(12).distinct().toList();

      String key = word(random);

      assertThat(TrackedPrefixes.prefixesOf(key, new TreeSet<>(all)))
          .containsExactlyInAnyOrderElementsOf(
              all.stream().filter(key::startsWith).toList());
    });
  }

  private static String word(Random random) {
    return random
        .ints(random.nextInt(6), 'a', 'd')
        .mapToObj(Character::toString)
        .collect(Collectors.joining());
  }
}
