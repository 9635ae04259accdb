package io.miso.redis.tracking;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.redis.TestClient;
import io.miso.redis.TestClients;
import io.miso.redis.TestNode;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TrackingTest {
  @RegisterExtension
  final TestClients clients = new TestClients();

  private final TestClient reader = clients.connect();
  private final TestClient writer = clients.connect();

  @BeforeEach
  void useResp3() {
    reader.call("HELLO 3");
  }

  private static void run(TestClient client, String... commands) {
    Stream.of(commands).forEach(each -> assertThat(client.call(each)).doesNotStartWith("ERR"));
  }

  /** Asserts the messages that the reader has got so far. */
  private void assertMessages(String... expected) {
    reader.send("ECHO end");
    assertThat(Stream.generate(reader::next).takeWhile(each -> !each.equals("end")))
        .containsExactly(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET k 2", "DEL k", "EXPIRE k 100", "RENAME k other", "SWAPDB 0 1"})
  void change_invalidatesAKeyThatWasRead_once(String change) {
    run(writer, "SET k 1");
    run(reader, "CLIENT TRACKING ON", "GET k");
    run(writer, change, "SET k 3", "SET unread 1");

    assertMessages("[invalidate, [k]]");
  }

  @Test
  void otherFunction_invalidatesNothing_andCannotBeATarget() {
    run(reader, "CLIENT TRACKING ON", "GET k");
    try (TestClient other = TestClient.isolated()) {
      run(other, "SET k 1", "FLUSHALL");
      assertThat(reader.call("CLIENT TRACKING ON REDIRECT " + other.call("CLIENT ID")))
          .contains("does not exist");
    }
    assertMessages();
  }

  @Test
  void peersWrite_andExpiry_invalidate() {
    try (TestNode one = TestNode.start(Map.of());
        TestNode two = one.startPeer(Map.of());
        TestClient here = one.connect();
        TestClient there = two.connect()) {
      run(here, "HELLO 3", "CLIENT TRACKING ON", "GET k");
      run(there, "SET k 1");
      assertThat(here.next()).isEqualTo("[invalidate, [k]]");

      run(here, "CLIENT TRACKING OFF");
      run(here, "CLIENT TRACKING ON BCAST NOLOOP PREFIX late", "SET late 1 PX 50");
      assertThat(here.next()).isEqualTo("[invalidate, [late]]");
    }
  }

  @Test
  void expiryOfAFieldThatAnSdkWrote_invalidates() {
    run(reader, "CLIENT TRACKING ON BCAST");
    Update assign = new Update.RegisterAssign(Value.of("v"));
    updateField("lasting", assign);
    updateField("brief", new Update.Lasting(assign, new Update.Expire(200, true)));

    assertThat(Stream.generate(reader::next).limit(3)).containsOnly("[invalidate, [m]]");
    assertThat(writer.call("HKEYS m")).isEqualTo("[lasting]");
  }

  private void updateField(String name, Update update) {
    CrdtKey key = new CrdtKey(ObjectKey.database(clients.function(), 0), "m", CrdtType.OR_MAP);
    Field field = new Field(Value.of(name), CrdtType.LWW_REGISTER);
    TestNode.shared()
        .node()
        .operations()
        .update(key, new Update.MapUpdate(field, update))
        .toCompletableFuture()
        .join();
  }

  @Test
  void transactionThatReadsAndThenWrites_getsTheInvalidationAfterItsReply() {
    run(reader, "CLIENT TRACKING ON", "MULTI", "GET k", "SET k 1");

    assertThat(reader.call("EXEC")).isEqualTo("[nil, OK]");
    assertMessages("[invalidate, [k]]");
  }

  @Test
  void noLoop_hidesOwnWrites_andKeepsTheKeyTracked() {
    run(reader, "CLIENT TRACKING ON NOLOOP", "GET k", "SET k 1");
    assertMessages();
    run(writer, "SET k 2");
    assertMessages("[invalidate, [k]]");
  }

  @Test
  void optIn_tracksTheNextCommandOrTransaction() {
    run(reader, "CLIENT TRACKING ON OPTIN", "CLIENT CACHING YES", "GET a", "GET b");
    run(reader, "CLIENT CACHING YES", "MULTI", "PTTL c", "GET d", "EXEC", "GET e");
    run(reader, "MULTI", "GET f", "CLIENT CACHING YES", "GET g", "EXEC", "GET h");
    run(writer, "MSET a 1 b 1 c 1 d 1 e 1 f 1 g 1 h 1");

    assertMessages(
        "[invalidate, [a]]", "[invalidate, [c]]", "[invalidate, [d]]", "[invalidate, [g]]");
  }

  @Test
  void optOut_skipsTheNextCommand() {
    run(reader, "CLIENT TRACKING ON OPTOUT", "CLIENT CACHING NO", "GET a", "GET b");
    run(writer, "MSET a 1 b 1");

    assertMessages("[invalidate, [b]]");
  }

  @Test
  void broadcast_sendsOneMessagePerPrefixAndTransaction() {
    run(reader, "CLIENT TRACKING ON BCAST PREFIX a: PREFIX b:");
    run(writer, "MSET a:1 1 b:1 1 c:1 1 a:2 1");

    assertMessages("[invalidate, [a:1, a:2]]", "[invalidate, [b:1]]");
  }

  @Test
  void flush_invalidatesEverythingInOneMessage() {
    run(writer, "MSET a 1 b 1");
    run(reader, "CLIENT TRACKING ON", "MGET a b");
    run(writer, "FLUSHDB");

    assertMessages("[invalidate, nil]");
    assertThat(writer.call("INFO stats")).contains("tracking_total_keys:0");
  }

  @Test
  void redirect_reachesASubscriber_andReportsItsEnd() {
    TestClient target = clients.connect();
    String id = target.call("CLIENT ID");
    run(target, "SUBSCRIBE __redis__:invalidate");
    run(reader, "CLIENT TRACKING ON REDIRECT " + id, "MGET a b");
    run(writer, "SET a 1");
    assertThat(target.next()).isEqualTo("[message, __redis__:invalidate, [a]]");

    run(writer, "CLIENT KILL ID " + id, "SET b 1");
    assertMessages("[tracking-redir-broken, " + id + "]");
    assertThat(reader.call("CLIENT INFO")).contains("flags=tR ", "redir=" + id);
  }

  @ParameterizedTest
  @ValueSource(strings = {"CLIENT TRACKING OFF", "RESET"})
  void endOfTracking_freesTheTable(String command) {
    run(reader, "CLIENT TRACKING ON", "GET k", command);

    assertThat(writer.call("INFO")).contains("tracking_clients:0", "tracking_total_keys:0");
  }

  @Test
  void keyLimit_invalidatesTheOldestKeys() {
    run(reader, "CLIENT TRACKING ON", "MGET a b c");
    run(writer, "CONFIG SET tracking-table-max-keys 2");
    assertMessages("[invalidate, [a]]");
    run(reader, "GET d");
    assertMessages("[invalidate, [b]]");
  }

  @Test
  void memoryLimit_shortensOnlyTheLargestTable() {
    run(reader, "CLIENT TRACKING ON", "GET oldest");
    String padding = "x".repeat(1 << 20);
    long keys = Tracking.MAX_BYTES / ((long) Character.BYTES * padding.length()) + 1;
    try (TestClient greedy = TestClient.isolated()) {
      // A RESP2 client gets no messages.
      run(greedy, "CLIENT TRACKING ON");
      LongStream.range(0, keys).forEach(key -> greedy.call("EXISTS", key + padding));

      String tracked =
          greedy.call("INFO stats").replaceAll("(?s).*tracking_total_keys:(\\d+).*", "$1");
      assertThat(Long.parseLong(tracked)).isBetween(1L, keys - 1);
    }
    assertMessages();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ON | ON BCAST | switch BCAST mode",
        "ON OPTIN | ON OPTOUT | switch OPTIN/OPTOUT mode",
        "ON BCAST PREFIX ab | ON BCAST PREFIX a | overlaps with an existing prefix",
        "OFF | ON BCAST PREFIX a PREFIX ab | overlaps with another provided prefix",
        "OFF | ON PREFIX a | requires BCAST",
        "OFF | ON OPTIN OPTOUT | both OPTIN and OPTOUT",
        "OFF | ON BCAST OPTIN | not compatible",
        "OFF | ON REDIRECT | syntax error",
        "OFF | MAYBE | syntax error"
      })
  void invalidOptions_changeNothing(String first, String second, String error) {
    run(reader, "CLIENT TRACKING " + first);
    String before = reader.call("CLIENT TRACKINGINFO");

    assertThat(reader.call("CLIENT TRACKING " + second)).startsWith("ERR").contains(error);
    assertThat(reader.call("CLIENT TRACKINGINFO")).isEqualTo(before);
  }

  @Test
  void prefixesOfAClient_areLimited() {
    assertThat(reader.call(
            "CLIENT TRACKING ON BCAST" + " PREFIX a".repeat(TrackingOptions.MAX_PREFIXES + 1)))
        .contains("at most 1024 prefixes");
    assertThat(reader.call(
            "CLIENT TRACKING ON BCAST PREFIX " + "a".repeat(TrackingOptions.MAX_PREFIX_BYTES + 1)))
        .contains("at most 256 bytes");
  }
}
