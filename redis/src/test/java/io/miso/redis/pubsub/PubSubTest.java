package io.miso.redis.pubsub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.replication.broadcast.Topic;
import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import io.miso.redis.resp.RedisException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PubSubTest {
  private final String function = TestNode.newFunction();
  private final TestClient subscriber = TestNode.shared().connect(function);
  private final TestClient publisher = TestNode.shared().connect(function);

  @AfterEach
  void close() {
    subscriber.close();
    publisher.close();
  }

  @Test
  void message_reachesTheChannelAndEachMatchingPattern() {
    assertThat(subscriber.call("SUBSCRIBE news")).isEqualTo("[subscribe, news, 1]");
    assertThat(subscriber.call("PSUBSCRIBE n* x*")).isEqualTo("[psubscribe, n*, 2]");
    assertThat(subscriber.next()).isEqualTo("[psubscribe, x*, 3]");

    assertThat(publisher.call("PUBLISH news hello")).isEqualTo("2");
    assertThat(subscriber.next()).isEqualTo("[message, news, hello]");
    assertThat(subscriber.next()).isEqualTo("[pmessage, n*, news, hello]");
    assertThat(publisher.call("PUBSUB NUMSUB news other")).isEqualTo("[news, 1, other, 0]");
    assertThat(publisher.call("PUBSUB NUMPAT")).isEqualTo("2");
    assertThat(publisher.call("PUBSUB CHANNELS n*")).isEqualTo("[news]");
  }

  @Test
  void shardChannels_areSeparateFromChannelsAndPatterns() {
    subscriber.call("PSUBSCRIBE *");
    assertThat(subscriber.call("SSUBSCRIBE news")).isEqualTo("[ssubscribe, news, 1]");

    assertThat(publisher.call("SPUBLISH news hello")).isEqualTo("1");
    assertThat(subscriber.next()).isEqualTo("[smessage, news, hello]");
    assertThat(publisher.call("PUBSUB CHANNELS")).isEqualTo("[]");
    assertThat(subscriber.call("SUNSUBSCRIBE")).isEqualTo("[sunsubscribe, news, 0]");
    assertThat(subscriber.call("UNSUBSCRIBE")).isEqualTo("[unsubscribe, nil, 1]");
  }

  @Test
  void anotherFunction_neitherSeesNorReachesTheSubscribers() {
    subscriber.call("SUBSCRIBE news");
    try (TestClient stranger = TestClient.isolated()) {
      assertThat(stranger.call("PUBLISH news secret")).isEqualTo("0");
      assertThat(stranger.call("PUBSUB CHANNELS")).isEqualTo("[]");
    }
    publisher.call("PUBLISH news own");
    assertThat(subscriber.next()).isEqualTo("[message, news, own]");
  }

  @Test
  void reset_endsAllSubscriptions() {
    subscriber.call("SUBSCRIBE news");
    subscriber.call("PSUBSCRIBE n*");
    subscriber.call("RESET");

    assertThat(publisher.call("PUBLISH news hello")).isEqualTo("0");
  }

  @Test
  void transaction_countsItsOwnSubscriptions_andPublishesAfterItsReply() {
    subscriber.call("HELLO 3");
    Stream.of("MULTI", "SUBSCRIBE a", "SUBSCRIBE b", "UNSUBSCRIBE a", "PUBLISH b hello")
        .forEach(subscriber::call);

    assertThat(subscriber.call("EXEC"))
        .startsWith("[[subscribe, a, 1], [subscribe, b, 2], [unsubscribe, a, 1], ");
    assertThat(subscriber.next()).isEqualTo("[message, b, hello]");
    assertThat(publisher.call("PUBSUB CHANNELS")).isEqualTo("[b]");
  }

  @Test
  void script_publishesAfterItsReply() {
    subscriber.call("HELLO 3");
    subscriber.call("SUBSCRIBE news");

    assertThat(subscriber.call("EVAL", "return redis.call('publish', 'news', 'hello')", "0"))
        .isEqualTo("1");
    assertThat(subscriber.next()).isEqualTo("[message, news, hello]");
  }

  @Test
  void localCommand_raisesOnlyTheSelectedEvents() {
    publisher.call("CONFIG SET notify-keyspace-events KEg");
    subscriber.call("PSUBSCRIBE __key*");
    Stream.of("SELECT 2", "SET k v", "DEL k").forEach(publisher::call);

    assertThat(subscriber.next()).isEqualTo("[pmessage, __key*, __keyspace@2__:k, del]");
    assertThat(subscriber.next()).isEqualTo("[pmessage, __key*, __keyevent@2__:del, k]");
  }

  @Test
  void commandBeyondALimit_subscribesToNothing() {
    String longest = "x".repeat(Topic.MAX_NAME_BYTES);
    assertThat(subscriber.call("SUBSCRIBE", "a", longest + "x"))
        .startsWith("ERR the channel or pattern is longer");
    assertThat(subscriber.call(many("PSUBSCRIBE", "*" + "x".repeat(200) + "*", 400)))
        .startsWith("ERR too many patterns");
    assertThat(subscriber.call(many("SUBSCRIBE", "", 200_000)))
        .startsWith("ERR too many subscriptions");

    assertThat(publisher.call("PUBSUB CHANNELS")).isEqualTo("[]");
    assertThat(publisher.call("PUBSUB NUMPAT")).isEqualTo("0");
  }

  private static String[] many(String command, String prefix, int count) {
    return Stream.concat(Stream.of(command), IntStream.range(0, count).mapToObj(i -> prefix + i))
        .toArray(String[]::new);
  }

  @ParameterizedTest
  @CsvSource({"KA, AK", "Eg$lshzxetd, AE", "mnEgx, gxnEm", "AnK, AnK", "'', ''"})
  void eventSelection_hasOneCanonicalForm(String letters, String canonical) {
    assertThat(EventSelection.parse(letters).letters()).isEqualTo(canonical);
  }

  @Test
  void unknownEventClass_isRefused() {
    assertThatThrownBy(() -> EventSelection.parse("KEq")).isInstanceOf(RedisException.class);
  }
}
