package io.miso.crdt.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PrefixBloomTest {
  private static byte[] key(int number) {
    return ("k".repeat(number % 20) + number).getBytes(UTF_8);
  }

  private static byte[] filterOfFirst(int count) {
    List<Row> rows = IntStream.range(0, count)
        .mapToObj(i -> new Row(Rows.of(key(i), "a following value".getBytes(UTF_8)), 0))
        .toList();
    return PrefixBloom.of(rows, PrefixBloom.WHOLE_KEYS, 12);
  }

  private static long matches(byte[] filter, int from, int until) {
    return IntStream.range(from, until)
        .filter(i -> PrefixBloom.mayContain(new ByteReader(filter), key(i)))
        .count();
  }

  @Test
  void filter_hasItsKeysOfAnyLength_andFewSimilarOnes() {
    byte[] filter = filterOfFirst(1_000);

    assertThat(matches(filter, 0, 1_000)).isEqualTo(1_000);
    assertThat(matches(filter, 1_000, 101_000)).isLessThan(600);
  }

  @Test
  void storedFilter_keepsItsMeaning() {
    byte[] stored = HexFormat.of()
        .parseHex("ffffffff0730100820500d06188024020ae6500c4000620000442052850001c0003242"
            + "3620008160100d1610010640010020a0a248906c028002033370044020010021500c");

    assertThat(matches(stored, 0, 20)).isEqualTo(20);
    assertThat(filterOfFirst(20)).isEqualTo(stored);
  }
}
