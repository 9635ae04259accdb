package io.miso.redis.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.TestClients;
import io.miso.redis.resp.Reply;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class BlockingTest {

  @RegisterExtension
  final TestClients clients = new TestClients();

  private final TestClient redis = clients.connect();
  private final TestClient other = clients.connect();

  @Test
  void blockedClients_areServedInOrder_beforeThePushersNextCommand() {
    TestClient second = clients.connect();
    redis.send("BLPOP q 0");
    other.awaitBlocked(1);
    second.send("BLPOP q 0");
    other.awaitBlocked(2);

    other.sendRaw("RPUSH q a b c\r\nLLEN q\r\n");

    assertThat(List.of(other.next(), other.next())).containsExactly("3", "1");
    assertThat(redis.next()).isEqualTo("[q, a]");
    assertThat(second.next()).isEqualTo("[q, b]");
  }

  @Test
  void commandsBehindABlockedOne_waitForItsTimeout() {
    redis.sendRaw("BLPOP q 0.01\r\nPING\r\n");

    assertThat(redis.read()).isEqualTo(Reply.NULL_ARRAY);
    assertThat(redis.next()).isEqualTo("PONG");
  }

  @Test
  void unblockedMove_wakesTheClientOfItsDestination() {
    TestClient mover = clients.connect();
    redis.send("BLPOP done 0");
    mover.send("BLMOVE q done LEFT LEFT 0");
    other.awaitBlocked(2);

    other.call("RPUSH q job");

    assertThat(redis.next()).isEqualTo("[done, job]");
  }

  @Test
  void clientOfAnotherType_doesNotHoldUpTheOthers() {
    clients.connect().send("BZPOPMIN q 0");
    other.awaitBlocked(1);
    redis.send("BLPOP q 0");
    other.awaitBlocked(2);

    other.call("RPUSH q a");

    assertThat(redis.next()).isEqualTo("[q, a]");
    other.awaitBlocked(1);
  }

  @Test
  void disconnectedClient_takesNoElement() {
    redis.send("BLPOP q 0");
    other.awaitBlocked(1);
    redis.close();
    other.awaitBlocked(0);

    other.call("RPUSH q a");

    assertThat(other.call("LLEN q")).isEqualTo("1");
  }

  @Test
  void clientUnblock_endsTheWaitWithAnError() {
    String id = redis.call("CLIENT ID");
    redis.send("BLPOP q 0");
    other.awaitBlocked(1);

    assertThat(other.call("CLIENT UNBLOCK " + id + " ERROR")).isEqualTo("1");

    assertThat(redis.next()).startsWith("UNBLOCKED");
    assertThat(other.call("CLIENT UNBLOCK " + id)).isEqualTo("0");
  }
}
