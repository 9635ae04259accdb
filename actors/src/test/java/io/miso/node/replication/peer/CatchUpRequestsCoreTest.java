package io.miso.node.replication.peer;

import static io.miso.node.replication.peer.TestPeer.TOKEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.grpc.replication.v1.CatchUp;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.PeerFrame.FrameCase;
import io.miso.node.TestNodes;
import io.miso.node.function.KnownRows;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.position.Feeds;
import io.miso.node.replication.position.LogMark;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A peer that is behind, and repeatedly asks to be told when it has caught up. */
final class CatchUpRequestsCoreTest {
  private final TestPeer node = new TestPeer("");

  @Test
  void repeatedRequests_getOneResponse_afterTheAcknowledgement() {
    node.fill(0, 3);
    node.connect();

    for (long number : new long[] {1, 1, 2, 3, 3, 2}) {
      node.take(PeerFrame.newBuilder().setCatchUpRequest(request(number)).build());
    }
    assertThat(node.wire.frames(FrameCase.CAUGHT_UP)).isEmpty();

    assertThat(node.received()).containsExactlyInAnyOrder("n0", "n1", "n2");
    assertThat(node.wire.frames(FrameCase.CAUGHT_UP))
        .extracting(PeerFrame::getCaughtUp)
        .containsExactly(request(3));
  }

  @Test
  void repeatedRequests_keepOnlyTheLatestWait() {
    node.fill(0, 3);
    Feeds feeds = new Feeds(
        TestNodes.settings("").replication(),
        node.identity,
        Copies.in(node.replicas.table),
        node.positions,
        30_000,
        new NoEffects());
    feeds.peerRow(KnownRows.row(node.identity.id(), 1, "f", true), 0);
    List<BooleanSupplier> waits =
        Stream.generate(() -> feeds.catchUp("f", 0)).limit(3).toList();

    feeds.resume("f", TOKEN, 3, 0);

    assertThat(waits).extracting(BooleanSupplier::getAsBoolean).containsExactly(false, false, true);
  }

  private static CatchUp request(long number) {
    return CatchUp.newBuilder().putFunctions("f", number).build();
  }

  private static final class NoEffects implements Feeds.Effects {
    @Override
    public void mark(String function, Feeds.Freshness freshness, Consumer<LogMark> marked) {}

    @Override
    public boolean hasExpired(Crdt<?> state) {
      return false;
    }
  }
}
