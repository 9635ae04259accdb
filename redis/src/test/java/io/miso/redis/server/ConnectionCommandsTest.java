package io.miso.redis.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.TestClients;
import io.miso.redis.TestNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class ConnectionCommandsTest {

  @RegisterExtension
  final TestClients clients = new TestClients();

  private final TestClient redis = clients.connect();
  private final TestClient other = clients.connect();

  @Test
  void hello_switchesTheProtocolBeforeItsOwnReply() {
    assertThat(redis.call("HELLO 3 SETNAME worker")).startsWith("{server, ").contains("proto, 3");
    assertThat(redis.call("CLIENT GETNAME")).isEqualTo("worker");
    assertThat(redis.call("HELLO 4")).startsWith("NOPROTO");
    assertThat(redis.call("HELLO 2")).startsWith("[server, ");
  }

  @Test
  void unknownCommandsAndSubcommands_getTheErrorsOfRedis() {
    assertThat(redis.call("nope a b"))
        .isEqualTo("ERR unknown command 'nope', with args beginning with: 'a' 'b' ");
    assertThat(redis.call("client nope"))
        .isEqualTo("ERR unknown subcommand 'nope'. Try CLIENT HELP.");
    assertThat(redis.call("CLIENT"))
        .isEqualTo("ERR wrong number of arguments for 'client' command");
    assertThat(redis.call("client|id")).startsWith("ERR unknown command");
    assertThat(redis.call("\u00e9", "\r\n")).startsWith("ERR unknown command");
  }

  @Test
  void quit_ignoresTheRestOfThePipeline() {
    redis.sendRaw("QUIT\r\nSET k v\r\n");

    assertThat(redis.next()).isEqualTo("OK");
    assertThat(redis.isClosedByServer()).isTrue();
    assertThat(other.call("GET k")).isEqualTo("nil");
  }

  @Test
  void protocolError_followsTheEarlierReplies_andClosesTheConnection() {
    redis.sendRaw("PING\r\n*1\r\nPING\r\n");

    assertThat(redis.next()).isEqualTo("PONG");
    assertThat(redis.next()).isEqualTo("ERR Protocol error: expected '$', got 'P'");
    assertThat(redis.isClosedByServer()).isTrue();
  }

  @Test
  void httpRequest_isClosedBeforeItsBody() {
    redis.sendRaw("POST / HTTP/1.1\r\nHost: localhost\r\n\r\nSET k v\r\n");

    assertThat(redis.isClosedByServer()).isTrue();
    assertThat(other.call("GET k")).isEqualTo("nil");
  }

  @Test
  void clientReply_skipsOneReplyOrAll() {
    redis.sendRaw(
        "CLIENT REPLY SKIP\r\nINCR n\r\nINCR n\r\nCLIENT REPLY OFF\r\nINCR n\r\nCLIENT REPLY ON\r\nGET n\r\n");

    assertThat(List.of(redis.next(), redis.next(), redis.next())).containsExactly("2", "OK", "3");
  }

  @Test
  void clientListAndKill_reachOnlyTheCallersFunction() {
    try (TestClient stranger = TestClient.isolated()) {
      assertThat(redis.call("CLIENT LIST").lines()).hasSize(2);

      assertThat(redis.call("CLIENT KILL ID " + stranger.call("CLIENT ID"))).isEqualTo("0");
      assertThat(redis.call("CLIENT KILL TYPE normal")).isEqualTo("1");

      assertThat(other.isClosedByServer()).isTrue();
      assertThat(stranger.call("PING")).isEqualTo("PONG");
    }
  }

  @Test
  void commands_countAsOperationsOfTheNode() {
    long before = operations();
    redis.call("SET k v");

    assertThat(operations()).isGreaterThan(before);
  }

  private static long operations() {
    return TestNode.shared()
        .node()
        .operations()
        .status()
        .toCompletableFuture()
        .join()
        .getOperations();
  }
}
