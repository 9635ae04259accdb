package io.miso.spring;

import io.miso.sdk.RestoreMode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The client's properties. Spring's relaxed binding maps the SDK's variables to them, such as {@code
 * MISO_HOST_IP} to {@code miso.host-ip}.
 */
final class ClientProperties {
  enum Mode {
    DAEMON,
    EMBEDDED
  }

  private static final String MODE = "miso.mode";
  private static final String FUNCTION = "miso.function-name";
  private static final String REPLICA_ID = "miso.replica-id";
  private static final String HOST = "miso.host-ip";
  private static final String PORT = "miso.host-port";
  private static final String TOKEN_FILE = "miso.token-file";
  private static final String CONNECT_TIMEOUT = "miso.connect-timeout";
  private static final String CALL_TIMEOUT = "miso.call-timeout";
  private static final String RESTORE_MODE = "miso.restore.mode";

  static final List<String> NAMES = List.of(
      MODE,
      FUNCTION,
      REPLICA_ID,
      HOST,
      PORT,
      TOKEN_FILE,
      CONNECT_TIMEOUT,
      CALL_TIMEOUT,
      RESTORE_MODE);

  private final Binder binder;

  ClientProperties(Environment environment) {
    binder = Binder.get(environment);
  }

  Mode mode() {
    return read(MODE, Mode.class).orElse(Mode.DAEMON);
  }

  String function() {
    return text(FUNCTION)
        .or(() -> text("spring.application.name"))
        .orElseThrow(() -> new IllegalStateException(
            "the MISO function has no name; set miso.function-name or spring.application.name"));
  }

  Optional<String> replicaId() {
    return text(REPLICA_ID);
  }

  Optional<String> host() {
    return text(HOST);
  }

  Optional<Integer> port() {
    return read(PORT, Integer.class);
  }

  Optional<String> tokenFile() {
    return text(TOKEN_FILE);
  }

  Optional<Duration> connectTimeout() {
    return read(CONNECT_TIMEOUT, Duration.class);
  }

  Optional<Duration> callTimeout() {
    return read(CALL_TIMEOUT, Duration.class);
  }

  Optional<RestoreMode> restoreMode() {
    return read(RESTORE_MODE, RestoreMode.class);
  }

  private Optional<String> text(String name) {
    return read(name, String.class).filter(text -> !text.isBlank());
  }

  private <T> Optional<T> read(String name, Class<T> type) {
    return binder.bind(name, type).map(Optional::of).orElseGet(Optional::empty);
  }
}
