package io.miso.node.simulation.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import io.miso.node.site.Grant;
import io.miso.node.site.Prefixes;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A child that reads the prefix {@code db1} as release 0.3 does. */
final class LiteralPrefixSimTest {
  private static final Variant RELEASE_03 = new Variant() {
    @Override
    public List<PeerFrame> onUplink(PeerFrame sent) {
      PeerFrame.Builder frame = sent.toBuilder();
      if (sent.hasHello()) {
        frame.getHelloBuilder().getUplinkBuilder().clearSeparatesDatabases();
      }
      return List.of(frame.build());
    }
  };

  @Test
  void parent_dropsDatabase10_andKeepsReceivingDatabase1() {
    Site cloud = Site.cloud(1);
    Site shop = cloud.addChild("shop", Grant.of(Prefixes.of("db1")), 1, 1, Site.Limit.BOTH);
    Fleet fleet = new Fleet(cloud, "", new Random(1), RELEASE_03, false);
    fleet.start();
    fleet.pass(10_000);

    for (String id : List.of("db10", "db1")) {
      CrdtKey key = new CrdtKey(Fleet.object(id), "count", CrdtType.PNCOUNTER);
      shop.machines.get(0).running().write(key, new Update.CounterAdd(1), () -> {});
      fleet.pass(3_000);

      assertThat(cloud.machines.get(0).state(key).isLive()).as(id).isEqualTo(id.equals("db1"));
    }
  }
}
