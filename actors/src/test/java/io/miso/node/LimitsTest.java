package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.typesafe.config.ConfigFactory;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Update;
import io.miso.node.settings.Limit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What the operations of local functions can make a node keep. Limits of requests and sessions are tested where those are. */
final class LimitsTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey SET = new CrdtKey(OBJECT, "set", CrdtType.OR_SET);
  private static final CrdtKey MAP = new CrdtKey(OBJECT, "map", CrdtType.OR_MAP);
  private static final Update ADD = new Update.CounterAdd(1);

  static Stream<Arguments> edges() {
    return Stream.of(
        edge(
            Limit.VALUE_BYTES,
            "100 B",
            1,
            (node, i) -> update(node, SET, new Update.SetAdd(text(100 + i)))),
        edge(
            Limit.ELEMENTS_PER_CRDT,
            "3",
            3,
            (node, i) -> update(node, SET, new Update.SetAdd(Value.of(i)))),
        edge(Limit.KEY_BYTES, "10 B", 1, (node, i) -> update(node, MAP, inMap(text(10 + i), ADD))),
        edge(Limit.FIELDS_PER_MAP, "3", 3, (node, i) -> update(node, MAP, inMap(Value.of(i), ADD))),
        edge(Limit.MAP_DEPTH, "2", 2, (node, i) -> update(node, MAP, nested(i))),
        edge(Limit.CRDTS_PER_OBJECT, "3", 3, (node, i) -> update(node, counter("f", "o", i), ADD)),
        edge(
            Limit.OBJECTS_PER_FUNCTION,
            "3",
            3,
            (node, i) -> update(node, counter("f", "o" + i, 0), ADD)),
        edge(Limit.FUNCTIONS, "3", 3, (node, i) -> update(node, counter("f" + i, "o", 0), ADD)),
        edge(
            Limit.FUNCTIONS,
            "3",
            3,
            (node, i) -> refusal(node.operations().register("f" + i, "pod", "", ""))),
        edge(
            Limit.FUNCTIONS,
            "3",
            3,
            (node, i) -> refusal(node.operations().setReplicationInterval("f" + i, Duration.ZERO))),
        edge(
            Limit.CRDTS_PER_OBJECT,
            "3",
            3,
            (node, i) -> refusal(
                node.operations().setReplicationInterval(counter("f", "o", i), Duration.ZERO))),
        edge(
            Limit.INSTANCES_PER_FUNCTION,
            "3",
            3,
            (node, i) -> refusal(node.operations().register("f", "pod-" + i, "", ""))));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("edges")
  void limit_isExact_namesItsSetting_andIsCounted(
      Limit limit, String value, int taken, LimitEdge.Attempt attempt) throws Exception {
    LimitEdge.assertExact(limit, value, taken, attempt);
  }

  @ParameterizedTest
  @EnumSource
  void limit_isASettingThatHasADefault_andStandsInTheTableForOperators(Limit limit)
      throws Exception {
    String setting = limit.documentedName();

    assertThat(ConfigFactory.load().hasPath(setting)).isTrue();
    assertThat(Files.readString(Path.of("../docs/limits.md")).lines())
        .filteredOn(line -> line.startsWith("| `"))
        .anyMatch(line -> line.contains("`" + setting.substring("miso.".length()) + "`"));
  }

  private static Arguments edge(Limit limit, String value, int taken, LimitEdge.Attempt attempt) {
    return arguments(limit, value, taken, attempt);
  }

  private static Optional<String> update(MisoNode node, CrdtKey crdt, Update update)
      throws Exception {
    Outcome outcome = NodeCalls.result(node.operations().update(crdt, update));
    return outcome instanceof Refused refused ? Optional.of(refused.message()) : Optional.empty();
  }

  private static Optional<String> refusal(CompletionStage<?> stage) throws Exception {
    try {
      NodeCalls.result(stage);
      return Optional.empty();
    } catch (ExecutionException e) {
      return Optional.ofNullable(e.getCause())
          .filter(LimitException.class::isInstance)
          .map(Throwable::getMessage);
    }
  }

  private static CrdtKey counter(String function, String object, int number) {
    return new CrdtKey(new ObjectKey(function, object), "n" + number, CrdtType.PNCOUNTER);
  }

  private static Value text(int bytes) {
    return Value.of("x".repeat(bytes));
  }

  private static Update inMap(Value key, Update update) {
    CrdtType type = update instanceof Update.MapUpdate ? CrdtType.OR_MAP : CrdtType.PNCOUNTER;
    return new Update.MapUpdate(new Field(key, type), update);
  }

  /** A counter in a map that is in so many others, besides the one that is updated. */
  private static Update nested(int maps) {
    Update update = inMap(Value.of("k"), ADD);
    for (int i = 0; i < maps; i++) {
      update = inMap(Value.of("k"), update);
    }
    return update;
  }
}
