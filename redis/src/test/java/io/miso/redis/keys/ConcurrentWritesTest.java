package io.miso.redis.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import io.miso.redis.Transcript;
import io.miso.redis.resp.Reply;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The merge rules for keys, strings, hashes and sets. The two nodes exchange writes only when a test says so. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ConcurrentWritesTest {

  private static final Map<String, String> ON_REQUEST =
      Map.of("miso.replication.interval", "1 h", "miso.replication.repair-interval", "1 h");

  private static TestNode first;
  private static TestNode second;
  private static TestClient here;
  private static TestClient there;

  @BeforeAll
  static void start() {
    first = TestNode.start(ON_REQUEST);
    second = first.startPeer(ON_REQUEST);
    here = first.connect();
    there = second.connect();
    Transcript.check(here, "WAIT 1 0 => 1");
    Transcript.check(there, "WAIT 1 0 => 1");
  }

  @AfterAll
  static void stop() {
    here.close();
    there.close();
    second.close();
    first.close();
  }

  @AfterEach
  void flush() {
    given("FLUSHALL");
    expect("DBSIZE => 0");
  }

  @Test
  void increments_addUp() {
    given("SET n 10", "HSET h f 1");
    concurrently("INCRBY n 5", "INCRBYFLOAT n 0.5");
    concurrently("HINCRBYFLOAT h f 0.1", "HINCRBYFLOAT h f 0.2");
    expect("GET n => 15.5", "HGET h f => 1.3");
  }

  @Test
  void setOfANumber_keepsTheIncrementsThatItHasNotSeen() {
    given("INCRBY n 10");
    concurrently("SET n 100", "INCR n");
    expect("GET n => 101");
  }

  @Test
  void setOfText_winsOverAnIncrement() {
    given("INCRBY n 10");
    concurrently("SET n text", "INCR n");
    expect("GET n => text");
  }

  @Test
  void ttlOfAField_losesAgainstALaterOne_anAssignment_andARemoval_andCoversIncrements() {
    given("HSET h later 1 assigned 1 removed 1 counted 1");
    concurrently("HEXPIREAT h 4000000001 FIELDS 1 later", "HEXPIREAT h 4000000000 FIELDS 1 later");
    concurrently("HEXPIREAT h 4000000000 FIELDS 1 assigned", "HSET h assigned 2");
    concurrently("HEXPIREAT h 4000000000 FIELDS 1 removed", "HDEL h removed");
    concurrently("HEXPIREAT h 4000000000 FIELDS 1 counted", "HINCRBY h counted 1");
    expect(
        "HEXPIRETIME h FIELDS 4 later assigned removed counted => [4000000001, -1, -2, 4000000000]",
        "HMGET h assigned counted => [2, 2]");
  }

  @Test
  void delete_leavesOnlyTheConcurrentUpdate_withTheTtlThatItsWriterSaw() {
    given("INCRBY n 10", "HSET h a 1 b 2", "EXPIREAT h 4000000000");
    concurrently("DEL n", "INCR n");
    concurrently("DEL h", "HSET h b 3");
    expect("GET n => 1", "HGETALL h => [b, 3]", "EXPIRETIME h => 4000000000");
  }

  @Test
  void expire_doesNotReviveADeletedKey() {
    given("SET k v");
    concurrently("DEL k", "EXPIRE k 1000");
    expect("EXISTS k => 0");
    given("INCR k");
    expect("TTL k => -1");
  }

  @Test
  void laterExpiryTime_wins() {
    given("SET k v");
    concurrently("EXPIREAT k 5000000000", "EXPIREAT k 4000000000");
    expect("EXPIRETIME k => 5000000000");
  }

  @Test
  void addingAnExistingMember_winsOverItsRemoval() {
    given("SADD s a b");
    concurrently("SREM s a b", "SADD s a");
    expect("SMEMBERS s => [a]");
  }

  @Test
  void renamingACounterOnBothNodes_doesNotCountItTwice() {
    given("INCRBY current 7", "INCRBY previous 3", "HINCRBY h f 7", "HINCRBY g f 3");
    concurrently("RENAME current previous", "RENAME current previous");
    concurrently("RENAME h g", "RENAME h g");
    expect("GET previous => 7", "HGET g f => 7", "EXISTS current h => 0");
  }

  @Test
  void twoTypesUnderOneKey_showTheSameOne_andAreDeletedTogether() {
    given("SET k v");
    given("DEL k");
    concurrently("HSET k f v", "SADD k a");
    expect("TYPE k => set", "KEYS * => [k]");
    given("SREM k a");
    expect("EXISTS k => 0");
  }

  @ParameterizedTest
  @CsvSource({
    "SADD k a b, SREM k a, SREM k b",
    "HSET k a 1 b 2, HDEL k a, HDEL k b",
    "ZADD k 1 a 2 b, ZREM k a, ZPOPMAX k",
    "RPUSH k a b, LPOP k, RPOP k"
  })
  void removalsThatTogetherEmptyAKey_uncoverNoHiddenValue(String served, String one, String other) {
    given("SET k v");
    given("DEL k");
    // The first read fetches the key, and would otherwise bring the concurrent write.
    expect("EXISTS k => 0");
    concurrently(served, "PFADD k hidden");

    concurrently(one, other);

    expect("EXISTS k => 0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HSET $k f v",
        "INCR $k",
        "SADD $k a",
        "ZADD $k 1 a",
        "RPUSH $k a",
        "XADD $k * f v",
        "PFADD $k a"
      })
  void keyThatIsDeletedAndCreatedAgain_takesNoTtlOfItsPredecessor(String command) {
    String key = "again-" + command.substring(0, 4);
    String write = command.replace("$k", key);
    given(write);

    Transcript.check(there, "EXPIRE " + key + " 1000 => 1");
    Transcript.check(here, "DEL " + key + " => 1");
    given(write);

    expect("TTL " + key + " => -1");
  }

  @Test
  void keyThatExpiredAndIsCreatedAgain_takesAConcurrentTtl() {
    given("INCR window", "PEXPIRE window 1");
    here.callUntil("EXISTS window", "0"::equals);
    there.callUntil("EXISTS window", "0"::equals);

    concurrently("INCR window", "SET window 5 EXAT 4000000000");

    expect("EXPIRETIME window => 4000000000");
  }

  private static void given(String... commands) {
    for (String command : commands) {
      assertThat(here.reply(command)).isNotInstanceOf(Reply.Failure.class);
    }
    exchange();
  }

  private static void concurrently(String one, String other) {
    assertThat(here.reply(one)).isNotInstanceOf(Reply.Failure.class);
    assertThat(there.reply(other)).isNotInstanceOf(Reply.Failure.class);
    exchange();
  }

  private static void exchange() {
    first.sync();
    second.sync();
  }

  private static void expect(String... lines) {
    Transcript.check(here, String.join("\n", lines));
    Transcript.check(there, String.join("\n", lines));
  }
}
