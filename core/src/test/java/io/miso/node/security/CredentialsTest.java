package io.miso.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.settings.InvalidSettingsException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node makes of its security directory. */
class CredentialsTest {
  private static final Instant NOW = Instant.parse("2026-12-01T00:00:00Z");

  @TempDir
  static Path shared;

  @TempDir
  Path scratch;

  private static Path one;
  private static Path two;
  private static Path other;

  @BeforeAll
  static void makeAuthorities() throws Exception {
    Authority authority = Authority.create(shared.resolve("ca"), "edge");
    one = authority.node("one");
    two = authority.node("two");
    other = TestCertificate.authorityOf("edge").nodeOf("edge", shared.resolve("other"));
  }

  private static void check(Path by, Path shown, Instant now) throws Exception {
    new PeerRule(Credentials.read(by, true, NOW))
        .check(Credentials.read(shown, true, NOW).chain(), now);
  }

  private Path copy(Path directory) throws IOException {
    Path copy = Files.createDirectory(scratch.resolve("copy"));
    for (String name : new String[] {"tls.crt", "tls.key", "ca.crt", "functions.pem"}) {
      Files.copy(
          directory.resolve(name),
          copy.resolve(name),
          java.nio.file.StandardCopyOption.COPY_ATTRIBUTES);
    }
    return copy;
  }

  @Test
  void nodesOfOneAuthority_acceptEachOther() throws Exception {
    check(one, two, NOW);
    check(two, one, NOW);
  }

  @Test
  void nodeOfAnotherAuthority_isRefused() {
    assertThatThrownBy(() -> check(one, other, NOW))
        .hasMessageContaining("is not signed by a CA in ca.crt");
  }

  @Test
  void nodeWithAnotherName_isRefused() throws Exception {
    Path node = TestCertificate.authorityOf("plant").nodeOf("plant", scratch.resolve("plant"));
    Files.writeString(
        node.resolve("ca.crt"),
        Files.readString(node.resolve("ca.crt")) + Files.readString(one.resolve("ca.crt")));

    assertThatThrownBy(() -> check(node, one, NOW))
        .hasMessageContaining(
            "it has [spiffe://edge/miso-node], and this node has [spiffe://plant/miso-node]");
  }

  @Test
  void certificateThatEnded_isRefused_andOneThatBeginsLaterIsNot() throws Exception {
    Instant end = Credentials.read(two, true, NOW).chain().get(0).getNotAfter().toInstant();
    check(one, two, end);
    assertThatThrownBy(() -> check(one, two, end.plusSeconds(1)))
        .hasMessageContaining("expired at");
    check(one, two, Instant.EPOCH);
  }

  @Test
  void revokedNode_isRefused_howeverItsNumberIsWritten() throws Exception {
    String serial =
        Credentials.serial(Credentials.read(two, true, NOW).chain().get(0).getSerialNumber());
    Path copy = copy(one);
    for (String line : new String[] {
      serial + "  # edge-2, stolen",
      "serial=00" + serial.toUpperCase(java.util.Locale.ROOT),
      "\ufeff0x" + serial + "\r",
      "  serial   " + serial,
      "Serial Number: " + new java.math.BigInteger(serial, 16) + " (0x" + serial + ")",
      '"' + serial + "\",",
      "\u200e" + ("0".repeat(serial.length() % 2) + serial).replaceAll("(..)", "$1 "),
      ("0".repeat(serial.length() % 2) + serial).replaceAll("(..)(?=.)", "$1:")
    }) {
      Files.writeString(copy.resolve("revoked"), "# stolen\n\n" + line + "\n");
      assertThatThrownBy(() -> check(copy, two, NOW)).as(line).hasMessageContaining("is revoked");
    }
    String token = Authority.of(shared.resolve("ca")).function("f", List.of(), List.of(), null);
    Files.writeString(copy.resolve("revoked"), "# stolen\n" + token);
    assertThatThrownBy(() -> Credentials.read(copy, true, NOW))
        .isInstanceOf(InvalidSettingsException.class)
        .hasMessageContaining("line 2 is neither")
        .hasMessageNotContaining(token.substring(0, 20));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16", "UTF-16LE", "UTF-32LE"})
  void filesThatAnEditorSaved_areReadAlike(String encoding) throws Exception {
    Path copy = copy(one);
    for (String name : new String[] {"tls.crt", "tls.key", "ca.crt", "functions.pem"}) {
      String text = Files.readString(copy.resolve(name), StandardCharsets.US_ASCII);
      Files.write(
          copy.resolve(name),
          ("\ufeffBag Attributes\n" + text)
              .replace("\n", "\r\n")
              .getBytes(Charset.forName(encoding)));
    }

    assertThat(Credentials.read(copy, true, NOW)).isEqualTo(Credentials.read(one, true, NOW));
    Files.writeString(copy.resolve("revoked"), "\ufeffa1\r\nb2\r\n", Charset.forName(encoding));
    assertThat(Credentials.read(copy, true, NOW).revoked().ids()).containsOnly("a1", "b2");
    byte[] saved = Files.readAllBytes(copy.resolve("revoked"));
    Files.writeString(copy.resolve("revoked"), new String(saved, StandardCharsets.UTF_8));
    assertThat(Credentials.read(copy, true, NOW).revoked().ids())
        .as("read as UTF-8 by another tool")
        .containsOnly("a1", "b2");
  }

  @Test
  void whatDoesNotFit_isNamedWithItsFile() throws Exception {
    Path copy = copy(one);
    Files.copy(
        other.resolve("tls.key"),
        copy.resolve("tls.key"),
        java.nio.file.StandardCopyOption.REPLACE_EXISTING,
        java.nio.file.StandardCopyOption.COPY_ATTRIBUTES);
    assertThatThrownBy(() -> Credentials.read(copy, true, NOW))
        .hasMessageContaining("tls.key does not match tls.crt");

    Files.setPosixFilePermissions(
        copy.resolve("tls.key"), PosixFilePermissions.fromString("rw-r--r--"));
    assertThatThrownBy(() -> Credentials.read(copy, true, NOW))
        .hasMessageContaining("run 'chmod 600 ");

    Files.delete(copy.resolve("tls.key"));
    assertThatThrownBy(() -> Credentials.read(copy, true, NOW))
        .hasMessageContaining("tls.key is missing");
  }
}
