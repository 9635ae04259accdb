package io.miso.app.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.app.export.Content.ExportedCrdt;
import io.miso.app.export.LineReading.Malformed;
import io.miso.sdk.Element;
import io.miso.sdk.binding.CrdtKind;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExportReaderTest {
  private static final String FIRST = "{\"format\":\"miso-export\",\"version\":1}\n";
  private static final long LONGEST = 10_000;

  private static ExportedCrdt read(String text) throws IOException {
    return read(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
  }

  private static ExportedCrdt read(InputStream in) throws IOException {
    try (ExportReader reader = new ExportReader(in, LONGEST)) {
      return (ExportedCrdt) Objects.requireNonNull(reader.next());
    }
  }

  private static String line(String type, String value) {
    return "{\"function\":\"f\",\"object\":\"o\",\"name\":\"n\",\"type\":\"%s\",\"value\":%s}\n"
        .formatted(type, value);
  }

  @Test
  void membersInAnyOrder_blankLinesAndBreaksInALine_areTheSame() throws IOException {
    ExportedCrdt expected = new ExportedCrdt(
        4, "f", "o", "n", CrdtKind.GCOUNTER, new Content.Count(1000), Expiry.UNKNOWN);
    assertThat(
            read(
                "\n{\"version\":1.0,\"format\":\"miso-export\"}\n\n"
                    + "{\"value\":1E3,\"type\":\"GCounter\",\n \"name\":\"n\",\"object\":\"o\",\"function\":\"f\"}"))
        .isEqualTo(expected);
  }

  @Test
  void withoutAnObject_itIsTheDefaultOne() throws IOException {
    assertThat(read("{\"function\":\"abc\",\"name\":\"n\",\"type\":\"EWFlag\",\"value\":true}")
            .object())
        .isEqualTo("ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  }

  /** As a node writes it into MISO_EXPORT_DIR: no first line, and a state. */
  @Test
  void fileOfANode_isRead() throws IOException {
    ExportedCrdt crdt = read(line("GSet", "[{\"base64\":\"AAEC\"},{\"number\":\"x\"}]")
        .replace("}\n", ",\"state\":\"Chg\"}\n"));
    assertThat(crdt.content())
        .isEqualTo(new Content.Elements(
            Set.of(Element.of(new byte[] {0, 1, 2}), Element.ofObject(Map.of("number", "x")))));
  }

  @Test
  void fileOfANode_withTextThatMayBeANumber_isNotGuessedAt() {
    assertThatThrownBy(() -> read(line("LWWRegister", "\"NaN\"")))
        .isInstanceOf(Malformed.class)
        .hasMessageStartingWith("line 1: value: \"NaN\" may be text or a number");
  }

  @Test
  void withItsFirstLine_textIsText() throws IOException {
    assertThat(read(FIRST + line("LWWRegister", "\"NaN\"")).content())
        .isEqualTo(new Content.One(Optional.of(Element.of("NaN"))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "GCounter|-1|value of a GCounter must not be negative",
        "PNCounter|1.5|value of a counter must be a whole number",
        "PNCounter|9223372036854775808|value of a counter must be a whole number",
        "PNCounter|12345678901234567890|the number 12345678901234567890 cannot be stored without losing digits",
        "LWWRegister|1E400|the number 1E400 cannot be stored without losing digits",
        "PNCounter|\"5\"|value of a counter must be a whole number",
        "EWFlag|1|value of a flag must be true or false",
        "GSet|\"a\"|value must be an array",
        "GSet|[null]|value must not be null",
        "GSet|[{\"base64\":\"!\"}]|value: {\"base64\":...} is not valid Base64",
        "GSet|[{\"number\":\"5\"}]|value: {\"number\":...} must hold",
        "LWWRegister|\"\\ud800\"|3: value: contains a lone surrogate",
        "Set|[]|unknown type 'Set'; use one of MVRegister, ORSet,",
        "ORMap|[{\"key\":1,\"type\":\"BoundedCounter\",\"value\":1}]|value[0]: a map cannot hold a BoundedCounter",
        "ORMap|[{\"key\":1,\"type\":\"EWFlag\"}]|value is missing",
        "ORMap|[{\"key\":1,\"type\":\"EWFlag\",\"value\":true},{\"key\":1.0,\"type\":\"EWFlag\",\"value\":true}]|value[1] has the same key and type",
        "GSet|[1,]|not valid JSON",
        "GSet|[1],\"expiresAt\":1900000000|expiresAt must be a timestamp with a time zone",
        "GSet|[1],\"expiresAt\":\"2030-01-01T00:00\"|expiresAt must be a timestamp with a time zone",
        "BoundedCounter|1,\"expiresAt\":\"2030-01-01T00:00Z\"|a BoundedCounter cannot expire",
        "ORMap|[{\"key\":1,\"type\":\"ORMap\",\"value\":[{\"key\":1,\"type\":\"EWFlag\",\"value\":true,\"expiresAt\":\"2030-01-01T00:00Z\"}]}]|a field of a nested map cannot have its own expiry",
        "GSet|[1|not valid JSON"
      })
  void whatCannotBeMeant_isRefusedWithTheLineAndTheReason(
      String type, String value, String reason) {
    assertThatThrownBy(() -> read(FIRST + "\n" + line(type, value)))
        .isInstanceOf(Malformed.class)
        .hasMessageStartingWith("line 3: ")
        .hasMessageContaining(reason);
  }

  @Test
  void otherFilesAndVersions_areRefused() {
    assertThatThrownBy(() -> read("")).hasMessageContaining("the file is empty");
    assertThatThrownBy(() -> read("function,object\nf,o\n")).hasMessageStartingWith("line 1: ");
    assertThatThrownBy(() -> read("[{}]")).hasMessageContaining("expected a JSON object");
    assertThatThrownBy(() -> read(FIRST.replace(":1", ":2")))
        .hasMessageContaining("must be the number 1");
    assertThatThrownBy(() -> read(FIRST.replace("miso-", "")))
        .hasMessageContaining("the format is not miso-export");
    assertThatThrownBy(() -> read(line("EWFlag", "true").replace("name", "nmae")))
        .hasMessageContaining("'nmae'");
    assertThatThrownBy(() -> read(line("EWFlag", "true,\"value\":false")))
        .hasMessageContaining("Duplicate");
  }

  /** The input never ends. */
  @Test
  void lineBeyondTheLimit_isRefusedBeforeItTakesTheMemory() {
    InputStream endless = new InputStream() {
      @Override
      public int read() {
        return 'a';
      }
    };
    InputStream start =
        new ByteArrayInputStream((FIRST + "{\"function\":\"").getBytes(StandardCharsets.UTF_8));
    assertThatThrownBy(() -> read(new SequenceInputStream(start, endless)))
        .isInstanceOf(Malformed.class)
        .hasMessage("line 2: longer than 10000 bytes; raise the limit with --max-line-size");
  }
}
