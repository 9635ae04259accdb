package io.miso.node.transport;

import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Carries the input of an HTTP/1 connection through Akka's server to an {@link Http1Server}, as the
 * body of one endless request, the envelope (docs/adr/0046-http-api.md).
 *
 * @param path the envelope's path, which no client can guess
 * @param inputBytes completes with the length of the input if the client closes its side
 */
record Http1Tunnel(
    ConnectionGuard.Connection connection, String path, CompletableFuture<Long> inputBytes) {

  Http1Tunnel(ConnectionGuard.Connection connection) {
    this(connection, "/" + UUID.randomUUID(), new CompletableFuture<>());
  }

  /** Returns the bytes that precede the client's. */
  byte[] envelopeHead() {
    return ("POST " + path + " HTTP/1.1\r\nHost: miso\r\nContent-Length: 99999999999999999\r\n\r\n")
        .getBytes(StandardCharsets.US_ASCII);
  }
}
