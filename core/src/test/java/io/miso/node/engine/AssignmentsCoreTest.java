package io.miso.node.engine;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.Value;
import io.miso.node.engine.replica.Assignments;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A run of assignments has the results and states of single updates. */
final class AssignmentsCoreTest {
  private static final CrdtKey REGISTER =
      new CrdtKey(TestEngine.OBJECT, "register", CrdtType.LWW_REGISTER);
  private static final String SETTINGS = "miso.limits.value-bytes = 1024";

  @Test
  void withoutPeers_assignmentsBuildNoState_andPeersThatAppearGetTheNextDelta() {
    TestEngine node = new TestEngine(SETTINGS);
    node.replication.hasTargets = false;
    for (int i = 0; i < 10; i++) {
      node.apply(REGISTER, new Update.RegisterAssign(Value.of("x".repeat(100) + i)));
    }
    assertThat(published(node)).isInstanceOf(Assignments.class).matches(Published::isIncomplete);
    assertThat(published(node).weight()).isBetween(100L, 200L);
    Crdt<?> compared = published(node).transientState();

    node.replication.hasTargets = true;
    node.apply(REGISTER, new Update.RegisterAssign(Value.of("last")));
    node.time.passes(200);

    assertThat(node.replication.published).hasSize(1);
    assertThat(Crdt.join(compared, node.replication.published.get(0)))
        .isEqualTo(published(node).state());
  }

  @Test
  void amongOtherOperations_assignmentsGiveTheStatesOfSingleUpdates() {
    for (int seed = 0; seed < 50; seed++) {
      assertThat(history(seed, false)).as("seed %d", seed).isEqualTo(history(seed, true));
    }
  }

  /** Returns the result of each update, and the state and write times of each version. A node with peers builds every state. */
  private static List<Object> history(int seed, boolean hasPeers) {
    Random random = new Random(seed);
    TestEngine node = new TestEngine(SETTINGS);
    node.replication.hasTargets = hasPeers;
    List<Object> history = new ArrayList<>();
    List<Published> versions = new ArrayList<>();
    node.apply(REGISTER, new Update.RegisterAssign(Value.of("first")));
    LWWRegister theirs = LWWRegister.empty();
    for (int i = 0; i < 100; i++) {
      switch (random.nextInt(20)) {
        case 0 -> published(node).pack();
        case 1 -> history.add(published(node).state());
        case 2 -> history.add(published(node).transientState());
        case 3 -> node.time.passes(random.nextInt(50));
        case 4 -> {
          long stamp = random.nextInt(4) == 0 ? (1L << 61) + i : i;
          theirs = theirs.assign(TestEngine.PEER, stamp, Value.of(i)).state();
          node.join(REGISTER, theirs);
        }
        case 5 -> {
          if (i > 80) {
            node.apply(REGISTER, new Update.Expire(3_600_000, true));
          }
        }
        default -> {
          Value value = Value.of("v".repeat(random.nextInt(1_100)));
          history.add(TestEngine.done(node.change(REGISTER, new Update.RegisterAssign(value))));
        }
      }
      versions.add(published(node));
    }
    for (Published version : versions) {
      history.add(version.state());
      history.add(version.state().writeTimes().get(requireNonNull(version.replica())));
    }
    return history;
  }

  private static Published published(TestEngine node) {
    return node.replica(REGISTER).published();
  }
}
