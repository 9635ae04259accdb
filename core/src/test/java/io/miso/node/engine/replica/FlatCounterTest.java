package io.miso.node.engine.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.node.TestNodes;
import io.miso.node.engine.table.Durability;
import io.miso.node.identity.Births;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class FlatCounterTest {
  private static final CrdtKey KEY = new CrdtKey(ObjectKey.defaultOf("f"), "c", CrdtType.PNCOUNTER);

  private long nowMs = 1_000;

  private final class Node {
    private final RecordedTarget target =
        new RecordedTarget(KEY, Durability.NONE, Published.empty(KEY.type(), true));
    private final ReplicaUpdater updater;

    private Node(int number) {
      updater = target.updater(new Births(TestNodes.id(number)), () -> nowMs);
    }

    private Crdt<?> state() {
      return target.published().transientState();
    }

    private void join(Crdt<?> delta) {
      if (!updater.tryJoinAdditions(delta)) {
        updater.join(delta);
      }
    }
  }

  @Test
  void writerAndPeer_haveTheJoinOfTheDeltas_whetherTheCounterIsFlatOrNot() {
    int flat = 0;
    for (int seed = 0; seed < 100; seed++) {
      Random random = new Random(seed);
      Node writer = new Node(1);
      Node peer = new Node(2);
      Crdt<?> sent = PNCounter.empty();
      Crdt<?> received = PNCounter.empty();
      long value = 0;
      for (int step = 0; step < 20; step++) {
        nowMs += random.nextInt(10) - 3;
        long amount = random.nextInt(30) == 0 ? -1 : 1 + random.nextInt(5);
        value += amount;

        StepResult result = writer.updater.change(
            amount < 0 ? new Update.CounterSubtract(1) : new Update.CounterAdd(amount));
        sent = Crdt.join(sent, writer.target.replicated.get(step));
        Crdt<?> anyDelta = writer.target.replicated.get(random.nextInt(step + 1));
        peer.join(anyDelta);
        received = Crdt.join(received, anyDelta);

        assertThat(result).as("seed %d", seed).isEqualTo(new StepResult.Count(value));
        assertSame(writer, sent, seed);
        assertSame(peer, received, seed);
        flat += writer.target.published() instanceof FlatCounter ? 1 : 0;
        flat += peer.target.published() instanceof FlatCounter ? 1 : 0;
        if (random.nextInt(4) == 0) {
          writer.target.published().pack();
        }
      }
    }
    assertThat(flat).isBetween(2_000, 3_900);
  }

  @Test
  void additionToAPeersCounter_getsAnEntryOfItsOwn() {
    Node writer = new Node(1);
    Node peer = new Node(2);
    var unused = writer.updater.change(new Update.CounterAdd(5));
    peer.join(writer.state());

    assertThat(peer.updater.change(new Update.CounterAdd(1))).isEqualTo(new StepResult.Count(6));

    assertThat(((PNCounter) peer.state()).additions()).hasSize(2);
  }

  @Test
  void additionBeyond64Bits_isRefused() {
    Node writer = new Node(1);
    var unused = writer.updater.change(new Update.CounterAdd(Long.MAX_VALUE));

    assertThat(writer.updater.change(new Update.CounterAdd(1)))
        .isInstanceOf(StepResult.Refused.class);

    assertThat(((PNCounter) writer.state()).value()).isEqualTo(Long.MAX_VALUE);
  }

  private static void assertSame(Node node, Crdt<?> expected, int seed) {
    assertThat(node.state()).as("seed %d", seed).isEqualTo(expected);
    assertThat(node.state().writeTimes().toMap())
        .isEqualTo(expected.writeTimes().toMap());
  }
}
