package io.miso.node;

import static io.miso.node.NodeCalls.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Done;
import io.miso.node.operation.SyncScope;
import io.miso.node.operation.Update;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Whole nodes with real sockets between them. */
final class RightsOfLeavingNodesTest {
  private static final CrdtKey STOCK =
      new CrdtKey(ObjectKey.defaultOf("shop"), "stock", CrdtType.BOUNDED_COUNTER);

  /** It keeps nothing on disk, so that nobody could ask it later. */
  @Test
  void nodeThatLeaves_handsOverWhatItCouldSell() throws Exception {
    try (MisoNode stays = RealNodes.start("")) {
      try (MisoNode leaves = RealNodes.start(RealNodes.seed(stays))) {
        warmUp(leaves, stays);
        result(stays.operations().read(STOCK));
        assertThat(result(leaves.operations().update(STOCK, new Update.CounterAdd(10))))
            .isInstanceOf(Done.class);
        NodeCalls.awaitAcknowledged(leaves, STOCK.object());
      }

      assertThat(result(stays.operations().update(STOCK, new Update.CounterSubtract(10))))
          .isInstanceOf(Done.class);
    }
  }

  @Test
  void lastNodeOfASite_withoutStorage_handsItsRightsToTheParent() throws Exception {
    try (MisoNode cloud = inSite("name = cloud")) {
      result(cloud.firstRound()); // it accepts no child site earlier

      try (MisoNode shop =
          inSite("name = shop, uplinks = [\"" + cloud.host() + ":" + cloud.port() + "\"]")) {
        warmUp(shop, cloud);
        assertThat(result(shop.operations().update(STOCK, new Update.CounterAdd(10))))
            .isInstanceOf(Done.class);
        assertThat(result(shop.operations()
                    .sync(STOCK.object(), SyncScope.PARENT, Duration.ofSeconds(25)))
                .acknowledged())
            .hasSize(1);
      }

      assertThat(result(cloud.operations().update(STOCK, new Update.CounterSubtract(10))))
          .isInstanceOf(Done.class);
    }
  }

  /** Moves the rights of another counter. A leaving node waits only a second for that, which is too little for the first time in a cold JVM. */
  private static void warmUp(MisoNode giver, MisoNode taker) throws Exception {
    CrdtKey other = new CrdtKey(STOCK.object(), "other", CrdtType.BOUNDED_COUNTER);
    NodeCalls.add(giver, other);
    NodeCalls.await(taker, () -> {
      assertThat(result(taker.operations().update(other, new Update.CounterSubtract(1))))
          .isInstanceOf(Done.class);
      return null;
    });
  }

  private static MisoNode inSite(String site) {
    return RealNodes.start("site {" + site + "}");
  }
}
