package io.miso.redis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** These removals are so large that a worker computes them, and the command starts over. */
class LargeRemovalsTest {
  private static final int ELEMENTS = 200;

  /** Runs a command for each number. Its {@code #} stands for the number, and its {@code @} for a large element. */
  private static void fill(TestClient client, String command) {
    for (int i = 1; i <= ELEMENTS; i++) {
      String line = command.replace("@", "#" + "x".repeat(30_000)).replace("#", "" + i);
      assertThat(client.call(line.split(" "))).doesNotStartWith("ERR");
    }
  }

  @Test
  void ltrim_removesBothEnds() {
    try (TestClient client = TestClient.isolated()) {
      fill(client, "RPUSH list @");

      client.sendRaw("LTRIM list 90 99\r\nLLEN list\r\n");

      assertThat(client.next()).isEqualTo("OK");
      assertThat(client.next()).isEqualTo("10");
      assertThat(client.call("LINDEX list 0")).startsWith("91x");
    }
  }

  @Test
  void rangeRemoval_inATransaction_appliesEachCommandOnce() {
    try (TestClient client = TestClient.isolated()) {
      fill(client, "ZADD board # @");
      client.call("MULTI");
      client.call("INCR runs");
      client.call("ZREMRANGEBYRANK board 5 -6");
      client.call("ZCARD board");

      assertThat(client.call("EXEC")).isEqualTo("[1, 190, 10]");
      assertThat(client.call("ZCOUNT board 6 195")).isEqualTo("0");
    }
  }

  @Test
  void xadd_trimsOnlyIfItAppends_andWithinItsLimit() {
    try (TestClient client = TestClient.isolated()) {
      fill(client, "XADD log #-0 field @");

      assertThat(client.call("XADD log MAXLEN 5 7-0 field late")).startsWith("ERR The ID");
      assertThat(client.call("XLEN log")).isEqualTo("200");
      assertThat(client.call("XADD log MAXLEN ~ 5 LIMIT 190 3000-0 field value"))
          .isEqualTo("3000-0");
      assertThat(client.call("XLEN log")).isEqualTo("11");
    }
  }
}
