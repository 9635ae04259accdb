package io.miso.node.trigger;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.miso.crdt.AppendLog;
import io.miso.crdt.Dot;
import io.miso.crdt.LogId;
import io.miso.crdt.LogProgress;
import io.miso.crdt.ORSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.TriggerSpec;
import io.miso.node.TestNodes;
import io.miso.node.operation.KeyNames;
import io.miso.node.settings.TriggerSpecs;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CloudEventsTest {
  private static final String SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

  private final CloudEvents events = new CloudEvents(
      TriggerSpecs.checked(TriggerSpec.newBuilder()
          .setFunction("my pos")
          .setKeys("*")
          .setUrl("http://127.0.0.1/")
          .setSecret(SECRET)
          .build()),
      TestNodes.settings("cluster-name = edge"));

  @Test
  void signature_matchesTheVectorOfStandardWebhooks() {
    assertThat(events.signature(
            "msg_p5jXN8AQM9LWM0D4loKWxJek",
            "1614265330",
            ByteString.copyFromUtf8("{\"test\": 2432232314}")))
        .isEqualTo("v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
  }

  @Test
  void anyKeyAndEntryId_giveAValidEvent() {
    Key key = new Key("db0", KeyNames.escaped(new byte[] {'a', '\r', '\n', '"', -1}));
    LogProgress.Item item = new LogProgress.Item(
        new Dot(new ReplicaId(1, 2, 3), 1),
        new AppendLog.Entry(LogId.MAX, Value.array(List.of(Value.of("value"), Value.of("tea")))));

    assertThat(
            events.request(List.of(new Event.Added(key, "1", item)), 0).body().toStringUtf8())
        .contains(
            "\"source\":\"/miso/edge/my%20pos\"",
            "\"subject\":\"a%0D%0A\\\"",
            "\"keyBase64\":\"YQ0KIv8=\"",
            "\"value\":{\"value\":\"tea\"}")
        .doesNotContain("\"time\"", "\n");
  }

  @Test
  void retryAfter_takesSecondsOrADate_upToAnHour() {
    assertThat(Stream.of("7", "Thu, 01 Jan 1970 00:01:00 GMT", "999999999", "soon", "-1", "")
            .map(header -> Verdict.of(429, header, 0).pauseMs()))
        .containsExactly(7_000L, 60_000L, 3_600_000L, 0L, 0L, 0L);
  }

  @Test
  void state_hasItsValueInPlace() {
    ORSet set = ORSet.empty().add(new ReplicaId(1, 2, 3), Value.of("thé")).state();
    Event event = new Event.Changed(new Key("db0", "cart"), "1", KeyState.ofValue(set, 0));

    assertThat(events.request(List.of(event), 0).body().toStringUtf8())
        .endsWith(",\"value\":[\"thé\"]}}");
  }
}
