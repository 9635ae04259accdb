package io.miso.redis.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.miso.redis.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RdbFileTest {

  /** The end of a file without a checksum. */
  private static final String END = "ff0000000000000000";

  /** Writes a random file, and gives its content to a visitor. */
  private static byte[] randomFile(Random random, FileVisitor expected) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Dialect dialect = random.nextBoolean() ? Dialect.REDIS : Dialect.VALKEY;
    RdbFileWriter file = new RdbFileWriter(bytes, dialect);
    byte[] library = RandomValues.string(random);
    file.library(library);
    expected.library(library);
    for (int database = 0; database < 3; database++) {
      RdbValue value = RandomValues.value(random);
      byte[] name = RandomValues.string(random);
      long expiryMs = random.nextBoolean() ? FileVisitor.NO_EXPIRY : random.nextLong(1L << 50);
      RdbWriter writer = RdbWriter.of(value.type(), dialect, Spool::inMemory);
      value.visit(writer);
      file.key(database, name, expiryMs, writer);
      expected.database(database);
      value.visit(expected.key(name, value.type(), expiryMs));
    }
    file.finish();
    return bytes.toByteArray();
  }

  private static List<String> read(byte[] file) {
    Transcript transcript = new Transcript();
    new RdbFileReader(new ByteArrayInputStream(file)).read(transcript);
    return transcript.lines;
  }

  private static List<String> read(String header, String hex) {
    return read(
        (header + new String(HexFormat.of().parseHex(hex), ISO_8859_1)).getBytes(ISO_8859_1));
  }

  @Test
  void writtenFile_isReadBack() {
    Seeds.forAll(200, random -> {
      Transcript expected = new Transcript();
      assertThat(read(randomFile(random, expected))).isEqualTo(expected.lines);
    });
  }

  @Test
  void truncatedFile_isRefused() {
    Seeds.forAll(200, random -> {
      byte[] file = randomFile(random, new Transcript());
      int length = file.length - 1 - random.nextInt(random.nextBoolean() ? 10 : file.length);
      assertThatThrownBy(() -> read(Arrays.copyOf(file, length)))
          .isInstanceOf(RdbException.class)
          .hasMessageContaining("truncated");
    });
  }

  @Test
  void changedByte_isRefused_andWithoutAChecksumCausesNoOtherFailure() {
    Seeds.forAll(random -> {
      byte[] file = randomFile(random, new Transcript());
      file[random.nextInt(file.length)] ^= (byte) (1 + random.nextInt(255));
      assertThatThrownBy(() -> read(file)).isInstanceOf(RdbException.class);

      Arrays.fill(file, file.length - Long.BYTES, file.length, (byte) 0);
      Throwable failure = catchThrowable(() -> read(file));
      assertThat(failure == null || failure instanceof RdbException)
          .as("%s", failure)
          .isTrue();
    });
  }

  @Test
  void ziplistsOfRedis6_areRead() {
    String header = "00".repeat(10);
    String list = "0e016c" + "0118" + header + "000161" + "03f6" + "02feff" + "03f0000080" + "ff";
    assertThat(read("REDIS0009", list + END))
        .containsExactly("key l LIST -1", "[a]", "[5]", "[-1]", "[-8388608]");
  }

  @Test
  void hashWithTtls_isReadInTheEncodingOfItsServer() {
    String valkey = "160168" + "01" + "01660176";
    assertThat(read("VALKEY080", valkey + "ff".repeat(8) + END))
        .containsExactly("key h HASH -1", "[f, v]");
    assertThat(read("VALKEY080", valkey + "07" + "00".repeat(7) + END)).contains("[f, v] until 7");
    assertThat(read("REDIS0012", "180168" + "07" + "00".repeat(7) + "01" + "03" + "01660176" + END))
        .contains("[f, v] until 9");
    assertThatThrownBy(() -> read("REDIS0012", valkey + "ff".repeat(8) + END))
        .hasMessageContaining("unknown type 22");
  }

  @Test
  void foreignData_isNamed_andTheNextKeyIsRead() {
    String module = "81bde72da2bb1eb400" + "0201" + "050165" + "00";
    String array = "1c0161" + "0100" + "00030171";
    assertThat(read("REDIS0014", "f7" + module + "07016d" + module + array + "00016b0176" + END))
        .containsExactly(
            "skipped: the data of the module type 'vectorset'",
            "key m null -1",
            "unsupported: MISO has no type 'vectorset'",
            "key a null -1",
            "unsupported: MISO has no type 'array'",
            "key k STRING -1",
            "[v]");
  }

  @Test
  void dataAfterTheEnd_isRefused_unlessItIsTheMarkOfATransfer() {
    assertThat(read("REDIS0010", END + "61".repeat(40))).isEmpty();
    assertThatThrownBy(() -> read("REDIS0010", END + "2a310d0a"))
        .hasMessageContaining("append-only");
  }
}
