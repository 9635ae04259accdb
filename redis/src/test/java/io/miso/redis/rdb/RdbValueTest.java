package io.miso.redis.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.miso.redis.TestClient;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.resp.RedisException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RdbValueTest {

  /** The output of DUMP in Valkey 8.0.1: LZF, a quicklist, an integer set, and listpacks of a set, hash and sorted set. */
  private static final Map<String, String> DUMPS = Map.of(
      "00c30a405002616261e042010161620b00fd42e27d4c414dcc", "STRING [" + "ab".repeat(40) + "]",
      "120102c31b405b135b0000000400817802d44802f270110104e04679e03c000148ff0b00bbaf977ae892269f",
          "LIST [x, -3000, 70000, " + "y".repeat(70) + "]",
      "0b10040000000200000090eefeff010000000b00fd7eb89aa470058c", "SET [-70000, 1]",
      "1414140000000200816d02f400f2052a0100000009ff0b00d3dfc6111fc228aa", "SET [m, 5000000000]",
      "100c0c00000002008166026401ff0b00f0957777b8e1c358", "HASH [f, 100]",
      "110f0f0000000200816d0283312e3504ff0b0020063a1385baa703", "ZSET [m, 1.5]");

  @Test
  void dumpsOfValkey_areDecoded_andSurviveARoundTrip() {
    DUMPS.forEach((hex, expected) -> {
      RdbValue value = RdbValue.decode(HexFormat.of().parseHex(hex));
      assertThat(describe(value)).isEqualTo(expected);
      assertThat(describe(RdbValue.decode(value.encode()))).isEqualTo(expected);
    });
  }

  @Test
  void changedByte_failsTheChecksum() {
    byte[] payload = new RdbValue(RedisType.STRING, List.of(new byte[20_000])).encode();
    assertThat(RdbValue.decode(payload).items().get(0)).hasSize(20_000);
    payload[100] = 1;
    assertThatThrownBy(() -> RdbValue.decode(payload)).hasMessageContaining("checksum");
  }

  @Test
  void hugeExpandedLength_isRefusedBeforeAllocating() {
    byte[] payload = Envelope.seal(HexFormat.of().parseHex("00c301807fffffff00"));
    assertThatThrownBy(() -> RdbValue.decode(payload)).hasMessageContaining("at most");
  }

  @Test
  void damagedBodyWithValidChecksum_isDecodedOrRefused() {
    List<String> dumps = DUMPS.keySet().stream().sorted().toList();
    for (int seed = 0; seed < 20_000; seed++) {
      Random random = new Random(seed);
      byte[] payload = HexFormat.of().parseHex(dumps.get(seed % dumps.size()));
      byte[] body = Arrays.copyOf(payload, payload.length - 10 - random.nextInt(3));
      body[random.nextInt(body.length)] = (byte) random.nextInt();
      Throwable failure = catchThrowable(() -> RdbValue.decode(Envelope.seal(body)));
      assertThat(failure == null || failure instanceof RedisException)
          .as("seed %d: %s", seed, failure)
          .isTrue();
    }
  }

  @Test
  void restore_createsTheDumpedValue_andReplacesOnlyIfAsked() {
    try (TestClient client = TestClient.isolated()) {
      client.call("ZADD z 1.5 a -inf b");
      String dump = client.call("DUMP z");
      assertThat(client.call("RESTORE", "z", "0", dump)).startsWith("BUSYKEY");
      client.call("SET copy text");
      client.call("RESTORE", "copy", "4000000000000", dump, "ABSTTL", "REPLACE");
      assertThat(client.call("ZRANGE copy 0 -1 WITHSCORES")).isEqualTo("[b, -inf, a, 1.5]");
      assertThat(client.call("EXPIRETIME copy")).isEqualTo("4000000000");
    }
  }

  private static String describe(RdbValue value) {
    return value.type() + " "
        + value.items().stream().map(item -> new String(item, ISO_8859_1)).toList();
  }
}
