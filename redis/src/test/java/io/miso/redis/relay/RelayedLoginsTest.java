package io.miso.redis.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.security.Authority;
import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RelayedLoginsTest {

  @Test
  void primary_appliesThePermissionsOfTheClientsToken(@TempDir Path directory) throws IOException {
    Authority authority = Authority.create(directory.resolve("ca"), "edge");
    try (TestNode primary = TestNode.start(settings(authority, "a"));
        TestNode relaying = primary.startPeer(settings(authority, "b"));
        TestClient writer = relaying.connect();
        TestClient reader = relaying.connect();
        TestClient operator = relaying.connect()) {
      assertThat(writer.call("SET k v")).startsWith("NOAUTH");
      writer.call("AUTH", "redis", authority.function("redis", List.of(), List.of(), null));
      reader.call("AUTH", "redis", authority.function("report", List.of("redis"), List.of(), null));
      operator.call("AUTH", "redis", authority.function("admin", List.of(), List.of("*"), null));

      writer.callUntil("SET k v", "OK"::equals);
      assertThat(writer.call("CONFIG RESETSTAT")).startsWith("NOPERM");
      assertThat(reader.call("GET k")).isEqualTo("v");
      assertThat(reader.call("SET k other")).startsWith("NOPERM");
      assertThat(reader.call("EVAL", "return redis.call('DEL', 'k')", "0"))
          .contains("no permissions");
      assertThat(operator.call("CONFIG RESETSTAT")).isEqualTo("OK");
      assertThat(operator.call("INFO server"))
          .contains("tcp_port:" + primary.port().address().port());
    }
  }

  private static Map<String, Object> settings(Authority authority, String name) throws IOException {
    return Map.of(
        "miso.node-name",
        name,
        "miso.functions.primaries",
        List.of("redis=a"),
        "miso.security.directory",
        authority.node(name).toString(),
        "miso.security.peer-host",
        "127.0.0.1",
        "miso.security.peer-port",
        0);
  }
}
