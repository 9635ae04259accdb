package io.miso.redis.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import io.miso.redis.Transcript;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Sorted sets, lists, logs and HyperLogLogs that an SDK and a Redis client use together. */
class SdkCollectionsTest {

  private static final Value BYTES = Value.of("raw".getBytes(StandardCharsets.UTF_8));

  private final String function = TestNode.newFunction();
  private final ObjectKey database = ObjectKey.database(function, 0);
  private final NodeOperations operations = TestNode.shared().node().operations();
  private final TestClient client = TestNode.shared().connect(function);

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void sortedSet_hasTheSameMembersForBoth() {
    client.call("ZADD k 1 ann 2 raw");
    write(CrdtType.SORTED_SET, new Update.AddScore(Value.of("ann"), 0.5));
    write(CrdtType.SORTED_SET, new Update.SetScore(BYTES, 7));

    Transcript.check(client, """
        ZRANGE k 0 -1 WITHSCORES => [ann, 1.5, raw, 7]
        ZREM k raw => 1
        """);
    write(CrdtType.SORTED_SET, new Update.Pop(false));
    assertThat(client.call("EXISTS k")).isEqualTo("0");
  }

  @Test
  void listElements_ofAnyType_areFoundByTheirBytes() {
    for (Value element :
        List.of(Value.of(5), BYTES, Value.of(true), Value.object(Map.of("a", Value.of(1.5))))) {
      write(CrdtType.LIST, new Update.Push(element, false));
    }

    Transcript.check(client, """
        LRANGE k 0 -1 => [5, raw, true, {"a":1.5}]
        SORT k ALPHA => [5, raw, true, {"a":1.5}]
        LPOS k '{"a":1.5}' => 3
        LINSERT k AFTER 5 x => 5
        LREM k 0 raw => 1
        RPOP k 2 => [{"a":1.5}, true]
        """);
    assertThat(elements(CrdtType.LIST)).containsExactly(Value.of(5), Value.of("x"));
  }

  @Test
  void push_servesABlockedClient() {
    client.send("BLPOP k 0");
    try (TestClient observer = TestNode.shared().connect(function)) {
      observer.awaitBlocked(1);
    }

    write(CrdtType.LIST, new Update.Push(Value.of("job"), false));

    assertThat(client.next()).isEqualTo("[k, job]");
  }

  @Test
  void streamEntries_areElementsOfTheLog() {
    client.call("XADD k 1-0 value text");
    client.call("XADD k 2-0 user ann action like");
    client.call("XADD k 3-0 twice 1 twice 2");

    assertThat(elements(CrdtType.LOG))
        .containsExactly(
            Value.of("text"),
            Value.object(Map.of("user", Value.of("ann"), "action", Value.of("like"))),
            Value.array(
                List.of(Value.of("twice"), Value.of("1"), Value.of("twice"), Value.of("2"))));
  }

  @Test
  void elementsOfTheLog_areStreamEntries() {
    Map<Value, String> fields = Map.of(
        Value.of("text"), "[value, text]",
        Value.array(List.of(Value.of(1))), "[value, [1]]",
        Value.object(Map.of()), "[value, {}]",
        Value.object(Map.of("n", Value.of(2), "z", Value.nullValue())), "[n, 2, z, null]");

    fields.forEach((element, expected) -> {
      StepResult appended = write(CrdtType.LOG, new Update.Append(element, 1));
      Value id = ((StepResult.Element) appended).value();

      assertThat(id)
          .isInstanceOfSatisfying(
              Value.Text.class,
              text -> assertThat(client.call("XRANGE k - +"))
                  .isEqualTo("[[" + text.value() + ", " + expected + "]]"));
    });
  }

  @Test
  void hyperLogLog_hashesElementsAsPfaddDoes() {
    for (Value element : List.of(Value.of("ann"), Value.of(42), Value.of(1.5), BYTES)) {
      write(CrdtType.HYPER_LOG_LOG, new Update.SetAdd(element));
    }

    Transcript.check(client, """
        PFADD k ann 42 1.5 raw => 0
        PFADD k bob => 1
        """);
    assertThat(read(CrdtType.HYPER_LOG_LOG)).isEqualTo(new StepResult.Count(5));
  }

  @Test
  void assignIfAbsent_respectsRedisStringsAndHashFields() {
    Update assign = new Update.RegisterAssignIfAbsent(Value.of("new"));
    client.call("SET k old");
    assertThat(write(CrdtType.LWW_REGISTER, assign)).isEqualTo(new StepResult.Flag(false));
    assertThat(client.call("GETDEL k")).isEqualTo("old");

    client.call("HSET k a old");
    for (String name : List.of("a", "b")) {
      Field field = new Field(Value.of(name), CrdtType.LWW_REGISTER);
      assertThat(write(CrdtType.OR_MAP, new Update.MapUpdate(field, assign)))
          .isEqualTo(new StepResult.Flag(name.equals("b")));
    }
    assertThat(client.call("HMGET k a b")).isEqualTo("[old, new]");
  }

  private StepResult write(CrdtType type, Update update) {
    return operations
        .change(new CrdtKey(database, "k", type), update)
        .toCompletableFuture()
        .join();
  }

  private OperationResult read(CrdtType type) {
    Outcome outcome =
        operations.read(new CrdtKey(database, "k", type)).toCompletableFuture().join();
    return OperationResult.of(type, ((Outcome.Done) outcome).state(), Question.WHOLE);
  }

  private List<Value> elements(CrdtType type) {
    return ((OperationResult.Items) read(type))
        .items().stream().map(OperationResult.Item::element).toList();
  }
}
