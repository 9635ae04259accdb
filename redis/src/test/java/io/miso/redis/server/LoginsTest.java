package io.miso.redis.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.security.Authority;
import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A port that requires tokens and TLS. */
final class LoginsTest {

  @TempDir
  static Path directory;

  private static Authority authority;
  private static Path files;
  private static TestNode node;
  private static SSLContext tls;

  private final TestClient redis = connect();

  @BeforeAll
  static void start() throws IOException, GeneralSecurityException {
    authority = Authority.create(directory.resolve("ca"), "edge");
    files = authority.node("one");
    node = TestNode.start(Map.of(
        "miso.security.directory",
        files.toString(),
        "miso.security.peer-host",
        "127.0.0.1",
        "miso.security.peer-port",
        0,
        "miso.security.reread-interval",
        "100 ms",
        "miso.redis.tls.certificate",
        files.resolve("tls.crt").toString(),
        "miso.redis.tls.key",
        files.resolve("tls.key").toString()));
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    try (InputStream pem = Files.newInputStream(files.resolve("ca.crt"))) {
      trusted.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    tls = SSLContext.getInstance("TLS");
    tls.init(null, trust.getTrustManagers(), null);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @AfterEach
  void disconnect() {
    redis.close();
  }

  private static TestClient connect() {
    try {
      return new TestClient(tls.getSocketFactory()
          .createSocket(InetAddress.getLoopbackAddress(), node.port().address().port()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String token(String function, String... reads) throws IOException {
    return authority.function(function, List.of(reads), List.of(), null);
  }

  @Test
  void clientWithoutAToken_canOnlyAuthenticate() {
    assertThat(redis.call("GET k")).isEqualTo("NOAUTH Authentication required.");
    assertThat(redis.call("HELLO 3")).startsWith("NOAUTH");
    assertThat(redis.call("AUTH guess")).startsWith("WRONGPASS");

    redis.sendRaw("*2\r\n$4\r\nAUTH\r\n$20000\r\n");
    assertThat(redis.next()).isEqualTo("ERR Protocol error: unauthenticated bulk length");
  }

  @Test
  void tokenThatOnlyReads_cannotRedirectInvalidationsToAWriter() throws IOException {
    redis.call("AUTH", "shop", token("report", "shop"));
    try (TestClient other = connect()) {
      String command = "CLIENT TRACKING ON BCAST REDIRECT ";
      other.call("AUTH", "shop", token("shop"));
      assertThat(redis.call(command + other.call("CLIENT ID"))).startsWith("NOPERM");

      other.call("AUTH", "shop", token("report", "shop"));
      assertThat(redis.call(command + other.call("CLIENT ID"))).isEqualTo("OK");
    }
  }

  @Test
  void tokenWithoutAUser_isForTheDefaultFunction_untilReset() throws IOException {
    assertThat(redis.call("AUTH", token("shop"))).startsWith("WRONGPASS");
    assertThat(redis.call("AUTH", token("redis"))).isEqualTo("OK");
    assertThat(redis.call("SET k v")).isEqualTo("OK");

    redis.call("RESET");

    assertThat(redis.call("GET k")).startsWith("NOAUTH");
  }

  @Test
  void tokenThatOnlyReadsAFunction_cannotWriteIt() throws IOException {
    assertThat(redis.call("HELLO", "3", "AUTH", "shop", token("report", "shop")))
        .contains("proto, 3");

    assertThat(redis.call("GET k")).isEqualTo("nil");
    assertThat(redis.call("SET k v")).startsWith("NOPERM");
    assertThat(redis.call("CLIENT KILL TYPE normal")).startsWith("NOPERM");
    assertThat(redis.call("CONFIG SET proto-max-bulk-len 1048576")).startsWith("NOPERM");
    assertThat(List.of(
            "SLOWLOG GET", "SLOWLOG RESET", "CLIENT LIST", "LATENCY HISTOGRAM", "SAVE", "MONITOR"))
        .allSatisfy(command -> assertThat(redis.call(command)).startsWith("NOPERM"));
    assertThat(redis.call("CLIENT INFO")).contains("id=");
  }

  @Test
  void info_isNotReportedAsARefusal_unlikeAnOperatorsCommand() throws IOException {
    try (TestNode tolerant = TestNode.start(Map.of(
            "miso.security.directory",
            authority.node("two").toString(),
            "miso.security.peer-host",
            "127.0.0.1",
            "miso.security.peer-port",
            0,
            "miso.security.open-to",
            List.of("functions")));
        TestClient client = tolerant.connect()) {
      client.call("AUTH", "shop", token("shop"));

      assertThat(client.call("INFO")).contains("miso_peers");
      assertThat(tolerant.node().guard().tolerated()).isEmpty();

      client.call("CONFIG RESETSTAT");
      assertThat(tolerant.node().guard().tolerated()).hasSize(1);
    }
  }

  @Test
  void revokedToken_endsItsConnection() throws IOException {
    String token = token("shop");
    assertThat(redis.call("AUTH", "shop", token)).isEqualTo("OK");

    Files.writeString(files.resolve("revoked"), Authority.id(token) + "\n");

    assertThat(redis.isClosedByServer()).isTrue();
  }

  @Test
  void valueOfManyTlsRecords_arrivesIntact() throws IOException {
    String value = "0123456789".repeat(90_000);
    redis.call("AUTH", "large", token("large"));

    assertThat(redis.call("SET", "k", value)).isEqualTo("OK");
    assertThat(redis.call("GET k")).isEqualTo(value);
  }

  @Test
  void clientWithoutTls_isDisconnected() {
    try (TestClient plain = node.connect()) {
      plain.send("PING");

      assertThat(plain.isClosedByServer()).isTrue();
    }
  }
}
