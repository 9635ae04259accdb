package io.miso.redis.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.miso.redis.Seeds;
import io.miso.redis.TestClient;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.resp.RedisException;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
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
    List<Long> reserved = new ArrayList<>();
    assertThat(RdbValue.decode(payload, reserved::add).items().get(0)).hasSize(20_000);
    assertThat(reserved).containsExactly(20_000L);
    payload[100] = 1;
    assertThatThrownBy(() -> RdbValue.decode(payload)).hasMessageContaining("checksum");
  }

  @Test
  void hugeExpandedLength_isRefusedBeforeAllocating() {
    byte[] payload = Envelope.seal(HexFormat.of().parseHex("00c301807fffffff00"), Format.REDIS_7);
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
      Throwable failure =
          catchThrowable(() -> RdbValue.decode(Envelope.seal(body, Format.REDIS_7)));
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

  @Test
  void valueOfAnyType_survivesARoundTrip() {
    Seeds.forAll(200, random -> {
      RdbValue value = RandomValues.value(random);
      assertThat(Transcript.of(RdbValue.decode(value.encode()))).isEqualTo(Transcript.of(value));
    });
  }

  @Test
  void streamOfRedis8_isRestored_withItsReleasedEntry() {
    String dump = "1b0110000000000000000100000000000000011d1d0000000a0001010001010181610200010201"
        + "000100018162020401ff01010101010000010101670101010100000000000000010000000000000001"
        + "00000000000000000101016361379acba201000061379acba20100000001000000000000000100000000"
        + "00000001406440640000000e009b5399d71c02c026";
    assertThat(Transcript.of(RdbValue.decode(HexFormat.of().parseHex(dump))).toString())
        .contains(
            "1-1 [a, b]", "name=c", "Pending[id=1-1, consumer=, deliveredMs=0, deliveries=1]");
  }

  @Test
  void listpack_isReadWithAndWithoutTheLeadingZeroOfRedis7() {
    for (String length : List.of("00ffff", "7fff")) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      bytes.writeBytes(HexFormat.of().parseHex("000000000000" + "f0fa3f0000"));
      bytes.writeBytes(new byte[16_378]);
      bytes.writeBytes(HexFormat.of().parseHex(length + "0701" + "ff"));
      Listpack listpack = new Listpack(bytes.toByteArray());
      assertThat(listpack.next()).hasSize(16_378);
      assertThat(listpack.nextNumber()).isEqualTo(7);
    }
  }

  @Test
  void restore_keepsTheGroupsOfAStream_andDumpRefusesARepeatedId() {
    try (TestClient client = TestClient.isolated()) {
      client.call("XADD x 1-1 a 1");
      client.call("XADD x 2-1 b 2");
      client.call("XGROUP CREATE x g 0");
      client.call("XREADGROUP GROUP g c COUNT 1 STREAMS x >");
      client.call("XDEL x 1-1");
      assertThat(client.call("RESTORE", "copy", "0", client.call("DUMP x"))).isEqualTo("OK");
      assertThat(client.call("XINFO STREAM copy FULL"))
          .isEqualTo(client.call("XINFO STREAM x FULL"));

      client.call("XADD x IMPORT 2-1 c 3");
      assertThat(client.call("DUMP x")).contains("a second entry has the id 2-1");
    }
  }

  private static String describe(RdbValue value) {
    return value.type() + " "
        + value.items().stream().map(item -> new String(item, ISO_8859_1)).toList();
  }
}
