package io.miso.testing.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.DocumentPatch;
import io.miso.crdt.Field;
import io.miso.crdt.JsonPointer;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.PeerComparison;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two nodes reuse names at staggered times, so that for some names only one node has dropped the tombstone. An audit must count no difference. */
final class ReusedNamesSimTest {
  private static final int ROUNDS = 80;

  private final Fleet fleet;
  private final List<Machine> machines;

  ReusedNamesSimTest(@TempDir Path directory) {
    fleet = new Fleet(1, directory, Set.of());
    machines = List.of(fleet.start(Site.ROOT), fleet.start(Site.ROOT));
    fleet.replicate();
  }

  @AfterEach
  void close() {
    fleet.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replicasOfEveryType_areEqual(boolean expires) {
    Set<CrdtType> types = EnumSet.allOf(CrdtType.class);
    types.removeIf(type -> expires && type == CrdtType.BOUNDED_COUNTER);
    for (int round = 0; round < ROUNDS; round++) {
      for (CrdtType type : types) {
        for (Machine machine : machines) {
          write(machine, key(type, round), machine + " first");
        }
      }
    }
    fleet.replicate();
    for (int round = 0; round < ROUNDS; round++) {
      for (CrdtType type : types) {
        end(key(type, round), expires);
      }
    }
    for (int round = 0; round < ROUNDS; round++) {
      for (CrdtType type : types) {
        write(machines.get(round % 2), key(type, round), "second");
      }
      fleet.advance(Duration.ofMillis(500));
    }
    fleet.settle();
    assertThat(typesWithUnequalStates()).as("coverage").isEqualTo(types);

    assertThat(verify()).isEqualTo(PeerComparison.Result.EQUAL);
    fleet.settle();
    assertThat(typesWithUnequalStates()).as("after the audit").isEmpty();
  }

  private Set<CrdtType> typesWithUnequalStates() {
    Map<CrdtKey, Crdt<?>> one = machines.get(0).disk().states();
    Map<CrdtKey, Crdt<?>> other = machines.get(1).disk().states();
    assertThat(one.keySet()).isEqualTo(other.keySet());
    return one.keySet().stream()
        .filter(key -> !Objects.equals(one.get(key), other.get(key)))
        .map(CrdtKey::type)
        .collect(Collectors.toSet());
  }

  private PeerComparison.Result verify() {
    PeerComparison result = fleet
        .request(() -> machines.get(0).node().operations().verify("", Duration.ofSeconds(10)))
        .orElseThrow()
        .getPeers(0);
    assertThat(result.getExample()).isEmpty();
    assertThat(result.getChanging()).isZero();
    return result.getResult();
  }

  /** Only the Redis port writes the two counting types. */
  private static CrdtKey key(CrdtType type, int round) {
    boolean isRedis = type == CrdtType.COUNTING_REGISTER || type == CrdtType.COUNTING_MAP;
    ObjectKey object =
        isRedis ? ObjectKey.database(Fleet.FUNCTION, 0) : new ObjectKey(Fleet.FUNCTION, "o");
    return new CrdtKey(object, type.label() + round, type);
  }

  private void write(Machine machine, CrdtKey key, String text) {
    switch (key.type()) {
      case COUNTING_REGISTER -> machine.redis("INCR " + key.name());
      case COUNTING_MAP -> machine.redis("HINCRBY " + key.name() + " field 1");
      default -> update(machine, key, updateOf(key.type(), text));
    }
  }

  private void end(CrdtKey key, boolean expires) {
    if (key.object().isDatabase()) {
      machines.get(0).redis(expires ? "EXPIRE " + key.name() + " 1" : "DEL " + key.name());
    } else {
      update(machines.get(0), key, expires ? new Update.Expire(1_000, true) : new Update.Delete());
    }
  }

  private void update(Machine machine, CrdtKey key, Update update) {
    assertThat(fleet.request(() -> machine.node().operations().update(key, update)))
        .as("%s of %s", update, key)
        .containsInstanceOf(Outcome.Done.class);
  }

  private static Update updateOf(CrdtType type, String text) {
    Value value = Value.of(text);
    return switch (type) {
      case GCOUNTER, PNCOUNTER, BOUNDED_COUNTER -> new Update.CounterAdd(text.length());
      case OR_SET, GSET, RW_SET, HYPER_LOG_LOG -> new Update.SetAdd(value);
      case MV_REGISTER, LWW_REGISTER, MAX_REGISTER, MIN_REGISTER ->
        new Update.RegisterAssign(value);
      case EW_FLAG, DW_FLAG -> new Update.FlagAssign(true);
      case OR_MAP ->
        new Update.MapUpdate(
            new Field(Value.of("key"), CrdtType.PNCOUNTER), new Update.CounterAdd(1));
      case COUNTING_REGISTER, COUNTING_MAP -> throw new IllegalArgumentException(type.label());
      case SORTED_SET -> new Update.AddScore(Value.of("key"), 1);
      case LIST -> new Update.Push(value, false);
      case LOG -> new Update.Append(value, 10);
      case DOCUMENT ->
        new Update.Patch(DocumentPatch.of(DocumentPatch.Op.ADD, JsonPointer.parse(""), value));
    };
  }
}
