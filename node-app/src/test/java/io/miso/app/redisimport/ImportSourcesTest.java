package io.miso.app.redisimport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.app.terminal.ProgressLine;
import io.miso.node.security.Authority;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Imports from sources other than a plain primary with all permissions. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ImportSourcesTest {
  private static final String HOST = "127.0.0.1";
  private static final String DENIED = "-NOPERM no permissions";
  private static final List<?> ENTRIES =
      List.of(List.of("1-0", List.of("f", "one")), List.of("2-0", List.of("f", "two")));

  private final ByteArrayOutputStream notes = new ByteArrayOutputStream();
  private final List<ScriptedServer> servers = new ArrayList<>();
  private RedisNode node;

  @BeforeAll
  void start() {
    node = new RedisNode(Map.of());
  }

  @AfterAll
  void stop() throws IOException {
    node.close();
    for (ScriptedServer server : servers) {
      server.close();
    }
  }

  private ScriptedServer server(String key, Map<String, ?> script) throws IOException {
    ScriptedServer server =
        new ScriptedServer(new ServerSocket(0, 0, InetAddress.getLoopbackAddress()), key, script);
    servers.add(server);
    return server;
  }

  private RedisImport.Result run(String from, String... more) {
    notes.reset();
    String[] words = Stream.concat(
            Stream.of("--from", from, "--to", node.url("f")), Stream.of(more))
        .toArray(String[]::new);
    return CommandLine.populateCommand(new RedisImportOptions(), words)
        .run(
            Map.of(),
            new ProgressLine(new PrintStream(notes, true, StandardCharsets.UTF_8), false));
  }

  private void assertIncomplete(String from, String reason) {
    assertThat(run(from).isComplete()).isFalse();
    assertThat(notes.toString(StandardCharsets.UTF_8)).contains(reason);
  }

  @Test
  void sentinelWithoutAPassword_leadsToTheChosenPrimary() throws IOException {
    ScriptedServer primary = server("monitored", Map.of("AUTH pw", "OK"));
    String url = server(
            "none",
            Map.of(
                "HELLO",
                List.of("mode", "sentinel"),
                "SENTINEL MASTERS",
                List.of(List.of("name", "a"), List.of("name", "b")),
                "SENTINEL GET-MASTER-ADDR-BY-NAME b",
                List.of(HOST, "" + primary.port())))
        .url()
        .replace("//", "//pw@");

    assertThatThrownBy(() -> run(url)).hasMessageContainingAll("[a, b]", "--sentinel-master");
    assertThat(run(url, "--sentinel-master", "b").isComplete()).isTrue();
    assertThat(node.client("f").call("GET", "monitored")).isEqualTo("value");
  }

  @Test
  void cluster_isCopiedFromAllShards_orIsIncomplete() throws IOException {
    List<?> own = List.of(0, 99, List.of(HOST, server("none", Map.of()).port(), "a"));
    List<?> other = List.of(100, 16_383, List.of("", server("second", Map.of()).port(), "b"));

    assertThat(run(shard(List.of(own, other)))).isEqualTo(new RedisImport.Result(2, 0, 0));
    assertThat(node.client("f").call("EXISTS", "first", "second")).isEqualTo(2L);
    assertIncomplete(shard(List.of(other)), "100 hash slots");
    assertIncomplete(shard(DENIED), "only the shard");
  }

  private String shard(Object slots) throws IOException {
    return server(
            "first",
            Map.of("INFO", "redis_mode:cluster", "CLUSTER MYID", "a", "CLUSTER SLOTS", slots))
        .url();
  }

  @Test
  void replica_isCompleteOnlyIfItIsKnownToBeSynchronized() throws IOException {
    assertThat(run(server("k", Map.of("INFO", "master_link_status:up")).url()).isComplete())
        .isTrue();
    assertIncomplete(
        server("k", Map.of("INFO", "master_link_status:down")).url(), "not synchronized");
    assertIncomplete(
        server("k", Map.of("INFO", DENIED, "HELLO", List.of("role", "replica"))).url() + "/0",
        "Allow INFO");
  }

  @Test
  void fieldWithATtl_isFoundWithoutInfo() throws IOException {
    for (Object ttls : List.of(List.of(5_000), DENIED)) {
      ScriptedServer source = server(
          "hash",
          Map.of(
              "INFO",
              DENIED,
              "TYPE",
              "hash",
              "HSCAN",
              List.of("0", List.of("f", "v")),
              "HPTTL",
              ttls));

      assertIncomplete(source.url() + "/0", "key 'hash'");
    }
    assertThat(node.client("f").call("EXISTS", "hash")).isEqualTo(0L);
  }

  @Test
  void otherOmissions_areNamed() throws IOException {
    assertIncomplete(server("k", Map.of("SELECT", "OK")).url() + "/20", "database 20");
    assertIncomplete(server("k", Map.of("INFO", "number_of_libraries:1")).url(), "Lua libraries");
    assertIncomplete(
        server("k", Map.of("INFO", "db0:keys=1,expires=1", "TIME", List.of("1", "0")))
            .url(),
        "clocks");
    assertIncomplete(
        server("k", Map.of("MEMORY", 1 << 29, "STRLEN", 1 << 29)).url(), "536870912 bytes");
  }

  @Test
  void source_isAskedForInfoOnce() throws IOException {
    ScriptedServer source = server("once", Map.of("INFO", List.of("role:master").iterator()));

    assertThat(run(source.url())).isEqualTo(new RedisImport.Result(1, 0, 0));
  }

  /** Returns a source with the stream {@code s} of the {@link #ENTRIES}. */
  private String stream(Map<String, ?> script) throws IOException {
    Map<String, Object> all = new HashMap<>(Map.of("EXISTS", 0, "TYPE", "stream"));
    Stream.of("XRANGE", "XPENDING", "XINFO").forEach(command -> all.put(command, List.of()));
    all.put("XRANGE s 0 + COUNT 500", ENTRIES);
    all.put("XINFO STREAM s", List.of("last-generated-id", "2-0"));
    all.putAll(script);
    return server("s", all).url();
  }

  private static List<?> groupAt(String id) {
    return List.of(List.of("name", "g", "last-delivered-id", id, "lag", 1));
  }

  private void assertUnread(List<?> entries) {
    assertThat(node.client("f").call("XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", ">"))
        .isEqualTo(List.of(List.of("s", entries)));
  }

  @Test
  void lateEntryOfAnOlderNode_staysUnread_andItsGroupIsNamed() throws IOException {
    String old = stream(Map.of(
        "INFO", "miso_max_value_bytes:1000",
        "XRANGE s - 2-0 COUNT 1", ENTRIES.subList(0, 1),
        "XINFO GROUPS s", groupAt("2-0")));

    assertIncomplete(old, "its group 'g' may get the entries after 0-0 and up to 2-0 again");
    assertUnread(ENTRIES);
  }

  @Test
  void lateEntriesThatANodeDoesNotList_stayUnread_andTheirGroupIsNamed() throws IOException {
    String source = stream(Map.of(
        "INFO", "miso_max_value_bytes:1000\nmiso_stream_import:1",
        "XINFO UNREAD s g", "-ERR unknown subcommand",
        "XINFO POSITION s g", "1-0",
        "XINFO GROUPS s", groupAt("2-0")));

    assertIncomplete(source, "its group 'g' may get the entries after 1-0 and up to 2-0 again");
    assertUnread(ENTRIES.subList(1, 2));
  }

  /** If the group stays at the first entry, the second is pending because of {@code XGROUP SETID}. */
  @ParameterizedTest
  @CsvSource({"2-0, 1", "1-0, 2"})
  void entryThatIsDeliveredDuringTheImport_isUnreadAndNotPending(String later, int pending)
      throws IOException {
    String source = stream(Map.of(
        "XINFO GROUPS s", List.of(groupAt("1-0"), groupAt(later)).iterator(),
        "XPENDING", List.of(List.of("1-0", "c", 0, 1), List.of("2-0", "c", 0, 1))));

    assertThat(run(source).isComplete()).isTrue();
    assertThat((List<?>) node.client("f").call("XPENDING", "s", "g", "-", "+", 9))
        .hasSize(pending);
    assertUnread(ENTRIES.subList(1, 2));
  }

  @Test
  void memberTtlsOfKeyDb_areKeptForFields_andNamedForSortedSets() throws IOException {
    List<?> page = List.of("0", List.of("brief", "1", "plain", "2"));
    Map<String, ?> script = Map.of(
        "TYPE",
        List.of("hash", "zset").iterator(),
        "HSCAN",
        page,
        "ZSCAN",
        page,
        "PTTL",
        -2,
        "PTTL members",
        -1,
        "PTTL members brief",
        3_600_000,
        "PTTL members plain",
        -1);
    String url = server("members", script).url();

    assertThat(run(url).isComplete()).isTrue();
    assertThat(node.client("f").call("HPERSIST", "members", "FIELDS", 2, "brief", "plain"))
        .hasToString("[1, -1]");
    assertIncomplete(url, "its members lack their TTLs");
  }

  @Test
  void librariesThatAreNeitherCountedNorListed_areNamed() throws IOException {
    assertIncomplete(
        server("k", Map.of("FUNCTION", DENIED)).url(), "Lua libraries were not imported");
  }

  @Test
  void nodeThatIsCatchingUp_isRefusedAsASource() throws IOException {
    String url = server("k", Map.of("INFO", "miso_max_value_bytes:1", "DBSIZE", "-LOADING wait"))
        .url();

    assertThatThrownBy(() -> run(url)).hasMessageContaining("LOADING");
  }

  @Test
  void tls_presentsTheClientCertificate_andChecksTheServer(@TempDir Path directory)
      throws Exception {
    char[] password = "secret".toCharArray();
    KeyStore store = selfSigned(directory, password);
    String certificate =
        pem(directory.resolve("crt"), "CERTIFICATE", store.getCertificate("own").getEncoded());
    String key = pem(
        directory.resolve("key"), "PRIVATE KEY", store.getKey("own", password).getEncoded());
    try (ScriptedServer source = new ScriptedServer(mutualTls(store, password), "k", Map.of())) {
      String url = source.url().replace("redis:", "rediss:");
      String[] all = {"--cacert", certificate, "--cert", certificate, "--key", key};

      assertThat(run(url, all)).isEqualTo(new RedisImport.Result(1, 0, 0));
      assertThatThrownBy(() -> run(url, "--cacert", certificate))
          .hasMessageContaining("--cert and --key");
      assertThatThrownBy(() -> run(url)).hasMessageContaining("certification path");
      assertThatThrownBy(() -> run(url.replace(HOST, "localhost"), all))
          .hasMessageContaining("matching localhost");
    }
  }

  private static KeyStore selfSigned(Path directory, char[] password) throws Exception {
    List<String> command = new ArrayList<>(
        List.of(Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
    command.add("-J-XX:TieredStopAtLevel=1");
    command.addAll(
        List.of("-genkeypair -alias own -keyalg EC -dname CN=source -keystore store".split(" ")));
    command.addAll(List.of("-ext", "san=ip:" + HOST, "-storepass", new String(password)));
    assertThat(new ProcessBuilder(command).directory(directory.toFile()).start().waitFor())
        .isZero();
    return KeyStore.getInstance(directory.resolve("store").toFile(), password);
  }

  private static String pem(Path file, String label, byte[] content) throws IOException {
    Authority.write(
        file,
        "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----"
            .formatted(label, Base64.getMimeEncoder().encodeToString(content)));
    return file.toString();
  }

  private static ServerSocket mutualTls(KeyStore store, char[] password) throws Exception {
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, password);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    SSLServerSocket listener = (SSLServerSocket)
        tls.getServerSocketFactory().createServerSocket(0, 0, InetAddress.getLoopbackAddress());
    listener.setNeedClientAuth(true);
    return listener;
  }
}
