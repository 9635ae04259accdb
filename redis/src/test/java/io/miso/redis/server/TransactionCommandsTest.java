package io.miso.redis.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.TestClient;
import io.miso.redis.TestClients;
import io.miso.redis.TestNode;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class TransactionCommandsTest {

  @RegisterExtension
  final TestClients clients = new TestClients();

  private final TestClient redis = clients.connect();
  private final TestClient other = clients.connect();

  private String exec(String... commands) {
    assertThat(redis.call("MULTI")).isEqualTo("OK");
    Stream.of(commands).forEach(command -> assertThat(redis.call(command)).isEqualTo("QUEUED"));
    return redis.call("EXEC");
  }

  @Test
  void errorInsideExec_keepsTheOtherCommands() {
    assertThat(exec("SET k a", "INCR k", "APPEND k b"))
        .isEqualTo("[OK, ERR value is not an integer or out of range, 2]");
    assertThat(redis.call("EXEC")).isEqualTo("ERR EXEC without MULTI");
  }

  @Test
  void authForAnotherFunctionInsideExec_discardsTheTransaction() {
    assertThat(exec("AUTH " + TestNode.newFunction() + " any", "SET k v")).startsWith("EXECABORT");

    assertThat(other.call("GET k")).isEqualTo("nil");
  }

  @Test
  void errorWhileQueueing_abortsTheTransaction() {
    redis.call("MULTI");
    redis.call("SET k v");
    assertThat(redis.call("GET")).isEqualTo("ERR wrong number of arguments for 'get' command");

    assertThat(redis.call("EXEC")).startsWith("EXECABORT");
    assertThat(redis.call("GET k")).isEqualTo("nil");
  }

  @Test
  void selectInsideExec_appliesToLaterCommands_andOutlastsTheTransaction() {
    assertThat(exec("SET k zero", "SELECT 1", "SET k one")).isEqualTo("[OK, OK, OK]");

    assertThat(redis.call("GET k")).isEqualTo("one");
    assertThat(other.call("GET k")).isEqualTo("zero");
  }

  @Test
  void writeToAWatchedKey_failsOnlyTheNextExec() {
    redis.call("WATCH k");
    other.call("SET k theirs");

    assertThat(exec("SET k mine")).isEqualTo("nil");
    assertThat(exec("GET k")).isEqualTo("[theirs]");
  }

  @Test
  void writeToTheSameNameElsewhere_doesNotFailExec() {
    redis.call("WATCH k");
    other.call("SELECT 1");
    other.call("SET k v");
    try (TestClient stranger = TestClient.isolated()) {
      stranger.call("SET k v");
    }

    assertThat(exec("PING")).isEqualTo("[PONG]");
  }

  @Test
  void expiryOfAWatchedKey_failsExec() {
    redis.call("SET k v PX 300");
    redis.call("WATCH k");
    boolean wasWatchedInTime = redis.call("EXISTS k").equals("1");
    other.callUntil("EXISTS k", "0"::equals);

    assertThat(exec("PING")).isIn(wasWatchedInTime ? List.of("nil") : List.of("nil", "[PONG]"));
  }

  @Test
  void writeOfAnSdk_failsExec() {
    redis.call("WATCH k");
    CrdtKey key = new CrdtKey(ObjectKey.database(clients.function(), 0), "k", CrdtType.PNCOUNTER);
    TestNode.shared().node().operations().add(key, 1).toCompletableFuture().join();

    assertThat(exec("PING")).isEqualTo("nil");
  }

  @Test
  void reset_endsTheTransactionAndTheWatches() {
    redis.call("WATCH k");
    redis.call("MULTI");
    assertThat(redis.call("RESET")).isEqualTo("RESET");
    redis.call("AUTH", clients.function(), "unused");
    other.call("SET k v");

    assertThat(exec("PING")).isEqualTo("[PONG]");
  }
}
