package io.miso.sdk.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.typesafe.config.ConfigFactory;
import io.miso.node.MisoNode;
import io.miso.node.security.Authority;
import io.miso.node.settings.NodeSettings;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoBuilder;
import io.miso.sdk.MisoException;
import io.miso.sdk.Watch;
import io.miso.sdk.Watcher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What one function takes leaves enough to the others of its node. */
@Timeout(120)
final class FunctionLimitsTest {
  @TempDir
  private static Path directory;

  private static Authority authority;
  private static MisoNode node;

  @BeforeAll
  static void start() throws IOException {
    authority = Authority.create(directory.resolve("ca"), "edge");
    String settings = """
        miso {
          grpc.port = 0
          storage.mode = none
          discovery.methods = [config]
          sessions { per-function = 2, watches-per-function = 1 }
          security { directory = "%s", peer-host = 127.0.0.1, peer-port = 0 }
        }
        """.formatted(authority.node("one"));
    node = MisoNode.start(
        NodeSettings.from(ConfigFactory.parseString(settings).withFallback(ConfigFactory.load())));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static MisoBuilder builder(String function) {
    Path token = directory.resolve(function + ".token");
    try {
      if (!Files.exists(token)) {
        Authority.write(token, authority.function(function, List.of(), List.of(), null));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Miso.builder()
        .tokenFile(token)
        .environment(Map.of())
        .host(node.host())
        .port(node.port())
        .function(function)
        .connectTimeout(Duration.ofSeconds(60))
        .callTimeout(Duration.ofSeconds(60));
  }

  @Test
  void sessions() {
    try (Miso first = builder("greedy").connect();
        Miso second = builder("greedy").connect()) {
      // Unlike connect(), a call fails at the first refusal, so no timeout has to pass.
      try (Miso third = builder("greedy").build()) {
        assertThatExceptionOfType(MisoException.Unavailable.class)
            .isThrownBy(() -> third.statefulObject().getPNCounter("sum").add(1))
            .withMessageContaining("miso.sessions.per-function");
      }
      try (Miso modest = builder("modest").connect()) {
        assertThat(modest.statefulObject().getPNCounter("sum").add(1)).isEqualTo(1);
      }
      assertThat(first.statefulObject().getPNCounter("sum").add(1)).isEqualTo(1);
      assertThat(second.statefulObject().getPNCounter("sum").add(1)).isEqualTo(2);
    }
    // Their places are free again.
    builder("greedy").connect().close();
  }

  @Test
  void watches() {
    try (Miso miso = builder("watching").connect();
        Miso other = builder("watching").connect();
        Miso modest = builder("glancing").connect()) {
      Told first = new Told(miso);
      assertThat(first.value()).isEqualTo(0L);
      assertThat(new Told(other).value())
          .isInstanceOf(MisoException.LimitExceeded.class)
          .asString()
          .contains("miso.sessions.watches-per-function");
      assertThat(new Told(modest).value()).isEqualTo(0L);
      first.watch.close();
      // The node hears of its end a moment later.
      assertThat(Stream.generate(() -> new Told(other).value())
              .limit(1_000)
              .anyMatch(Long.valueOf(0)::equals))
          .isTrue();
    }
  }

  /** What a watch tells first: a value, or why there is none. */
  private static final class Told implements Watcher<Long> {
    private final CompletableFuture<Object> first = new CompletableFuture<>();
    private final Watch watch;

    Told(Miso miso) {
      watch = miso.statefulObject().getPNCounter("sum").watch(this);
    }

    @Override
    public void changed(Long value) {
      first.complete(value);
    }

    @Override
    public void ended(MisoException why) {
      first.complete(why);
    }

    Object value() {
      return first.join();
    }
  }
}
