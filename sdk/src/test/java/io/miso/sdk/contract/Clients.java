package io.miso.sdk.contract;

import io.miso.sdk.Miso;
import io.miso.sdk.MisoBuilder;
import java.util.Map;

/** Remote clients whose timeouts allow for a cold JVM on a busy machine. */
final class Clients {

  private Clients() {}

  static MisoBuilder of(int port, String function) {
    return Miso.builder()
        .environment(Map.of())
        .host("127.0.0.1")
        .port(port)
        .function(function)
        .connectTimeout(Wait.PATIENCE)
        .callTimeout(Wait.PATIENCE);
  }
}
