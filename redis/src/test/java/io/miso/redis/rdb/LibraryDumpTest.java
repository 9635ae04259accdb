package io.miso.redis.rdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.Seeds;
import io.miso.redis.resp.RedisException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LibraryDumpTest {

  @Test
  void compressedDumpOfValkey_isRead() {
    byte[] payload = HexFormat.of()
        .parseHex(
            "f5c34045406b1f23216c7561206e616d653d610a72656469732e72656769737465725f66756e630974696f6e282766272c20e0000d0a292072657475726e202778e01e00052720656e64290b0055c838b9d80dcc4f");

    assertThat(LibraryDump.read(payload))
        .containsExactly("#!lua name=a\nredis.register_function('f', function() return '"
            + "x".repeat(40) + "' end)");
  }

  @Test
  void damagedPayloadWithValidChecksum_isReadOrRefused() {
    Seeds.forAll(random -> {
      byte[] body = new byte[2 + random.nextInt(30)];
      for (int i = 0; i < body.length; i++) {
        body[i] = (byte) random.nextInt(random.nextBoolean() ? 8 : 256);
      }
      body[0] = (byte) Format.LIBRARY;
      body[1] = random.nextBoolean() ? (byte) Format.COMPRESSED : body[1];
      byte[] payload = Envelope.seal(body, Format.REDIS_7);
      try {
        List<String> sources = LibraryDump.read(payload);
        assertThat(LibraryDump.read(LibraryDump.write(sources))).isEqualTo(sources);
      } catch (RedisException e) {
        assertThat(e).hasMessageMatching("ERR (the payload is malformed|given type).*");
      }
    });
  }
}
