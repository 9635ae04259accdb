package io.miso.node.trigger;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.SiteStatus;
import io.miso.node.operation.Update;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that data which ends in an offline shop does not go unnoticed. */
@Tag("long")
final class OfflineShopSimTest {
  private static final int HUB = 0;
  private static final int SHOP = 1;

  private final Chain chain = new Chain(1, 1);

  @BeforeEach
  void addTrigger() {
    chain.add(Chain.spec());
  }

  @AfterEach
  void stop() {
    chain.close();
  }

  @Test
  void deletedLog_isCountedByTheHub_andARecentlyExpiredOneIsDelivered() {
    restartOffline();
    chain.append(SHOP, "deleted", 4);
    chain.delete(SHOP, "deleted");
    chain.append(SHOP, "expired", 3);
    chain.expire(SHOP, "expired", 1_000);
    chain.pass(10_000);
    restartOffline();
    reconnect();

    chain.awaitEntries("expired");
    assertThat(chain.figures().getTrimmed()).isEqualTo(4);
    assertThat(site(SHOP).getDiscardedEntries()).isZero();
    awaitNoCopies();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void logsThatExpiredHoursAgo_areCountedByTheHub_withoutTheirDeliveredEntries(boolean restarts) {
    appendWithTtl("known", 5, 60_000);
    chain.pass(3_000);
    chain.cluster.network().isolate(chain.cluster.node(SHOP));
    if (restarts) {
      restartOffline();
    }
    appendWithTtl("known", 2, 60_000);
    appendWithTtl("new", 4, 60_000);
    chain.pass(80_000);
    passHours();
    passHours();
    if (restarts) {
      restartOffline();
    }
    reconnect();
    awaitNoCopies();

    assertThat(chain.receiver.accepted).hasSize(5);
    assertThat(chain.figures().getTrimmed()).isEqualTo(6);
  }

  @Test
  void purgedEntries_areCountedByTheShop_unlessTheyHadLeftIt() {
    appendWithTtl("brief", 5, 80_000);
    chain.pass(70_000);
    chain.cluster.network().isolate(chain.cluster.node(SHOP));
    for (int lifetime = 0; lifetime <= Deadlines.RETAINED_LIFETIMES; lifetime++) {
      chain.pass(15_000);
      appendWithTtl("brief", 3, 1_000);
    }
    chain.pass(3_000);

    assertThat(site(SHOP).getDiscardedEntries()).isEqualTo(3);
    assertThat(site(HUB).getDiscardedEntries()).isZero();
  }

  @Test
  void logThatExpiresWhileTheShopIsDown_isCountedByTheShop() {
    restartOffline();
    appendWithTtl("unsent", 3, 600_000);
    chain.crash(SHOP);
    passHours();
    chain.start(SHOP);

    chain.await("the entries are counted", () -> site(SHOP).getDiscardedEntries() == 3);
  }

  @Test
  void beyondTheLimitOfTombstones_theShopCounts() {
    restartOffline();
    for (int log = 0; log < 10_000; log++) {
      chain.append(SHOP, "log-" + log, 1);
      chain.delete(SHOP, "log-" + log);
    }
    chain.pass(30_000);
    chain.append(SHOP, "further", 4);
    chain.delete(SHOP, "further");
    chain.pass(5_000);

    assertThat(site(SHOP).getDiscardedEntries()).isEqualTo(4);
    assertThat(chain.cluster.node(SHOP).copies(Chain.FUNCTION)).isEqualTo(10_000);
  }

  @Test
  void shopThatHasNeverReachedItsParent_countsItsDeletedEntries() {
    chain.crash(HUB);
    chain.cluster.startNode(Map.of(
        "miso.site.name", "new", "miso.site.uplinks", List.copyOf(site(SHOP).getUplinksList())));
    chain.pass(5_000);
    chain.append(2, "deleted", 4);
    chain.delete(2, "deleted");

    assertThat(site(2).getDiscardedEntries()).isEqualTo(4);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void scanOfTheHubsOwnKey_isAnEdit_onlyIfTheShopHasDeletedIt(boolean deletes) {
    chain.count(HUB, "price");
    chain.pass(3_000);
    restartOffline();
    if (deletes) {
      chain.delete(SHOP, "price");
    }
    chain.crash(HUB);
    chain.start(HUB);
    reconnect();

    assertThat(site(HUB).getChildren(0).getAppendOnlyFunctionsList()).hasSize(deletes ? 0 : 1);
  }

  /** A log that never existed without its TTL leaves no tombstone. */
  private void appendWithTtl(String key, int entries, long ttlMs) {
    for (int entry = 0; entry < entries; entry++) {
      chain.write(
          SHOP,
          key,
          CrdtType.LOG,
          new Update.Lasting(
              new Update.Append(Value.of(entry), 0), new Update.Expire(ttlMs, true)));
    }
  }

  @Test
  void shopWhoseHubRefusesItsData_isBehind_untilTheHubHasRoom() {
    chain.cluster.node(HUB).exceedQuotas(Chain.FUNCTION);
    chain.append(SHOP, "sales", 3);
    chain.pass(30_000);
    assertThat(site(SHOP).getParent().getBehind()).isTrue();

    chain.cluster.node(HUB).exceedQuotas();
    reconnect();

    assertThat(chain.length(HUB, "sales")).isEqualTo(3);
  }

  /** The shop then has no queue for the hub. */
  private void restartOffline() {
    chain.cluster.network().isolate(chain.cluster.node(SHOP));
    chain.crash(SHOP);
    chain.start(SHOP);
  }

  private void reconnect() {
    chain.cluster.network().heal();
    chain.await("the shop has caught up", () -> !site(SHOP).getParent().getBehind());
    chain.pass(5_000);
  }

  /** An offline shop adopts the new time only when it restarts or reconnects. */
  private void passHours() {
    chain.cluster.jumpClock(HUB, Duration.ofHours(3));
    chain.cluster.jumpClock(SHOP, Duration.ofHours(3));
    chain.pass(15_000);
  }

  private void awaitNoCopies() {
    for (int node : List.of(HUB, SHOP)) {
      chain.await(
          "node " + node + " drops its tombstones",
          () -> chain.cluster.node(node).copies(Chain.FUNCTION) == 0);
    }
    chain.pass(1_000);
  }

  private SiteStatus site(int node) {
    return chain.cluster.await(chain.at(node).status()).getSite();
  }
}
