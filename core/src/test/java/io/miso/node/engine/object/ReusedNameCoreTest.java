package io.miso.node.engine.object;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.node.Effort;
import io.miso.node.TestNodes;
import io.miso.node.codec.StateCodec;
import io.miso.node.engine.SimulatedObjects;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three nodes count under one name in every window of a rate limiter, while a fourth holder is unreachable. */
final class ReusedNameCoreTest {
  private static final int WINDOWS = Effort.of("miso.windows", 80, 100_000);
  private static final long WINDOW_MS = 1_000;
  private static final Update ADD = new Update.CounterAdd(1);
  private static final Update.Expire EXPIRE = new Update.Expire(WINDOW_MS, true);

  private final List<Node> nodes =
      IntStream.rangeClosed(1, 3).mapToObj(Node::new).toList();

  @ParameterizedTest
  @CsvSource({"PNCOUNTER,false", "PNCOUNTER,true", "OR_MAP,false", "OR_MAP,true"})
  void state_isAtMostTwiceAsLargeAsAfterTenWindows(CrdtType type, boolean ttlAfterTheWrite) {
    CrdtKey key = new CrdtKey(ObjectKey.defaultOf("f"), "requests", type);
    List<Update> updates =
        ttlAfterTheWrite ? List.of(ADD, EXPIRE) : List.of(new Update.Lasting(ADD, EXPIRE));
    int afterTen = 0;
    for (int window = 1; window <= WINDOWS; window++) {
      nodes.forEach(node -> node.time.passes(WINDOW_MS / 2));
      nodes.forEach(node -> updates.forEach(update -> node.update(key, update)));
      nodes.forEach(node -> node.time.passes(WINDOW_MS / 2));
      nodes.forEach(from -> from.sendTo(nodes, key));
      afterTen = window == 10 ? nodes.get(0).bytes(key) : afterTen;
    }
    for (Node node : nodes) {
      assertThat(node.bytes(key)).isLessThanOrEqualTo(2 * afterTen);
    }
  }

  private static final class Node {
    private final RecordedReplication replication = new RecordedReplication(true);
    private final TimedObjects time = new TimedObjects(replication);
    private final SimulatedObjects objects;

    private Node(int id) {
      time.node = TestNodes.id(id);
      objects = time.start("", Durability.NONE);
      replication.holders = new Holders(true, List.of(TestNodes.id(4)), List.of(TestNodes.id(4)));
    }

    private void update(CrdtKey key, Update update) {
      Field field = new Field(Value.of("user"), CrdtType.PNCOUNTER);
      objects.update(
          key,
          key.type() == CrdtType.OR_MAP ? new Update.MapUpdate(field, update) : update,
          outcome -> assertThat(outcome).isInstanceOf(Outcome.Done.class));
      requireNonNull(objects.table().get(key)).share();
    }

    private void sendTo(List<Node> all, CrdtKey key) {
      assertThat(replication.published).isNotEmpty();
      for (Node to : all) {
        if (!to.equals(this)) {
          replication.published.forEach(
              delta -> to.objects.way().join(List.of(new Incoming(key, delta)), () -> {}));
        }
      }
      replication.published.clear();
      replication.together.clear();
    }

    private int bytes(CrdtKey key) {
      return StateCodec.encode(
              requireNonNull(objects.table().get(key)).published().state())
          .getSerializedSize();
    }
  }
}
