package io.miso.node.replication.position;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.storage.v1.StoredPositions;
import io.miso.node.TestNodes;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.ForwardingDurability;
import io.miso.node.storage.MemoryDisk;
import io.miso.node.storage.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class PositionsCoreTest {
  private static final Positions.Origin PEER = new Positions.Origin(TestNodes.id(2), 0);
  private static final Positions.Origin UPLINK = new Positions.Origin(TestNodes.id(2), 7);
  private static final Position FIRST = new Position(1, 3, 5);

  private final MemoryDisk disk = new MemoryDisk();
  private Storage storage;
  private Positions positions;

  PositionsCoreTest() throws IOException {
    storage = new Storage(disk.mount(), false, TestNodes.id(1), 0);
    positions = new Positions(storage.node().durability(), storage.node().incarnation());
  }

  @Test
  void position_onlyRises_andALaterEpochReplacesIt() {
    advance("f", PEER, FIRST);
    long revision = positions.revision("f");
    advance("f", PEER, new Position(1, 2, 4));
    assertThat(positions.revision("f")).isEqualTo(revision);

    advance("f", PEER, new Position(1, 2, 9));
    assertThat(positions.get("f", PEER)).isEqualTo(new Position(1, 3, 9));
    assertThat(positions.revision("f")).isGreaterThan(revision);

    advance("f", PEER, new Position(2, 0, 1));
    advance("f", PEER, FIRST);
    assertThat(positions.get("f", PEER)).isEqualTo(new Position(2, 0, 1));
  }

  @Test
  void restart_keepsPositionsAndEpochs() throws IOException {
    long epoch = positions.epochs().current();
    advance("f", PEER, FIRST);
    advance("f", UPLINK, new Position(4, 4, 4));
    positions.storeIfDue(0, function -> true);

    commitAndRestart();

    assertThat(positions.get("f", PEER)).isEqualTo(FIRST);
    assertThat(positions.get("f", UPLINK)).isEqualTo(new Position(4, 4, 4));
    assertThat(positions.epochs().current()).isGreaterThan(epoch);
    assertThat(positions.epochs().covered(new Position(epoch, 0, 0))).isZero();
  }

  @Test
  void changes_causeACommitAtMostEveryFiveSeconds() {
    List<Integer> stored = new ArrayList<>();
    positions = new Positions(
        new ForwardingDurability(Durability.NONE) {
          @Override
          public void storePositions(Supplier<StoredPositions> source) {
            stored.add(source.get().getFunctionsCount());
          }
        },
        1);
    advance("f", PEER, FIRST);
    positions.storeIfDue(0, function -> true);
    advance("g", PEER, FIRST);

    positions.storeIfDue(4_999, function -> true);
    assertThat(stored).containsExactly(0, 1);
    positions.storeIfDue(5_000, function -> true);
    positions.storeIfDue(60_000, function -> true);

    assertThat(stored).containsExactly(0, 1, 2);
  }

  @Test
  void discard_isInTheNextCommit_andVoidsEarlierTokens() throws IOException {
    long token = positions.nextToken();
    positions.advance("f", token, PEER, FIRST, false);
    positions.advance("g", token, PEER, FIRST, false);
    positions.storeIfDue(0, function -> true);
    storage.commit();

    positions.discard("f");
    positions.advance("f", token, PEER, FIRST, false);

    assertThat(positions.all("f")).isEmpty();
    assertThat(positions.token("f", token)).isGreaterThan(token);
    assertThat(positions.token("g", token)).isEqualTo(token);
    commitAndRestart();
    assertThat(positions.all("f")).isEmpty();
    assertThat(positions.get("g", PEER)).isEqualTo(FIRST);
  }

  @Test
  void tokenFromAfterADiscard_isAccepted() {
    long token = positions.nextToken();
    positions.discard("f");

    positions.advance("f", positions.token("f", token), PEER, FIRST, false);

    assertThat(positions.get("f", PEER)).isEqualTo(FIRST);
  }

  @Test
  void forgottenNode_losesOnlyItsPositionWithinTheSite() {
    advance("f", PEER, FIRST);
    advance("f", UPLINK, FIRST);

    positions.forget(PEER.node());

    assertThat(positions.all("f")).extracting(Positions.Entry::origin).containsExactly(UPLINK);
  }

  @Test
  void replacement_lowersAPosition_unlessItWasDiscardedMeanwhile() {
    long token = positions.nextToken();
    advance("f", PEER, new Position(9, 9, 9));
    positions.discard("g");

    positions.replace("f", token, PEER, FIRST);
    positions.replace("g", token, PEER, FIRST);

    assertThat(positions.get("f", PEER)).isEqualTo(FIRST);
    assertThat(positions.get("g", PEER)).isNull();
  }

  @Test
  void beyondTheLimitOfOrigins_theLongestUnchangedIsDropped() {
    for (int scope = 0; scope < 10_000; scope++) {
      advance("f", new Positions.Origin(PEER.node(), scope), FIRST);
    }
    advance("f", PEER, new Position(1, 9, 9));

    advance("f", new Positions.Origin(TestNodes.id(3), 0), FIRST);

    assertThat(positions.all("f")).hasSize(10_000);
    assertThat(positions.get("f", PEER)).isNotNull();
    assertThat(positions.get("f", new Positions.Origin(PEER.node(), 1))).isNull();
  }

  @Test
  void beyondTheLimitOfUnusedFunctions_theLongestUnchangedIsDropped() {
    advance("used", PEER, FIRST);
    for (int i = 0; i <= 1_000; i++) {
      advance("f" + i, PEER, FIRST);
    }

    positions.storeIfDue(0, "used"::equals);

    assertThat(positions.functions()).hasSize(1_001).contains("used").doesNotContain("f0");
  }

  private void advance(String function, Positions.Origin origin, Position position) {
    positions.advance(function, positions.nextToken(), origin, position, false);
  }

  private void commitAndRestart() throws IOException {
    storage.commit();
    storage = new Storage(disk.mount(), false, TestNodes.id(1), 0);
    positions = new Positions(storage.node().durability(), storage.node().incarnation());
  }
}
