package io.miso.node.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

final class ClientWarmUpTest {
  private static final byte[] EMPTY_SETTINGS_FRAME = {0, 0, 0, 4, 0, 0, 0, 0, 0};
  private static final int TIMEOUT_MS = 60_000;

  @Test
  void wildcardAddress_isDialledOnLoopback_andClosedAfterTheHandshake() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      server.setSoTimeout(TIMEOUT_MS);

      ClientWarmUp.connectTo(new InetSocketAddress(server.getLocalPort()));

      try (Socket client = server.accept()) {
        client.setSoTimeout(TIMEOUT_MS);
        client.getOutputStream().write(EMPTY_SETTINGS_FRAME);
        assertThat(client.getInputStream().readAllBytes())
            .asString(ISO_8859_1)
            .startsWith("PRI * HTTP/2.0");
      }
    }
  }
}
