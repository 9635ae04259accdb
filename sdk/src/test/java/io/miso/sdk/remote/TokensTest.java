package io.miso.sdk.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.typesafe.config.ConfigFactory;
import io.miso.node.MisoNode;
import io.miso.node.security.Authority;
import io.miso.node.settings.NodeSettings;
import io.miso.sdk.CrdtList;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoBuilder;
import io.miso.sdk.MisoException;
import io.miso.sdk.PNCounter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Functions that have to prove which they are, over real connections. */
@Timeout(120)
final class TokensTest {
  @TempDir
  static Path shared;

  private static Authority authority;
  private static Path files;
  private static MisoNode node;

  @BeforeAll
  static void start() throws Exception {
    authority = Authority.create(shared.resolve("ca"), "edge");
    files = authority.node("one");
    String settings = """
        miso {
          grpc.port = 0
          management-port = 0
          storage.mode = none
          discovery.methods = [config]
          functions.check-interval = 100 ms
          security { directory = "%s", peer-host = 127.0.0.1, peer-port = 0, reread-interval = 100 ms }
        }
        """.formatted(files);
    node = MisoNode.start(
        NodeSettings.from(ConfigFactory.parseString(settings).withFallback(ConfigFactory.load())));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static Path token(String name, List<String> reads) throws Exception {
    Path file = Files.createTempFile(shared, name, ".token");
    return Files.writeString(file, authority.function(name, reads, List.of(), null) + "\r\n");
  }

  private static MisoBuilder builder(String function) {
    return Miso.builder()
        .environment(Map.of())
        .host(node.host())
        .port(node.port())
        .function(function)
        .connectTimeout(Duration.ofSeconds(60))
        .callTimeout(Duration.ofSeconds(30));
  }

  @Test
  void functionWithoutAToken_isToldAtOnce() {
    assertThatExceptionOfType(MisoException.NotAllowed.class)
        .isThrownBy(() -> builder("orders").connect())
        .withMessageContaining("MISO_TOKEN_FILE");
    try (Miso miso = builder("orders").build()) {
      PNCounter counter = miso.statefulObject().getPNCounter("sum");
      assertThatExceptionOfType(MisoException.NotAllowed.class).isThrownBy(() -> counter.add(1));
    }
  }

  @Test
  void tokenOfAnotherFunction_readsWhatItIsGranted_andChangesNothing() throws Exception {
    Path orders = token("orders", List.of());
    Path reports = token("reports", List.of("orders"));
    try (Miso own = builder("orders").tokenFile(orders).connect();
        Miso other = builder("orders").tokenFile(reports).connect()) {
      own.statefulObject().getPNCounter("sum").add(5);
      PNCounter seen = other.statefulObject().getPNCounter("sum");
      assertThat(seen.getValue()).isEqualTo(5);
      assertThatExceptionOfType(MisoException.NotAllowed.class).isThrownBy(() -> seen.add(1));
      assertThat(seen.getValue()).isEqualTo(5);
      assertThatExceptionOfType(MisoException.NotAllowed.class)
          .isThrownBy(() -> other.statefulObject().deleteCrdt("sum"));
    }
    try (Miso own = builder("orders").replicaId("first").tokenFile(orders).connect();
        Miso other = builder("orders").replicaId("first").tokenFile(reports).connect()) {
      own.statefulObject().registerServerlessFunction();
      // It is no instance of the function, whatever it calls itself.
      other.statefulObject().unregisterServerlessFunction();
      assertThat(own.statefulObject().unregisterServerlessFunction()).isTrue();
    }
    assertThatExceptionOfType(MisoException.NotAllowed.class)
        .isThrownBy(() -> builder("books").tokenFile(reports).connect())
        .withMessageContaining("'reports' does not grant reading objects of 'books'");
  }

  @Test
  void tokenThatOnlyReads_neitherPopsNorRenews() throws Exception {
    try (Miso own = builder("queue").tokenFile(token("queue", List.of())).connect();
        Miso other =
            builder("queue").tokenFile(token("audit", List.of("queue"))).connect()) {
      own.statefulObject().getList("jobs").pushBack("a");
      CrdtList<String> jobs = other.statefulObject().getList("jobs");

      assertThatExceptionOfType(MisoException.NotAllowed.class).isThrownBy(jobs::popFront);
      assertThatExceptionOfType(MisoException.NotAllowed.class)
          .isThrownBy(() -> jobs.getAndRenew(Duration.ofHours(1)));
      assertThat(jobs.first(1)).containsExactly("a");
      assertThat(jobs.expiresAt()).isEmpty();
    }
  }

  @Test
  void sessionOfATokenThatIsRevoked_ends_andGoesOnWithANewOne() throws Exception {
    Path file = token("shop", List.of());
    String revoked = id(Files.readString(file));
    try (Miso miso = builder("shop").tokenFile(file).connect()) {
      PNCounter counter = miso.statefulObject().getPNCounter("sum");
      counter.add(1);
      Files.writeString(
          files.resolve("revoked"),
          revoked + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
      awaitEnd(counter);
      Files.move(token("shop", List.of()), file, StandardCopyOption.ATOMIC_MOVE);

      long until = System.nanoTime() + Duration.ofSeconds(20).toNanos();
      while (true) {
        try {
          assertThat(counter.getValue()).isEqualTo(1);
          return;
        } catch (MisoException.NotAllowed e) {
          assertThat(System.nanoTime()).isLessThan(until);
          Thread.sleep(50);
        }
      }
    }
  }

  /** A read that is in flight when the session ends waits for its whole timeout, so this does not wait for such a read. */
  private static void awaitEnd(PNCounter counter) throws InterruptedException {
    while (true) {
      try {
        counter.getValueAsync().toCompletableFuture().get(100, TimeUnit.MILLISECONDS);
        Thread.sleep(20);
      } catch (TimeoutException inFlight) {
        // The next read tells.
      } catch (ExecutionException refused) {
        assertThat(refused.getCause())
            .isInstanceOf(MisoException.NotAllowed.class)
            .hasMessageContaining("revoked");
        return;
      }
    }
  }

  private static String id(String token) {
    String claims = new String(
        Base64.getUrlDecoder().decode(token.split("\\.", -1)[1]), StandardCharsets.UTF_8);
    Matcher id = Pattern.compile("\"jti\":\"(\\w+)\"").matcher(claims);
    assertThat(id.find()).isTrue();
    return id.group(1);
  }

  @Test
  void fileThatOthersCanRead_isRefused_withWhatToDo() throws Exception {
    Path file = token("orders", List.of());
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> builder("orders").tokenFile(file).connect())
        .withMessageContaining("run 'chmod 600 " + file + "'");
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> builder("orders")
            .environment(Map.of("MISO_TOKEN_FILE", "/nowhere/token"))
            .connect())
        .withMessageContaining("MISO_TOKEN_FILE: /nowhere/token is missing");
  }
}
