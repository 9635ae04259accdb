package io.miso.testing.query;

import static io.miso.sdk.Filter.field;

import io.miso.sdk.Filter;
import io.miso.sdk.Query;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A query over {@link #document random documents}, whose fields have few values of all types.
 *
 * @param limit 0 for none
 */
record RandomQuery(String idPrefix, Filter filter, List<String> order, int limit) {
  private static final List<String> PATHS = List.of("/a", "/b", "/c/d");
  private static final String LONG = "x".repeat(256);

  /** U+FF5E follows the emoji in UTF-16, and precedes it in UTF-8. */
  private static final List<String> STRINGS =
      List.of("", "a", "ab", "b", "\uFF5E", "\uD83D\uDE00", LONG, LONG + "a", LONG + "b");

  private static final List<Object> NUMBERS =
      List.of(-1.5, 0L, 1L, 2.5, (1L << 53) + 1, 1L << 53, Long.MAX_VALUE, Long.MIN_VALUE, 1e19);

  static RandomQuery next(Random random) {
    Filter[] tests =
        Stream.generate(() -> filter(random, 2)).limit(random.nextInt(3)).toArray(Filter[]::new);
    return new RandomQuery(
        pick(random, List.of("", "", "", "o/1", "p/")),
        Filter.allOf(tests),
        fields(random, random.nextInt(3)),
        random.nextBoolean() ? 0 : 1 + random.nextInt(8));
  }

  /** Returns the fields of an order or an index. */
  static List<String> fields(Random random, int count) {
    List<String> paths = new ArrayList<>(PATHS);
    Collections.shuffle(paths, random);
    return paths.stream()
        .limit(count)
        .map(path -> (random.nextInt(3) == 0 ? "-" : "") + path)
        .toList();
  }

  static Map<String, @Nullable Object> document(Random random) {
    Map<String, @Nullable Object> document = new HashMap<>();
    for (String name : List.of("a", "b")) {
      if (random.nextInt(6) > 0) {
        document.put(name, value(random));
      }
    }
    document.put("c", random.nextInt(6) > 0 ? Collections.singletonMap("d", value(random)) : 0L);
    return document;
  }

  static @Nullable Object value(Random random) {
    return switch (random.nextInt(40)) {
      case 0, 1 -> Map.of("e", 1L);
      case 2 -> Collections.nCopies(257, scalar(random));
      case 3, 4, 5, 6, 7, 8 -> Arrays.asList(scalar(random), scalar(random));
      default -> scalar(random);
    };
  }

  <T> Query<T> of(Query<T> documents) {
    Query<T> query = documents.idPrefix(idPrefix).where(filter);
    for (String field : order) {
      query = field.startsWith("-")
          ? query.orderByDescending(field.substring(1))
          : query.orderBy(field);
    }
    return limit == 0 ? query : query.limit(limit);
  }

  RandomQuery withoutLimit() {
    return new RandomQuery(idPrefix, filter, order, 0);
  }

  private static Filter filter(Random random, int depth) {
    Filter.Field field = field(pick(random, PATHS));
    return switch (random.nextInt(depth == 0 ? 11 : 14)) {
      case 0, 1 -> field.is(scalar(random));
      case 2, 3 ->
        field.in(Stream.generate(() -> scalar(random)).limit(random.nextInt(9)).toList());
      case 4 -> field.lessThan(comparable(random));
      case 5 -> field.atMost(comparable(random));
      case 6 -> field.greaterThan(comparable(random));
      case 7 -> field.atLeast(comparable(random));
      case 8 -> field.startsWith(pick(random, STRINGS));
      case 9 -> field.contains(scalar(random));
      case 10 -> field.exists();
      case 11 -> Filter.not(filter(random, depth - 1));
      case 12 -> filter(random, depth - 1).or(filter(random, depth - 1));
      default -> filter(random, depth - 1).and(filter(random, depth - 1));
    };
  }

  private static @Nullable Object scalar(Random random) {
    return random.nextInt(10) == 0 ? null : comparable(random);
  }

  private static Object comparable(Random random) {
    return switch (random.nextInt(5)) {
      case 0 -> random.nextBoolean();
      case 1, 2 -> pick(random, NUMBERS);
      default -> pick(random, STRINGS);
    };
  }

  private static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
