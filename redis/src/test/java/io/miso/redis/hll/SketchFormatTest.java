package io.miso.redis.hll;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.HyperLogLog;
import io.miso.crdt.ReplicaId;
import io.miso.redis.resp.RedisException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SketchFormatTest {

  private static final ReplicaId WRITER = new ReplicaId(1, 1, 1);
  private static final HexFormat HEX = HexFormat.of();
  private static final String SPARSE_HEADER = "48594c4c010000000000000000000080";

  private static byte[] rendered(Stream<String> elements) {
    return SketchFormat.render(HyperLogLog.empty()
        .add(WRITER, elements.map(each -> each.getBytes(StandardCharsets.UTF_8)).toList())
        .state());
  }

  /** The expected strings come from Valkey 8.0.1. */
  @Test
  void sparseAndDenseStrings_equalThoseOfRedis() throws NoSuchAlgorithmException {
    assertThat(HEX.formatHex(rendered(Stream.of("a", "b", "c"))))
        .isEqualTo(SPARSE_HEADER + "60f38050b1844bfb80425a");
    byte[] dense = rendered(IntStream.range(0, 10_000).mapToObj(Integer::toString));
    assertThat(HEX.formatHex(MessageDigest.getInstance("SHA-1").digest(dense)))
        .isEqualTo("07b3e1fddaf19bb10a41329cd37b92e1bcf1e5ff");
  }

  @Test
  void randomRegisters_surviveRenderingAndParsing() {
    long seed = Long.getLong("miso.seed", 1);
    Random random = new Random(seed);
    for (int round = 0; round < 100; round++) {
      byte[] registers = new byte[HyperLogLog.REGISTERS];
      int bound = random.nextBoolean() ? 33 : 64;
      for (int run = random.nextInt(1 << random.nextInt(13)); run > 0; run--) {
        int start = random.nextInt(registers.length);
        Arrays.fill(registers, start, Math.min(registers.length, start + random.nextInt(7)), (byte)
            random.nextInt(bound));
      }
      byte[] text =
          SketchFormat.render(HyperLogLog.empty().merge(WRITER, registers).state());
      assertThat(SketchFormat.parse(text))
          .as("seed %s, round %s", seed, round)
          .isEqualTo(registers);
    }
  }

  @Test
  void damagedStrings_giveValidRegistersOrAnError() {
    long seed = Long.getLong("miso.seed", 1);
    Random random = new Random(seed);
    byte[] intact = rendered(IntStream.range(0, 30).mapToObj(Integer::toString));
    for (int round = 0; round < 2_000; round++) {
      byte[] text = Arrays.copyOf(
          intact, random.nextBoolean() ? intact.length : 1 + random.nextInt(2 * intact.length));
      text[random.nextInt(text.length)] = (byte) random.nextInt();
      assertThat(countOrError(text))
          .as("seed %s, round %s", seed, round)
          .matches("\\d+|WRONGTYPE .*|INVALIDOBJ .*");
    }
  }

  private static String countOrError(byte[] text) {
    try {
      return Long.toString(HyperLogLog.estimate(SketchFormat.parse(text)));
    } catch (RedisException refused) {
      return String.valueOf(refused.getMessage());
    }
  }

  @Test
  void sparseStringWithTooFewOrTooManyRegisters_isCorrupt() {
    for (String runs : new String[] {"", "7f", "7ffe", "7fff00", "7ffe83"}) {
      assertThatThrownBy(() -> SketchFormat.parse(HEX.parseHex(SPARSE_HEADER + runs)))
          .as(runs)
          .hasMessageStartingWith("INVALIDOBJ");
    }
  }
}
