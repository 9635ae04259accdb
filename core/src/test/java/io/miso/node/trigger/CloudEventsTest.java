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
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CloudEventsTest {
  private static final String SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

  private static Webhooks.Request request(Event event, boolean isBinary) {
    return new CloudEvents(
            TriggerSpecs.checked(TriggerSpec.newBuilder()
                .setFunction("my pos")
                .setKeys("*")
                .setUrl("http://127.0.0.1/")
                .setSecret(SECRET)
                .setBinary(isBinary)
                .build()),
            TestNodes.settings("cluster-name = edge"))
        .request(List.of(event), false, 0);
  }

  private static String body(Webhooks.Request request) throws IOException {
    ByteString.Output bytes = ByteString.newOutput();
    request.body().writeTo(bytes);
    assertThat(request.length()).isEqualTo(bytes.size());
    return bytes.toByteString().toStringUtf8();
  }

  private static Event entry(String key, Value value) {
    return new Event.Added(
        new Key("till", key),
        "1",
        new LogProgress.Item(
            new Dot(new ReplicaId(1, 2, 3), 1),
            new AppendLog.Entry(LogId.MAX, Value.array(List.of(Value.of("value"), value)))));
  }

  @Test
  void binaryMode_hasTheDataAsItsBody_andEncodedAttributesAsHeaders() throws IOException {
    Webhooks.Request request = request(entry("é \"5%\"\n🍵", Value.of("tea")), true);

    assertThat(body(request)).startsWith("{\"object\":\"till\"").endsWith("\"value\":\"tea\"}");
    assertThat(request.headers())
        .containsEntry("content-type", "application/json")
        .containsEntry("ce-type", "io.miso.entry.added")
        .containsEntry("ce-subject", "%C3%A9%20%225%25%22%250A%F0%9F%8D%B5")
        .containsEntry("ce-id", request.headers().get("webhook-id"))
        .containsEntry("ce-webhooksignature", request.headers().get("webhook-signature"));
    assertThat(request(entry("é".repeat(500), Value.of(1)), true).headers())
        .doesNotContainKey("ce-subject");
  }

  @Test
  void binaryMode_quotesTheIntegersThatJavaScriptRounds() throws IOException {
    Value numbers = Value.array(
        List.of(Value.of((1L << 53) - 1), Value.of(1L << 53), Value.of(Long.MIN_VALUE)));
    ORSet set = ORSet.empty().add(new ReplicaId(1, 2, 3), numbers).state();
    Event event = new Event.Changed(new Key("db0", "ids"), "1", KeyState.ofValue(set, 0));

    assertThat(body(request(event, true)))
        .contains("[9007199254740991,\"9007199254740992\",\"-9223372036854775808\"]");
    assertThat(body(request(event, false)))
        .contains("[9007199254740991,9007199254740992,-9223372036854775808]");
  }

  @Test
  void bodyThatIsNotBuffered_matchesItsLengthAndSignature() throws IOException {
    Webhooks.Request request = request(entry("scan", Value.of("\0".repeat(1 << 20))), true);
    ByteString sent = ByteString.copyFromUtf8(body(request));

    assertThat(sent.size()).isGreaterThan(6 << 20);
    assertThat(request.headers())
        .containsEntry(
            "webhook-signature",
            SignedBody.of(SignedBody.signer(SECRET), "1", "0", sent::writeTo).signature());
  }

  @Test
  void signature_matchesTheVectorOfStandardWebhooks() {
    assertThat(SignedBody.of(
                SignedBody.signer(SECRET),
                "msg_p5jXN8AQM9LWM0D4loKWxJek",
                "1614265330",
                ByteString.copyFromUtf8("{\"test\": 2432232314}")::writeTo)
            .signature())
        .isEqualTo("v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
  }

  @Test
  void anyKeyAndEntryId_giveAValidEvent() throws IOException {
    Key key = new Key("db0", KeyNames.escaped(new byte[] {'a', '\r', '\n', '"', -1}));
    LogProgress.Item item = new LogProgress.Item(
        new Dot(new ReplicaId(1, 2, 3), 1),
        new AppendLog.Entry(LogId.MAX, Value.array(List.of(Value.of("value"), Value.of("tea")))));

    assertThat(body(request(new Event.Added(key, "1", item), false)))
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
  void state_hasItsValueInPlace() throws IOException {
    ORSet set = ORSet.empty().add(new ReplicaId(1, 2, 3), Value.of("thé")).state();
    Event event = new Event.Changed(new Key("db0", "cart"), "1", KeyState.ofValue(set, 0));

    assertThat(body(request(event, false))).endsWith(",\"value\":[\"thé\"]}}");
  }
}
