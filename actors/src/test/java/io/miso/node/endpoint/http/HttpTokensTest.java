package io.miso.node.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.endpoint.http.HttpNode.Events;
import io.miso.node.endpoint.http.HttpNode.Reply;
import io.miso.node.security.Authority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The API of a node that requires tokens, from its start to its shutdown. */
final class HttpTokensTest {
  private static final String COUNTER = "orders/-/PNCounter/n";
  private static final String KEY = "Idempotency-Key: k";

  @Test
  void tokens_governRequestsAndWatches(@TempDir Path directory) throws IOException {
    Authority authority = Authority.create(directory.resolve("ca"), "edge");
    Path files = authority.node("one");
    String readerToken = authority.function("reports", List.of("orders"), List.of(), null);
    String reader = bearer(readerToken);
    String owner = bearer(authority.function("orders", List.of(), List.of(), null));
    String stranger = bearer(authority.function("other", List.of(), List.of(), null));
    try (HttpNode node = new HttpNode("""
        security.peer-port = 0
        security.peer-host = 127.0.0.1
        security.reread-interval = 100 ms
        functions.check-interval = 100 ms
        sessions.watches = 1
        security.directory = "%s"
        """.formatted(files))) {
      Reply anonymous = node.post(COUNTER + "/add", "");
      assertThat(anonymous.headers()).contains(" 401 ", "WWW-Authenticate: Bearer");
      assertThat(anonymous.body()).contains("Authorization: Bearer TOKEN");
      assertThat(node.get("openapi.json").body()).contains("'security':[{'bearer':[]}]");
      assertThat(
              node.post(COUNTER + "/add", "", owner, KEY, "Host: any.example").status())
          .isEqualTo(200);
      assertThat(node.post(COUNTER + "/add", "", reader, KEY).status()).isEqualTo(403);
      assertThat(node.get(COUNTER, reader).body()).isEqualTo("{'value':1}");
      for (String path : List.of(
          COUNTER,
          COUNTER + "/watch",
          "orders/objects",
          "orders/watch?name=s",
          "orders/indexes?name=s")) {
        assertThat(node.get(path, stranger).status()).isEqualTo(403);
      }
      assertThat(node.post("orders/query", "{'name':'s'}", stranger).status()).isEqualTo(403);
      assertThat(node.post("orders/query", "{'name':'s'}", reader).status()).isEqualTo(200);
      assertThat(node.post("orders/createIndex", "{'name':'s','fields':['/a']}", reader)
              .status())
          .isEqualTo(403);

      try (Events revoked = node.watch(COUNTER + "/watch", reader);
          Events remaining = node.watch(COUNTER + "/watch", owner)) {
        for (Events events : List.of(revoked, remaining)) {
          assertThat(events.next()).endsWith("'value':1}");
          assertThat(events.next()).isEqualTo("ready {}");
        }
        assertThat(node.get(COUNTER + "/watch", owner).body()).contains("429", "sessions.watches");

        Files.writeString(files.resolve("revoked"), Authority.id(readerToken));
        assertThat(revoked.next()).startsWith("error ").contains("unauthenticated");

        node.node().close();
        assertThat(remaining.next()).startsWith("error ").contains("shutting down");
      }
    }
  }

  private static String bearer(String token) {
    return "Authorization: Bearer " + token;
  }
}
