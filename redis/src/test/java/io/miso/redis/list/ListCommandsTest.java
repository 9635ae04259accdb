package io.miso.redis.list;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.TestClients;
import io.miso.redis.Transcript;
import io.miso.redis.resp.Reply;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The replies in the transcripts are those of Valkey 8.0.1. */
class ListCommandsTest {

  @RegisterExtension
  final TestClients clients = new TestClients();

  @Test
  void pushesAndPops_workAtBothEnds_andTheLastPopDeletesTheKey() {
    Transcript.check("""
        LPUSHX l x => 0
        RPUSH l c d => 2
        LPUSH l b a => 4
        RPUSHX l e => 5
        LRANGE l 0 -1 => [a, b, c, d, e]
        LPOP l => a
        RPOP l 2 => [e, d]
        LPOP l 0 => []
        LPOP l -1 => ERR value is out of range, must be positive
        LPOP l 9 => [b, c]
        EXISTS l => 0
        LPOP l => nil
        """);
  }

  @Test
  void indexes_countFromBothEnds_andAreClamped() {
    Transcript.check("""
        RPUSH l a b c d => 4
        LRANGE l -100 1 => [a, b]
        LRANGE l 2 9223372036854775807 => [c, d]
        LRANGE l 3 1 => []
        LINDEX l -1 => d
        LINDEX l 4 => nil
        LSET l -4 A => OK
        LSET l 4 x => ERR index out of range
        LSET none 0 x => ERR no such key
        LTRIM l 0 -2 => OK
        LRANGE l 0 -1 => [A, b, c]
        LTRIM l 5 9 => OK
        LLEN l => 0
        """);
  }

  @Test
  void searches_respectDirectionAndLimits() {
    Transcript.check("""
        RPUSH l a b a c a => 5
        LPOS l a RANK 2 => 2
        LPOS l a RANK -1 COUNT 0 => [4, 2, 0]
        LPOS l a COUNT 0 MAXLEN 3 => [0, 2]
        LPOS l z => nil
        LPOS l a COUNT -1 => ERR COUNT can't be negative
        LINSERT l AFTER b x => 6
        LINSERT l BEFORE a y => 7
        LINSERT l BEFORE z y => -1
        LREM l -2 a => 2
        LRANGE l 0 -1 => [y, a, b, x, c]
        """);
  }

  @Test
  void move_changesNothingIfTheDestinationIsWrong_andRotationKeepsTheTtl() {
    Transcript.check("""
        RPUSH l a => 1
        ZADD z 1 m => 1
        LMOVE l z LEFT LEFT => WRONGTYPE Operation against a key holding the wrong kind of value
        EXPIREAT l 4000000000 => 1
        RPOPLPUSH l l => a
        EXPIRETIME l => 4000000000
        RPUSH l b => 2
        LMOVE l l LEFT RIGHT => a
        BLMOVE l other RIGHT LEFT 0 => a
        LRANGE l 0 -1 => [b]
        LRANGE other 0 -1 => [a]
        """);
  }

  @Test
  void multiKeyPops_useTheFirstListThatExists() {
    Transcript.check("""
        RPUSH l a b c d => 4
        LMPOP 2 none l RIGHT COUNT 2 => [l, [d, c]]
        BLMPOP 0 2 none l LEFT => [l, [a]]
        BRPOP none l 0 => [l, b]
        LMPOP 1 l LEFT => nil
        LMPOP 0 l LEFT => ERR numkeys should be greater than 0
        LMPOP 9223372036854775807 l LEFT => ERR syntax error
        LMPOP 1 l LEFT COUNT 0 => ERR count should be greater than 0
        """);
  }

  @Test
  void timeouts_areValidated_andAShortOneExpires() {
    Transcript.check("""
        BLPOP l x => ERR timeout is not a float or out of range
        BLPOP l -1 => ERR timeout is negative
        BLPOP l 1e100 => ERR timeout is out of range
        BLPOP l 0.0001 => nil
        MULTI => OK
        BLPOP l 0 => QUEUED
        BRPOPLPUSH l m 0 => QUEUED
        EXEC => [nil, nil]
        """);
  }

  @Test
  void blockedMove_ignoresAValueOfAnotherType() {
    TestClient writer = clients.connect();
    TestClient mover = clients.connect();
    mover.send("BLMOVE jobs taken LEFT LEFT 0");
    writer.awaitBlocked(1);
    Transcript.check(writer, """
        ZADD jobs 1 m => 1
        ZREM jobs m => 1
        RPUSH jobs a b => 2
        LRANGE taken 0 -1 => [a]
        """);
    assertThat(mover.next()).isEqualTo("a");
  }

  @Test
  void insertionWithoutAFreePosition_isAnError_untilTheListIsCopied() {
    TestClient client = clients.connect();
    client.call("RPUSH l start 0");
    int newest = 0;
    String reply = client.call("LINSERT l BEFORE 0 1");
    while (!reply.startsWith("ERR") && newest < 10_000) {
      newest++;
      reply = client.call("LINSERT l BEFORE " + newest + " " + (newest + 1));
      // Each insertion reads the whole list, so only the elements around the gap stay.
      if (newest % 50 == 0) {
        client.call("LTRIM l 0 1");
      }
    }
    long length = Long.parseLong(client.call("LLEN l"));
    assertThat(reply).startsWith("ERR cannot insert here");
    assertThat(client.call("COPY l copy")).isEqualTo("1");
    assertThat(client.reply("LINSERT copy BEFORE " + newest + " x"))
        .isEqualTo(Reply.of(length + 1));
  }
}
