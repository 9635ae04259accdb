package io.miso.node.simulation.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.Value;
import io.miso.crdt.spec.ExpirySpec;
import io.miso.crdt.spec.ExpirySpec.Kind;
import io.miso.crdt.spec.ExpirySpec.Operation;
import io.miso.crdt.spec.ExpirySpec.Verdict;
import io.miso.node.Effort;
import io.miso.node.TestNodes;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks {@link ExpirySpec} on three whole nodes. The nodes are partitioned from each other, and between operations one pair at a time reconnects, so the test
 * knows what each operation has seen.
 */
final class ExpirySimTest {
  private static final int NODES = 3;
  private static final int NAMES = 48;
  private static final int ROUNDS = 7;
  private static final long ROUND_MS = 120_000;

  /** More deadlines could exceed the number of lifetimes that a name retains. */
  private static final int MAX_DEADLINES = 3;

  private final Map<Verdict, Integer> verdicts = new EnumMap<>(Verdict.class);
  private final Set<String> violations = new HashSet<>();

  static IntStream seeds() {
    return IntStream.range(0, Effort.of("miso.cases", 2, 30));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void afterPartitions_allNodesReadWhatTheSpecRequires(int seed) {
    Random random = new Random(seed);
    World world = new World(NODES, TestNodes.settings(""), CoreVariant.SOUND, random, false);
    world.places().forEach(place -> place.functions().add("f"));
    world.places().forEach(Place::start);
    pass(world, ROUND_MS);
    List<Name> names =
        IntStream.range(0, NAMES).mapToObj(n -> new Name(world, n)).toList();

    forEachLink(world, (a, b) -> world.direction(a, b).cut());
    for (int round = 0; round < ROUNDS; round++) {
      long startMs = world.time().nowMs();
      names.forEach(name -> name.operate(random));
      pass(world, 5_000);
      names.forEach(name -> name.operate(random));
      pass(world, 5_000);
      int alone = random.nextInt(NODES + 1);
      if (alone < NODES) {
        connect(world, names, (alone + 1) % NODES, (alone + 2) % NODES);
      }
      world.time().runUntil(startMs + ROUND_MS);
    }
    forEachLink(world, (a, b) -> world.direction(a, b).uncut());

    for (int round = 0; round < 5; round++) {
      pass(world, ROUND_MS - 1_000);
      names.forEach(Name::check);
      pass(world, 1_000);
    }
    assertThat(violations).isEmpty();
    assertThat(verdicts).containsKeys(Verdict.KEPT, Verdict.EXPIRED);
  }

  private static void connect(World world, List<Name> names, int one, int other) {
    List<Direction> link = List.of(
        world.direction(world.places().get(one), world.places().get(other)),
        world.direction(world.places().get(other), world.places().get(one)));
    link.forEach(Direction::uncut);
    pass(world, 90_000);
    link.forEach(Direction::cut);
    for (Name name : names) {
      name.known.get(one).addAll(name.known.get(other));
      name.known.get(other).addAll(name.known.get(one));
    }
  }

  private static void forEachLink(World world, BiConsumer<Place, Place> action) {
    for (Place from : world.places()) {
      world.places().stream().filter(to -> !to.equals(from)).forEach(to -> action.accept(from, to));
    }
  }

  private static void pass(World world, long ms) {
    world.time().runUntil(world.time().nowMs() + ms);
  }

  /** A set or a counter, alone or as a map field. Each write adds its own element or bit, so a reading shows which writes it contains. */
  private final class Name {
    private final World world;
    private final CrdtKey key;
    private final Field field;
    private final List<Operation> history = new ArrayList<>();
    private final List<Set<Integer>> known =
        List.of(new HashSet<>(), new HashSet<>(), new HashSet<>());

    private Name(World world, int number) {
      CrdtType type = number % 2 == 0 ? CrdtType.OR_SET : CrdtType.PNCOUNTER;
      this.world = world;
      this.field = new Field(Value.of("key"), type);
      this.key = new CrdtKey(
          ObjectKey.defaultOf("f"), "name-" + number, number % 4 < 2 ? type : CrdtType.OR_MAP);
    }

    private void operate(Random random) {
      int node = random.nextInt(NODES);
      int choice = random.nextInt(12);
      if (choice < 6) {
        int id = history.size();
        boolean isSet = field.type() == CrdtType.OR_SET;
        update(
            node,
            Kind.WRITE,
            0,
            isSet ? new Update.SetAdd(Value.of(id)) : new Update.CounterAdd(1L << id));
      } else if (choice == 6) {
        update(node, Kind.DELETION, 0, new Update.Delete());
      } else if (choice < 11
          && history.stream().filter(each -> each.kind() == Kind.DEADLINE).count()
              < MAX_DEADLINES) {
        // In the middle of a round, so that no operation is close to a deadline.
        long deadlineMs = life(node).timeMs() + ROUND_MS / 2 + random.nextInt(4) * ROUND_MS;
        update(node, Kind.DEADLINE, deadlineMs, new Update.Expire(deadlineMs, false));
      }
    }

    /** Deletes and sets a deadline only if the node has content, because neither changes anything otherwise. */
    private void update(int node, Kind kind, long deadlineMs, Update update) {
      NodeLife life = life(node);
      Update addressed =
          key.type() == CrdtType.OR_MAP ? new Update.MapUpdate(field, update) : update;
      read(node, before -> {
        if (kind == Kind.WRITE || before.isLive()) {
          int id = history.size();
          history.add(new Operation(
              id, node, kind, life.timeMs(), deadlineMs, Set.copyOf(known.get(node))));
          known.get(node).add(id);
          life.later(
              0,
              () -> life.update(
                  key, addressed, outcome -> assertThat(outcome).isInstanceOf(Outcome.Done.class)));
        }
      });
    }

    private void check() {
      ExpirySpec spec = new ExpirySpec(history, 0);
      Set<Integer> deleted = new HashSet<>();
      history.stream()
          .filter(each -> each.kind() == Kind.DELETION)
          .forEach(each -> deleted.addAll(each.seen()));
      for (int node = 0; node < NODES; node++) {
        long nowMs = life(node).timeMs();
        read(
            node,
            value -> history.stream()
                .filter(each -> each.kind() == Kind.WRITE && !deleted.contains(each.id()))
                .forEach(write -> check(write, spec.verdict(write, nowMs), value)));
      }
    }

    private void check(Operation write, Verdict verdict, Crdt<?> value) {
      boolean visible = value instanceof ORSet set
          ? set.contains(Value.of(write.id()))
          : (((PNCounter) value).value() >> write.id() & 1) == 1;
      verdicts.merge(verdict, 1, Integer::sum);
      if (verdict == (visible ? Verdict.EXPIRED : Verdict.KEPT)) {
        violations.add(
            "write " + write.id() + " to " + key.name() + " must be " + verdict + ": " + history);
      }
    }

    private void read(int node, Consumer<Crdt<?>> reader) {
      NodeLife life = life(node);
      life.enter(() -> life.read(key, outcome -> {
        Crdt<?> state = ((Outcome.Done) outcome).state();
        reader.accept(state instanceof ORMap map ? map.get(field) : state);
      }));
    }

    private NodeLife life(int node) {
      return Objects.requireNonNull(world.places().get(node).life());
    }
  }
}
