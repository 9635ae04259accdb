package io.miso.node.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.endpoint.http.HttpNode.Reply;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** No pop loses its element to the size limit of a response. */
final class HttpPopsTest {
  @RegisterExtension
  static final HttpNode NODE =
      new HttpNode("limits { value-bytes = 50 KiB, request-bytes = 70 KiB }");

  private static final String JOB = "x".repeat(40_000);
  private static final String POP = "{'type':'List','name':'jobs','op':'popFront'}";
  private static final String READ = "{'type':'List','name':'jobs','op':'get'}";

  private static void push(String function, Value element, int count) {
    CrdtKey jobs = new CrdtKey(ObjectKey.defaultOf(function), "jobs", CrdtType.LIST);
    for (int i = 0; i < count; i++) {
      NODE.node()
          .operations()
          .change(jobs, new Update.Push(element, false))
          .toCompletableFuture()
          .join();
    }
  }

  private static Reply batch(String function, String operations) {
    return NODE.post(function + "/-/batch", "{'operations':[" + operations + "]}");
  }

  private static String times(int count, String operation) {
    return String.join(",", Collections.nCopies(count, operation));
  }

  @Test
  void batchThatPopsTooMuch_appliesNothing() {
    push("many", Value.of(JOB), 6);

    assertThat(batch("many", times(6, POP)).body())
        .contains("limit-exceeded", "'status':409", "'field':'operations[3]'", "'applied':false");
    for (int i = 0; i < 2; i++) {
      assertThat(batch("many", times(3, POP)).body())
          .isEqualTo("{'results':[" + times(3, "{'value':'" + JOB + "'}") + "]}");
    }
  }

  @Test
  void readsThatExceedTheResponse_failWithoutThePop() {
    push("reads", Value.of(JOB), 1);

    Reply reply = batch("reads", times(6, READ) + "," + POP);

    assertThat(reply.status()).isEqualTo(200);
    assertThat(reply.body()).contains("result-too-large").endsWith("{'value':'" + JOB + "'}]}");
  }

  @Test
  void elementWhoseEscapesExceedTheResponse_isReturned() {
    push("escapes", Value.of("\1".repeat(40_000)), 2);
    String popped = "{'value':'" + "\\u0001".repeat(40_000) + "'}";

    assertThat(NODE.post("escapes/-/List/jobs/popFront", "").body()).isEqualTo(popped);
    assertThat(batch("escapes", POP).body()).isEqualTo("{'results':[" + popped + "]}");
  }

  @Test
  void elementThatExceedsTheLimitAlone_stays() {
    push("one", Value.array(List.of(Value.of("€".repeat(49_000)))), 1);

    assertThat(NODE.post("one/-/List/jobs/popFront", "").body())
        .contains("limit-exceeded", "'applied':false");
    assertThat(NODE.node()
            .operations()
            .lookup(ObjectKey.defaultOf("one"), "jobs")
            .toCompletableFuture()
            .join())
        .hasValueSatisfying(list -> assertThat(list.entryCount()).isOne());
  }
}
