package io.miso.node.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.JsonPointer;
import io.miso.crdt.Value;
import io.miso.node.operation.Filter;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Covers the values that SQLite lacks: bytes, tuples, NaN, infinities, and the edges of 64 bits. */
final class SortKeysTest {
  private static final byte[] BEFORE = {2};
  private static final List<Filter.Kind> COMPARISONS =
      List.of(Filter.Kind.LESS, Filter.Kind.AT_MOST, Filter.Kind.GREATER, Filter.Kind.AT_LEAST);

  private final Random random = new Random(1);

  @Test
  void keysHaveTheOrderOfTheirValues_whateverFollowsThem() {
    for (int i = 0; i < 20_000; i++) {
      Value one = value();
      Value other = value();
      boolean isDescending = random.nextBoolean();
      int order = Arrays.compareUnsigned(key(one, isDescending), key(other, isDescending));

      if (!one.equals(other)) {
        assertThat(order < 0 != isDescending)
            .as("%s and %s", one, other)
            .isEqualTo(one.compareTo(other) < 0);
      }
    }
  }

  @Test
  void rangeOfAComparison_hasExactlyTheKeysThatPassIt() {
    for (int i = 0; i < 20_000; i++) {
      Value field = value();
      Filter test = Filter.of(COMPARISONS.get(i % 4), JsonPointer.ROOT, List.of(value()));
      boolean isDescending = random.nextBoolean();
      Fields document = path -> Optional.of(field);

      assertThat(Objects.requireNonNull(SortKeys.range(BEFORE, test, isDescending))
              .contains(key(field, isDescending)))
          .as("%s and %s", field, test)
          .isEqualTo(document.match(test));
    }
  }

  @Test
  void otherArrays_followTheTuples_andPassNoComparison() {
    Value tuple = Value.array(List.of(Value.of(Long.MAX_VALUE)));
    for (List<Value> elements :
        List.of(List.<Value>of(), List.of(Value.of(0.5)), Collections.nCopies(8, Value.of(1L)))) {
      Value array = Value.array(elements);
      Fields document = path -> Optional.of(array);

      assertThat(Arrays.compareUnsigned(key(tuple, false), key(array, false))).isNegative();
      assertThat(COMPARISONS)
          .noneMatch(kind -> document.match(Filter.of(kind, JsonPointer.ROOT, List.of(tuple))));
    }
  }

  private byte[] key(Value value, boolean isDescending) {
    return SortKeys.concat(SortKeys.concat(BEFORE, SortKeys.of(value, isDescending)), bytes());
  }

  private Value value() {
    long[] edges = {0, 1L << 53, -(1L << 53), 1L << 62, Long.MIN_VALUE};
    double[] reals = {
      Double.NaN, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY, 0x1p63, -0x1.0000000000001p63
    };
    return switch (random.nextInt(8)) {
      case 0 -> Value.of(random.nextBoolean());
      case 1 -> Value.of(reals[random.nextInt(reals.length)]);
      case 2 -> Value.of(random.nextInt(9) / 2.0 - 2);
      case 3 -> Value.of(bytes());
      case 4, 5 ->
        Value.array(Stream.generate(() -> Value.of(random.nextInt(3) - 1L))
            .limit(1 + random.nextInt(7))
            .toList());
      default -> Value.of(edges[random.nextInt(edges.length)] + random.nextInt(2_051) - 1_025);
    };
  }

  private byte[] bytes() {
    byte[] bytes = new byte[random.nextInt(4)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (random.nextInt(3) - 1);
    }
    return bytes;
  }
}
