package io.miso.node.replication.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.GSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Batches;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.exchange.HeldCopies;
import io.miso.node.replication.log.LogRecord;
import io.miso.node.replication.outbox.DueStates;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FetchReplyCoreTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey A = new CrdtKey(OBJECT, "a", CrdtType.PNCOUNTER);
  private static final CrdtKey B = new CrdtKey(OBJECT, "b", CrdtType.PNCOUNTER);
  private static final long ROOMY = 1 << 20;

  private final HeldCopies copies = new HeldCopies();

  @Test
  void reply_hasWhatIsHeldUnderTheName_orOfTheWholeObject() {
    copies.put(A, counted(1), true);
    copies.put(B, counted(1), true);
    copies.put(new CrdtKey(ObjectKey.defaultOf("g"), "a", CrdtType.PNCOUNTER), counted(1), true);

    assertThat(names(reply("b", ROOMY))).containsExactly("b");
    assertThat(names(reply("", ROOMY))).containsExactly("a", "b");
  }

  @Test
  void reply_isComplete_whereACopyIsRestored_andLeavesOutEmptyOnes() {
    copies.put(A, counted(1), false);
    copies.put(B, PNCounter.empty(), true);
    assertThat(names(reply("", ROOMY))).containsExactly("a");
    assertThat(reply("", ROOMY).isComplete()).isFalse();

    copies.put(B, counted(1), true);

    assertThat(reply("", ROOMY).isComplete()).isTrue();
  }

  @Test
  void whatFindsNoRoom_follows() {
    copies.put(A, counted(1), true);
    copies.put(B, counted(1), true);

    FetchReply reply = reply("", 4 * LogRecord.weight(A, counted(1).weight()));

    assertThat(names(reply)).containsExactly("a");
    assertThat(reply.left()).containsExactly(B);
  }

  @Test
  void reply_leavesAHeavyStateToTheOutbox() {
    PNCounter heavy = PNCounter.empty();
    for (int i = 1; heavy.weight() <= DueStates.DIRECT_BYTES; i++) {
      heavy = heavy.add(new ReplicaId(i, i, 1), 1).state();
    }
    copies.put(A, heavy, true);

    assertThat(reply("a", ROOMY).left()).containsExactly(A);
  }

  @Test
  void reply_fitsThePeersFrames_howeverLongTheNames() {
    for (int i = 0; i < 1000; i++) {
      copies.put(
          new CrdtKey(OBJECT, i + "\u8a9e".repeat(200), CrdtType.PNCOUNTER), counted(1), true);
    }

    FetchReply reply = reply("", 64 * 1024);

    assertThat(Frames.restoreAnswer(reply.answer(7)).getSerializedSize())
        .isLessThanOrEqualTo(64 * 1024);
    assertThat(reply.included().size() + reply.left().size()).isEqualTo(1000);
  }

  @Test
  void largeState_follows() {
    copies.put(
        new CrdtKey(OBJECT, "large", CrdtType.GSET),
        GSet.empty().add(new ReplicaId(9, 9, 1), Value.of("x".repeat(3 * 1024))).state(),
        true);

    FetchReply reply = reply("", 64 * 1024);

    assertThat(names(reply)).isEmpty();
    assertThat(reply.left()).hasSize(1);
  }

  private FetchReply reply(String name, long maxFrameBytes) {
    return FetchReply.of(
        copies.asked(Frames.address(OBJECT, name)), FetchReply.room(maxFrameBytes));
  }

  private static List<String> names(FetchReply reply) {
    return Batches.updates(reply.answer(7).getStatesList()).stream()
        .map(update -> update.address().getName())
        .toList();
  }

  private static Crdt<?> counted(long amount) {
    return PNCounter.empty().add(new ReplicaId(9, 9, 1), amount).state();
  }
}
