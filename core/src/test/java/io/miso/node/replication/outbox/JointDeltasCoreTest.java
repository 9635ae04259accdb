package io.miso.node.replication.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.GCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.log.LogRecord;
import io.miso.node.replication.outbox.Packing.Outgoing.Item;
import io.miso.node.replication.outbox.Packing.Outgoing.Shipment;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What was changed together goes to a peer in one batch, whatever else waits. */
final class JointDeltasCoreTest {
  private static final long ROOMY = 1 << 20;
  private static final long WEIGHT = LogRecord.weight(key("a"), counted(1));

  @Test
  void jointDeltas_goInOneBatch_thoughOthersWaitedBetweenThem() {
    Outbox outbox = outbox(3 * WEIGHT);
    outbox.add(key("a"), Deltas.of(counted(1)));
    fill(outbox, 5);
    outbox.add(joint("a", "z"));

    assertThat(next(outbox)).startsWith("a", "z");
    assertThat(next(outbox)).doesNotContain("a", "z").hasSize(3);
  }

  @Test
  void jointDeltasThatDoNotFitWhatIsLeft_waitForTheNextBatch() {
    Outbox outbox = outbox(3 * WEIGHT);
    fill(outbox, 2);
    outbox.add(joint("a", "b"));

    assertThat(next(outbox)).hasSize(2).doesNotContain("a", "b");
    assertThat(next(outbox)).containsExactly("a", "b");
  }

  @Test
  void oneThatIsInTwo_bindsAllOfThem() {
    Outbox outbox = outbox(3 * WEIGHT);
    outbox.add(joint("a", "b"));
    fill(outbox, 4);
    outbox.add(joint("b", "c"));

    assertThat(next(outbox)).containsExactlyInAnyOrder("a", "b", "c");
  }

  @Test
  void laterDeltaOfOneOfThem_doesNotLeaveTheOtherBehind() {
    Outbox outbox = outbox(ROOMY);
    outbox.add(joint("a", "b"));
    outbox.add(key("b"), Deltas.of(counted(7)));

    assertThat(items(outbox)).extracting(Item::state).containsExactly(counted(1), counted(7));
  }

  @Test
  void whatIsTooLargeForOneBatch_goesInSeveral() {
    Outbox outbox = outbox(2 * WEIGHT);
    outbox.add(joint("a", "b", "c"));

    List<String> sent = new ArrayList<>(next(outbox));
    assertThat(sent).hasSizeLessThan(3);
    sent.addAll(next(outbox));
    assertThat(sent).containsExactlyInAnyOrder("a", "b", "c");
  }

  @Test
  void onceSent_nothingIsBoundAnyMore() {
    Outbox outbox = outbox(WEIGHT * 2);
    outbox.add(joint("a", "b"));
    next(outbox);
    outbox.add(key("a"), Deltas.of(counted(2)));
    fill(outbox, 1);
    outbox.add(key("b"), Deltas.of(counted(2)));

    assertThat(next(outbox)).containsExactly("a", "0");
  }

  @Test
  void whatIsDropped_isNotWaitedFor() {
    Outbox outbox = outbox(ROOMY);
    outbox.add(joint("a", "b"));
    outbox.dropFunctions(function -> true);
    outbox.add(key("a"), Deltas.of(counted(1)));

    assertThat(next(outbox)).containsExactly("a");
  }

  private static void fill(Outbox outbox, int count) {
    for (int i = 0; i < count; i++) {
      outbox.add(key("" + i), Deltas.of(counted(1)));
    }
  }

  private static Map<CrdtKey, Delta> joint(String... names) {
    Map<CrdtKey, Delta> deltas = new LinkedHashMap<>();
    for (String name : names) {
      deltas.put(key(name), Deltas.of(counted(1)));
    }
    return deltas;
  }

  private static List<String> next(Outbox outbox) {
    return items(outbox).stream().map(item -> item.key().name()).toList();
  }

  private static List<Item> items(Outbox outbox) {
    return ((Shipment) outbox.next(key -> null, 0).orElseThrow()).items();
  }

  private static Outbox outbox(long batchBytes) {
    return Outboxes.of(new Outbox.Bounds(9, batchBytes, ROOMY, 1_000));
  }

  private static CrdtKey key(String name) {
    return new CrdtKey(ObjectKey.defaultOf("f"), name, CrdtType.GCOUNTER);
  }

  private static Crdt<?> counted(long amount) {
    return GCounter.empty().add(new ReplicaId(1, 2, 1), amount).state();
  }
}
