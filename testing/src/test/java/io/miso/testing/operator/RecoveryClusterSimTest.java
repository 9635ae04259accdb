package io.miso.testing.operator;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripted recoveries. {@code KEYS} shows a node's own replicas, because it causes no initial fetch. */
final class RecoveryClusterSimTest {
  private static final Site SHOP = Site.shop("shop", "shared:");
  private static final Site OTHER_SHOP = Site.shop("other", "shared:");
  private static final Site CATALOG_SHOP =
      new Site("shop", List.of("shared:"), List.of("catalog:"));
  private static final String WRITE_TILL =
      "SET till:total 250; HSET till:settings printer 2; RPUSH till:receipts r1 r2";
  private static final String READ_TILL =
      "GET till:total; HGET till:settings printer; LRANGE till:receipts 0 -1";
  private static final String TILL = "250; 2; [r1, r2]";

  private final Path directory;

  RecoveryClusterSimTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void restoredShop_keepsItsUnsharedKeys() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(SHOP);
      hub.redis("SET shared:offer 1");
      shop.redis(WRITE_TILL);
      fleet.replicate();
      Machine.Backup backup = shop.backUp();
      hub.redis("DEL shared:offer");
      shop.redis("SET shared:sales 1");
      fleet.outlastTombstones();

      shop.restore(backup).start();
      fleet.settle();

      expect(READ_TILL, TILL, shop);
      expect("KEYS shared:*", "[shared:sales]", hub, shop);
    });
  }

  @Test
  void shopThatWritesToDeletedKeys_revivesNothingInAnotherShop() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine other = fleet.start(OTHER_SHOP);
      Machine shop = fleet.start(SHOP);
      shop.redis("SADD shared:tags old; INCRBY shared:sales 10");
      fleet.replicate();
      shop.disconnect().redis("SADD shared:tags new; INCRBY shared:sales 1");
      hub.redis("DEL shared:tags shared:sales");
      fleet.outlastTombstones();

      shop.kill();
      shop.bringOnline();
      fleet.replicate();

      expect("SMEMBERS shared:tags; GET shared:sales", "[new]; 1", hub, shop, other);
    });
  }

  @Test
  void newerBackupAfterAnOlderOne_revivesNothing() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(SHOP);
      hub.redis("SET shared:offer 1");
      shop.redis("SET shared:sales 1");
      fleet.replicate();
      Machine.Backup older = shop.backUp();
      shop.redis("SET shared:voucher 50");
      Machine.Backup newer = shop.backUp();
      fleet.replicate();
      hub.redis("DEL shared:voucher");
      fleet.outlastTombstones();
      shop.restore(older).start();
      fleet.settle();
      hub.stop().start();

      shop.restore(newer).start();
      fleet.settle();

      expect("KEYS shared:*", "[shared:offer, shared:sales]", hub, shop);
    });
  }

  @Test
  void removedShop_keepsItsUnsharedKeys() {
    script(Fleet.Option.SHORT_FORGET_AFTER, fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine other = fleet.start(OTHER_SHOP);
      Machine shop = fleet.start(SHOP);
      hub.redis("SET shared:offer 1");
      shop.redis(WRITE_TILL);
      fleet.replicate();
      shop.disconnect();
      fleet.outlastMembership();
      hub.redis("SET shared:news 1");

      shop.bringOnline();
      fleet.settle();

      expect(READ_TILL, TILL, shop);
      expect("KEYS shared:*", "[shared:news, shared:offer]", hub, other, shop);
    });
  }

  @Test
  void restoredShop_deliversItsWritesSinceTheRestore() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(SHOP);
      hub.redis("SET shared:offer 1");
      shop.redis("INCRBY shared:sales 1");
      fleet.replicate();
      Machine.Backup backup = shop.backUp();
      hub.redis("DEL shared:offer");
      shop.redis("INCRBY shared:sales 10");
      fleet.outlastTombstones();

      shop.restore(backup).disconnect().start();
      shop.redis("SET shared:order paid; INCRBY shared:sales 100");
      shop.bringOnline();
      fleet.settle();

      expect("MGET shared:order shared:sales shared:offer", "[paid, 111, nil]", hub, shop);
    });
  }

  @Test
  void restoredHub_learnsTheDeletionsOfItsShop() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(SHOP);
      shop.redis("SET shared:voucher 50; RPUSH shared:orders o1");
      fleet.replicate();
      Machine.Backup backup = hub.backUp();
      shop.redis("DEL shared:voucher; LPOP shared:orders; SET shared:later 1");
      fleet.outlastTombstones();

      hub.restore(backup).start();
      fleet.settle();

      expect("KEYS *", "[shared:later]", hub, shop);
    });
  }

  @Test
  void hubThatReturnsAfterAnEmptyReplacement_learnsTheDeletionsOfThatTime() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(SHOP);
      shop.redis("SET shared:voucher 50; SET shared:sales 1");
      fleet.replicate();
      Machine.Backup disk = hub.stop().backUp();
      hub.wipe().start();
      fleet.replicate();
      shop.redis("DEL shared:voucher");
      fleet.outlastTombstones();

      hub.rollBack(disk).start();
      fleet.outlastTombstones();

      expect("KEYS *", "[shared:sales]", hub, shop);
    });
  }

  @Test
  void restoredHub_keepsTheKeysOfAnOfflineShop_andLearnsItsDeletionsLater() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine north = fleet.start(Site.shop("north", "north:"));
      Machine south = fleet.start(Site.shop("south", "south:"));
      hub.redis("SET cloud:plan 1");
      north.redis("SET north:voucher 1; INCRBY north:sales 1");
      south.redis("SET south:voucher 1; INCRBY south:sales 1");
      fleet.replicate();
      Machine.Backup backup = hub.backUp();
      north.redis("DEL north:voucher; INCRBY north:sales 10");
      south.redis("DEL south:voucher; INCRBY south:sales 10");
      fleet.outlastTombstones();
      south.disconnect().redis("INCRBY south:sales 100");

      hub.restore(backup).start();
      fleet.settle();
      expect("MGET north:voucher north:sales south:sales", "[nil, 11, 1]", hub);
      south.bringOnline();
      fleet.settle();

      expect("KEYS *", "[cloud:plan, north:sales, south:sales]", hub);
      expect("MGET north:voucher north:sales", "[nil, 11]", hub, north);
      expect("MGET south:voucher south:sales", "[nil, 111]", hub, south);
    });
  }

  @ParameterizedTest(name = "with the marker: {0}")
  @ValueSource(booleans = {true, false})
  void oldDisk_erasesNoReplicatedWrite(boolean hasMarker) {
    script(fleet -> {
      Machine node = fleet.start(Site.ROOT);
      Machine peer = fleet.start(Site.ROOT);
      node.redis("INCRBY c 1; SADD s a; RPUSH l a; HSET h a v");
      fleet.replicate();
      Machine.Backup backup = node.backUp();
      node.redis("INCRBY c 10; SADD s b; RPUSH l b; HSET h b v");
      fleet.replicate();

      (hasMarker ? node.restore(backup) : node.rollBack(backup)).disconnect().start();
      node.redis("INCRBY c 100; SADD s c; RPUSH l c; HSET h c v");
      node.bringOnline();
      fleet.settle();

      expect("GET c; SMEMBERS s; LLEN l; HKEYS h", "111; [a, b, c]; 3; [a, b, c]", node, peer);
    });
  }

  @Test
  void cloneOfThePrimary_neitherServesNorDisplacesIt() {
    script(Fleet.Option.PRIMARY, fleet -> {
      Machine original = fleet.start(Site.ROOT);
      Machine peer = fleet.start(Site.ROOT);
      fleet.replicate();

      original.cloned().start();
      fleet.replicate();
      original.redis("SET from-original v");
      fleet.replicate();

      assertThat(fleet.primaries()).containsExactly(original);
      expect("KEYS *", "[from-original]", peer);
    });
  }

  @ParameterizedTest(name = "the original returns: {0}")
  @ValueSource(booleans = {true, false})
  void cloneOfAPrimaryThatIsCutOff_servesOnlyByForce(boolean returns) {
    script(Fleet.Option.PRIMARY, fleet -> {
      Machine original = fleet.start(Site.ROOT);
      fleet.start(Site.ROOT);
      fleet.replicate();
      original.disconnect();
      fleet.replicate();

      Machine clone = original.cloned().start();
      fleet.outlastTombstones();

      assertThat(fleet.primaries()).containsExactly(original);
      if (returns) {
        original.bringOnline();
        fleet.outlastTombstones();
        assertThat(fleet.primaries()).containsExactly(original);
      } else {
        original.kill();
        assertThat(clone.takePrimary(true)).isTrue();
      }
    });
  }

  @ParameterizedTest(name = "a clone: {0}")
  @ValueSource(booleans = {true, false})
  void copyOfAPrimaryWhosePeersWereRemoved_servesOnlyByForce(boolean isClone) {
    script(Set.of(Fleet.Option.PRIMARY, Fleet.Option.SHORT_FORGET_AFTER), fleet -> {
      Machine original = fleet.start(Site.ROOT);
      Machine peer = fleet.start(Site.ROOT);
      fleet.replicate();
      peer.kill();
      fleet.outlastMembership();

      Machine copy = isClone ? original.kill().cloned() : original.restore(original.backUp());
      copy.disconnect().start();
      fleet.outlastTombstones();

      assertThat(fleet.primaries()).isEmpty();
      assertThat(copy.takePrimary(true)).isTrue();
    });
  }

  @Test
  void restoredFormerPrimary_doesNotServe() {
    script(Fleet.Option.PRIMARY, fleet -> {
      Machine former = fleet.start(Site.ROOT);
      Machine successor = fleet.start(Site.ROOT);
      Machine uninformed = fleet.start(Site.ROOT);
      fleet.replicate();
      Machine.Backup backup = former.backUp();
      uninformed.kill();
      assertThat(successor.takePrimary(false)).isTrue();

      former.restore(backup);
      successor.disconnect();
      uninformed.start();
      former.start();
      fleet.settle();
      successor.bringOnline();
      fleet.settle();

      assertThat(fleet.primaries()).containsExactly(successor);
    });
  }

  @Test
  void prefixThatIsAddedAgain_revivesNothing() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(SHOP.with("offer:"));
      hub.redis("SET offer:deleted 1; SET offer:kept 1");
      fleet.replicate();
      shop.reconfigure(SHOP).start();
      fleet.replicate();
      hub.redis("DEL offer:deleted");
      shop.redis("SET offer:new 1");
      fleet.outlastTombstones();

      shop.reconfigure(SHOP.with("offer:")).start();
      fleet.settle();

      expect("KEYS *", "[offer:kept, offer:new]", hub, shop);
    });
  }

  @ParameterizedTest(name = "stopped: {0}")
  @ValueSource(booleans = {true, false})
  void removedMeshNode_deliversItsWrites_andRevivesNothing(boolean isStopped) {
    script(Fleet.Option.SHORT_FORGET_AFTER, fleet -> {
      Machine first = fleet.start(Site.ROOT);
      Machine second = fleet.start(Site.ROOT);
      Machine removed = fleet.start(Site.ROOT);
      removed.redis("SET voucher 1; INCRBY sales 1");
      fleet.replicate();
      removed.disconnect().redis("SET order paid; INCRBY sales 10");
      if (isStopped) {
        removed.kill();
      }
      first.redis("DEL voucher; INCRBY sales 100");
      fleet.outlastMembership();

      removed.bringOnline();
      fleet.settle();

      expect("KEYS *; MGET order sales", "[order, sales]; [paid, 111]", first, second, removed);
    });
  }

  @Test
  void nodeThatMovesToAnotherSite_deliversItsWritesThroughTheParent_andIsRefusedAsAPeer() {
    script(Fleet.Option.SHORT_FORGET_AFTER, fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine other = fleet.start(OTHER_SHOP);
      Machine moved = fleet.start(SHOP);
      moved.redis("SET shared:voucher 1; INCRBY shared:sales 1");
      fleet.replicate();
      moved.disconnect().redis("SET shared:order paid; INCRBY shared:sales 10");
      moved.kill();
      hub.redis("DEL shared:voucher");
      fleet.outlastMembership();

      moved.reconfigure(OTHER_SHOP).bringOnline();
      // The hub first waits for the site to pass the writes on by itself.
      fleet.settle();
      fleet.settle();

      expect("KEYS *; GET shared:sales", "[shared:order, shared:sales]; 11", hub, other, moved);
      assertThat(fleet.timeline.toString()).contains("needs an empty data directory");
    });
  }

  @Test
  void restoredShop_separatesItsNewSalesFromACounterThatWasDeleted() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine other = fleet.start(OTHER_SHOP);
      Machine shop = fleet.start(SHOP);
      List.of(hub, other, shop).forEach(machine -> machine.redis("INCRBY shared:sales 1"));
      fleet.replicate();
      Machine.Backup backup = shop.backUp();
      hub.redis("DEL shared:sales");
      fleet.outlastTombstones();
      hub.kill().start();

      shop.restore(backup).disconnect().start().redis("INCRBY shared:sales 100");
      shop.kill().start().redis("INCRBY shared:sales 1000");
      shop.bringOnline();
      fleet.settle();

      expect("GET shared:sales", "1100", hub, other, shop);
    });
  }

  @Test
  void shopThatHasRestartedOftenSinceItsBackup_revivesNoneOfItsLastWrites() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(SHOP);
      shop.redis("SET shared:offer 1");
      fleet.settle();
      shop.redis("SET shared:voucher 50");
      Machine.Backup backup = shop.backUpByCommand();
      hub.redis("DEL shared:voucher");
      for (int i = 0; i < 10; i++) {
        shop.shutDown().start();
        fleet.replicate();
      }
      fleet.outlastTombstones();
      hub.kill().start();

      shop.restore(backup).start();
      fleet.settle();

      expect("KEYS *", "[shared:offer]", hub, shop);
    });
  }

  @Test
  void renamedSite_reconnectsWithoutAnotherRestart() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(new Site("old", List.of("shared:"), List.of("catalog:")));
      shop.redis("INCRBY shared:sales 1");
      fleet.replicate();

      shop.reconfigure(new Site("new", List.of("shared:"), List.of("catalog:")))
          .start()
          .redis("INCRBY shared:sales 10");
      fleet.settle();

      expect("GET shared:sales", "11", hub, shop);
    });
  }

  @Test
  void cloneOfAShop_takesANewId_andBothKeepTheirWrites() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(SHOP);
      shop.redis("INCRBY shared:sales 1");
      fleet.replicate();
      String id = shop.node().nodeId();

      Machine clone = shop.cloned();
      fleet.cluster.network().partition(shop.address(), clone.address());
      clone.start().redis("INCRBY shared:sales 10");
      shop.redis("INCRBY shared:sales 100");
      fleet.settle();

      assertThat(shop.node().nodeId()).isEqualTo(id).isNotEqualTo(clone.node().nodeId());
      expect("GET shared:sales", "111", hub);
    });
  }

  @Test
  void shop_keepsReadOnlyDataThatItsHubHasLost() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(CATALOG_SHOP);
      hub.redis("SET catalog:tea 3");
      fleet.replicate();
      hub.wipe().start().redis("SET catalog:milk 2");
      fleet.settle();
      Machine.Backup backup = shop.backUp();
      hub.redis("DEL catalog:milk");
      fleet.outlastTombstones();
      hub.kill().start();

      shop.restore(backup).start();
      fleet.settle();

      expect("KEYS *", "[catalog:tea]", shop);
    });
  }

  @ParameterizedTest(name = "the hubs overlap: {0}")
  @ValueSource(booleans = {true, false})
  void restoredShop_setsAsideDeletedReadOnlyData_onlyIfTheNewHubHasCaughtUpWithTheOldOne(
      boolean overlap) {
    script(fleet -> {
      Machine first = fleet.start(Site.ROOT);
      Machine second = fleet.start(Site.ROOT);
      Machine shop = fleet.start(CATALOG_SHOP);
      first.redis("SET catalog:tea 3; SET catalog:milk 2");
      fleet.settle();
      Machine.Backup backup = shop.backUpByCommand();
      first.wipe();
      if (overlap) {
        first.start();
        fleet.settle();
      }
      second.wipe();
      List.of(first, second).forEach(Machine::bringOnline);
      fleet.settle();
      first.redis("DEL catalog:milk");
      fleet.outlastTombstones();
      List.of(first, second).forEach(hub -> hub.kill().start());

      shop.restore(backup).start();
      fleet.settle();

      expect("KEYS *", overlap ? "[catalog:tea]" : "[catalog:milk, catalog:tea]", shop);
    });
  }

  @ParameterizedTest(name = "the other hub is new: {0}")
  @ValueSource(booleans = {true, false})
  void restoredShop_keepsReadOnlyDataThatARollbackOfItsHubsHasLost(boolean isOtherNew) {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(CATALOG_SHOP);
      Machine other = isOtherNew ? fleet.add(Site.ROOT) : fleet.start(Site.ROOT);
      hub.redis("SET catalog:tea 3");
      fleet.settle();
      List<Machine.Backup> snapshots =
          isOtherNew ? List.of(hub.backUp()) : List.of(hub.backUp(), other.backUp());
      fleet.replicate();
      hub.redis("SET catalog:milk 2");
      fleet.settle();
      shop.shutDown();
      snapshots.forEach(snapshot -> snapshot.source().rollBack(snapshot));
      List.of(hub, other).forEach(Machine::start);
      fleet.settle();
      // The shop may have no position that could show the other hub's own rollback.
      for (Machine unreachable : List.of(other, other, hub)) {
        shop.start();
        fleet.cluster.network().partition(shop.address(), unreachable.address());
        fleet.settle();

        expect("KEYS *", "[catalog:milk, catalog:tea]", shop);
        shop.restore(shop.backUpByCommand());
        fleet.updatePartitions();
      }
    });
  }

  @Test
  void restoredShop_keepsOnlyTheReadOnlyDataThatTheBackupsOfItsHubLack() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(CATALOG_SHOP);
      for (String round : List.of("1", "2")) {
        hub.redis("SET catalog:saved" + round + " x");
        fleet.replicate();
        Machine.Backup backup = hub.backUpByCommand();
        hub.redis("SET catalog:lost" + round + " x");
        fleet.replicate();
        hub.restore(backup).start();
        fleet.settle();
      }
      Machine.Backup backup = shop.backUpByCommand();
      hub.redis("DEL catalog:saved1 catalog:saved2");
      fleet.outlastTombstones();
      hub.kill().start();

      shop.restore(backup).start();
      fleet.settle();

      expect("KEYS *", "[catalog:lost1, catalog:lost2]", shop);
    });
  }

  @Test
  void siteThatIsRolledBackAsAWhole_doesNotConfirmItself() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine till = fleet.start(SHOP);
      Machine office = fleet.start(SHOP);
      till.redis("INCRBY shared:sales 1");
      fleet.replicate();
      List<Machine.Backup> backups = List.of(till.stop().backUp(), office.stop().backUp());
      List.of(till, office).forEach(Machine::start);
      fleet.replicate();
      till.redis("INCRBY shared:sales 10");
      fleet.replicate();

      hub.disconnect();
      List.of(till.rollBack(backups.get(0)), office.rollBack(backups.get(1)))
          .forEach(Machine::start);
      fleet.replicate();
      till.redis("INCRBY shared:sales 100");
      hub.bringOnline();
      fleet.settle();

      expect("GET shared:sales", "111", hub, till, office);
    });
  }

  @ParameterizedTest(name = "with the marker: {0}")
  @ValueSource(booleans = {true, false})
  void restoredHub_learnsTheDeletionsOfAShopWhosePrefixesHaveChanged(boolean hasMarker) {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(SHOP);
      hub.redis("SET shared:voucher 50; SET offer:tea 3");
      fleet.replicate();
      Machine.Backup backup = hub.backUp();
      shop.redis("DEL shared:voucher");
      fleet.outlastTombstones();

      shop.reconfigure(SHOP.with("offer:"));
      (hasMarker ? hub.restore(backup) : hub.rollBack(backup)).start();
      shop.start();
      fleet.settle();

      expect("KEYS *", "[offer:tea]", hub, shop);
    });
  }

  @ParameterizedTest(name = "with the marker: {0}")
  @ValueSource(booleans = {true, false})
  void replacedHub_learnsTheDeletionsOfAShopThatHasAddedAPrefixAgain(boolean hasMarker) {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(SHOP.with("offer:"));
      hub.redis("SET shared:voucher 50; SET offer:tea 3");
      fleet.replicate();
      Machine.Backup backup = hub.shutDown().backUp();
      hub.wipe().start();
      fleet.settle();
      shop.redis("DEL shared:voucher");
      for (int round = 0; round < 2; round++) {
        // This deletion is local, because the shop does not share the prefix.
        shop.reconfigure(SHOP).start().redis("DEL offer:tea");
        fleet.settle();
        shop.reconfigure(SHOP.with("offer:")).start();
        fleet.settle();
      }
      hub.redis("DEL offer:tea");
      fleet.outlastTombstones();
      shop.shutDown().start();
      fleet.replicate();

      (hasMarker ? hub.restore(backup) : hub.rollBack(backup)).start();
      fleet.settle();

      expect("KEYS *", "[offer:tea]", hub);
      expect("KEYS shared:*", "[]", shop);
    });
  }

  @ParameterizedTest(name = "with the marker: {0}")
  @ValueSource(booleans = {true, false})
  void backupFromBeforeANewId_revivesNothing_onAHubThatKnowsOnlyTheNewId(boolean hasMarker) {
    script(Fleet.Option.SHORT_FORGET_AFTER, fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine other = fleet.start(OTHER_SHOP);
      Machine shop = fleet.start(SHOP);
      String firstId = shop.node().nodeId();
      hub.redis("SET shared:voucher 50; SET shared:offer 1");
      fleet.replicate();
      Machine.Backup backup = shop.backUpByCommand();
      hub.redis("DEL shared:voucher");
      fleet.outlastTombstones();
      shop.disconnect();
      fleet.outlastMembership();
      shop.bringOnline();
      fleet.settle();
      assertThat(shop.node().nodeId()).isNotEqualTo(firstId);
      other.shutDown().start();
      hub.wipe().start();
      fleet.settle();

      (hasMarker ? shop.restore(backup) : shop.rollBack(backup)).start();
      fleet.settle();

      expect("KEYS *", "[shared:offer]", hub, other, shop);
    });
  }

  @Test
  void removedNode_keepsItsUndeliveredWrites_ifItReviewsThemWithItsClone() {
    script(Fleet.Option.SHORT_FORGET_AFTER, fleet -> {
      Machine peer = fleet.start(Site.ROOT);
      Machine original = fleet.start(Site.ROOT);
      original.redis("SADD tags old");
      fleet.replicate();
      // After an orderly stop, it continues its replica ids.
      original.shutDown().start();
      fleet.replicate();
      Machine clone = original.cloned().start();
      fleet.replicate();
      original.disconnect().redis("SADD tags new");
      fleet.outlastMembership();
      peer.redis("DEL tags");
      fleet.outlastTombstones();

      original.bringOnline();
      fleet.settle();

      expect("SISMEMBER tags new", "1", peer, original, clone);
    });
  }

  @Test
  void restoredShop_prefersAHubThatKnowsItsStarts() {
    script(fleet -> {
      Machine known = fleet.start(Site.ROOT);
      Machine stranger = fleet.start(Site.ROOT);
      Machine shop = fleet.add(SHOP);
      fleet.cluster.network().partition(shop.address(), stranger.address());
      shop.start().redis("SET shared:offer 1");
      fleet.settle();
      shop.redis("SET shared:voucher 50");
      Machine.Backup backup = shop.backUpByCommand();
      shop.shutDown().start().redis("DEL shared:voucher");
      fleet.settle();
      List.of(known, stranger).forEach(hub -> hub.shutDown().start());
      fleet.settle();

      shop.restore(backup);
      fleet.updatePartitions();
      fleet.cluster.network().partition(shop.address(), known.address());
      shop.start();
      fleet.advance(Duration.ofSeconds(8));
      fleet.updatePartitions();
      fleet.settle();

      expect("KEYS *", "[shared:offer]", known, stranger, shop);
    });
  }

  @Test
  void removedPrefix_needsNoReview_andTheOthersGetTheirDeletions() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(SHOP.with("offer:"));
      shop.redis("SET shared:voucher 1; SET shared:sales 1");
      fleet.replicate();
      shop.reconfigure(SHOP);
      hub.redis("DEL shared:voucher");
      fleet.outlastTombstones();
      delayReplies(fleet, hub, shop);

      shop.start();

      assertThat(awaitReview(fleet, shop)).isFalse();
      expect("KEYS *", "[shared:sales]", hub, shop);
    });
  }

  @Test
  void longReview_showsInTheStatus_andDoesNotStallTheFirstWrite() {
    script(fleet -> {
      Machine node = fleet.start(Site.ROOT);
      Machine peer = fleet.start(Site.ROOT);
      // Long names fill many pages.
      node.redis(IntStream.range(0, 2_000)
          .mapToObj("SET %0200d 1"::formatted)
          .collect(Collectors.joining("; ")));
      fleet.replicate();
      delayReplies(fleet, peer, node);
      node.restore(node.backUp()).start();
      assertThat(awaitReview(fleet, node)).isTrue();
      long startMs = fleet.cluster.millis();

      node.redis("SET first 1");

      assertThat(fleet.cluster.millis() - startMs).isLessThan(2_000);
      assertThat(node.status().getReviews(0).getNeighbour().getName()).isEqualTo(peer.toString());
      fleet.settle();
      assertThat(node.status().getReviewsList()).isEmpty();
    });
  }

  @ParameterizedTest(name = "the shop still has the tombstone: {0}")
  @ValueSource(booleans = {true, false})
  void restoredHub_setsAsideTheReadOnlyValuesThatWereDeleted(boolean hasTombstone) {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(CATALOG_SHOP);
      hub.redis("SET catalog:tea 3; SET catalog:milk 2; SADD catalog:offers old");
      fleet.replicate();
      Machine.Backup backup = hub.backUp();
      hub.redis("DEL catalog:milk catalog:offers");
      if (hasTombstone) {
        fleet.advance(Duration.ofSeconds(1));
      } else {
        fleet.outlastTombstones();
        shop.kill().start();
      }

      hub.restore(backup).disconnect().start().redis("SADD catalog:offers new");
      hub.bringOnline();
      fleet.settle();

      expect("KEYS *; SMEMBERS catalog:offers", "[catalog:offers, catalog:tea]; [new]", hub, shop);
      assertThat(hub.status().getSetAside().getValues()).isEqualTo(2);
    });
  }

  @Test
  void rolledBackHub_onlyNamesTheDeletedReadOnlyValues_untilItGetsTheMarker() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(CATALOG_SHOP);
      hub.redis("SET catalog:tea 3; SET catalog:milk 2");
      fleet.replicate();
      Machine.Backup backup = hub.backUp();
      hub.redis("DEL catalog:milk");
      fleet.outlastTombstones();

      hub.rollBack(backup).start();
      fleet.settle();

      expect("KEYS *", "[catalog:milk, catalog:tea]", hub);
      assertThat(hub.status().getSetAside().getKeptExamplesList())
          .singleElement()
          .asString()
          .contains("catalog:milk");
      assertThat(fleet.timeline.toString()).contains("does not recover read-only data");

      hub.restore(hub.stop().backUp()).start();
      fleet.replicate();

      expect("KEYS *", "[catalog:tea]", hub, shop);
    });
  }

  @Test
  void laterVersionOfAReturnedValue_reachesAllNodes_despiteARestart() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(SHOP.with("offer:"));
      shop.redis("INCR offer:n");
      fleet.replicate();
      Machine.Backup earlier = hub.backUp();
      shop.redis("INCR offer:n");
      fleet.replicate();
      Machine.Backup later = shop.backUp();
      hub.wipe().start();
      fleet.settle();
      hub.redis("DEL offer:n");
      fleet.outlastTombstones();
      // Another grant leaves the hub without a proof, so its old value returns.
      shop.stop().reconfigure(SHOP.with("offer:").with("more:")).start();
      fleet.replicate();
      hub.rollBack(earlier).start();
      hub.redis("INCRBY offer:n 10");
      fleet.settle();
      expect("GET offer:n", "11", hub, shop);

      shop.restore(later).start();
      fleet.advance(Duration.ofSeconds(5));
      shop.stop().start();
      fleet.settle();

      expect("GET offer:n", "12", hub, shop);
    });
  }

  @Test
  void prefixThatIsRemovedJustAfterAWrite_revivesNothing() {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine other = fleet.start(OTHER_SHOP.with("offer:"));
      Machine shop = fleet.start(SHOP.with("offer:"));
      fleet.replicate();
      hub.redis("SET offer:hub 1");
      other.redis("SET offer:other 1");
      shop.redis("SET offer:own 1");
      fleet.advance(Duration.ofSeconds(1));
      expect("DBSIZE", "3", hub, shop);
      shop.stop().reconfigure(SHOP).start();
      fleet.replicate();
      hub.redis("DEL offer:hub offer:other offer:own");
      fleet.outlastTombstones();
      hub.stop().start();

      shop.reconfigure(SHOP.with("offer:")).start();
      fleet.settle();

      expect("KEYS *", "[]", hub, other, shop);
    });
  }

  @ParameterizedTest(name = "{0} s apart")
  @ValueSource(ints = {0, 1})
  void clonesThatDialDifferentHubs_deliverAllTheirWrites(int seconds) {
    script(fleet -> {
      Machine hub = fleet.start(Site.ROOT);
      Machine otherHub = fleet.start(Site.ROOT);
      Machine shop = fleet.start(SHOP);
      shop.redis("SET shared:old 1");
      fleet.replicate();
      Machine clone = shop.kill().cloned().disconnect();
      fleet.cluster.network().partition(shop.address(), otherHub.address());
      clone.start();
      fleet.advance(Duration.ofSeconds(seconds));
      shop.startAtOnce();
      clone.redis("SET shared:order paid");
      IntStream.range(0, 20).forEach(sale -> shop.redis("INCR shared:sales"));
      fleet.outlastTombstones();

      clone.bringOnline();
      fleet.cluster.network().partition(shop.address(), otherHub.address());
      fleet.cluster.network().partition(clone.address(), hub.address());
      fleet.cluster.network().partition(clone.address(), shop.address());
      fleet.settle();

      expect("KEYS *", "[shared:old, shared:order, shared:sales]", hub, otherHub);
    });
  }

  private static void delayReplies(Fleet fleet, Machine from, Machine to) {
    fleet.cluster.network().delay(from.node(), to.node(), Duration.ofMillis(400));
  }

  /** Returns false if a node's status shows no review for ten seconds. */
  private static boolean awaitReview(Fleet fleet, Machine machine) {
    for (int step = 0; step < 100 && machine.status().getReviewsCount() == 0; step++) {
      fleet.advance(Duration.ofMillis(100));
    }
    return machine.status().getReviewsCount() > 0;
  }

  private static void expect(String commands, String replies, Machine... machines) {
    for (Machine machine : machines) {
      assertThat(machine.redis(commands)).as("%s on %s", commands, machine).isEqualTo(replies);
    }
  }

  private void script(Consumer<Fleet> steps) {
    script(Set.of(), steps);
  }

  private void script(Fleet.Option option, Consumer<Fleet> steps) {
    script(Set.of(option), steps);
  }

  private void script(Set<Fleet.Option> options, Consumer<Fleet> steps) {
    try (Fleet fleet = new Fleet(1, directory, options)) {
      try {
        steps.accept(fleet);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("the script fails after these steps:\n" + fleet.timeline, e);
      }
    }
  }
}
