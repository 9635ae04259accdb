package io.miso.testing.operator;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node passes a deleted value to a peer that has lost its data too. Only a third node, the witness, can prove the deletion. */
final class RestoredSiteSimTest {
  private static final Site SHOP = Site.shop("shop", "shared:");

  private final Fleet fleet;

  RestoredSiteSimTest(@TempDir Path directory) {
    fleet = new Fleet(1, directory, Set.of(Fleet.Option.SHORT_FORGET_AFTER));
  }

  @AfterEach
  void close() {
    fleet.close();
  }

  @ParameterizedTest(name = "{0} restored, witness in {1}, with the marker: {2}")
  @CsvSource({
    "cloud,shop,true",
    "cloud,shop,false",
    "shop,cloud,true",
    "shop,cloud,false",
    "cloud,cloud,true",
    "cloud,cloud,false"
  })
  void backupsOfDifferentAges_reviveNothing(
      String ofRestored, String ofWitness, boolean hasMarker) {
    Machine older = fleet.add(site(ofRestored));
    Machine newer = fleet.add(site(ofRestored));
    Machine witness = fleet.add(site(ofWitness));
    List<Machine.Backup> backups = deleteWhatOnlyTheNewerBackupHas(older, newer, witness);

    witness.disconnect();
    backups.forEach(backup -> putBack(backup, hasMarker));
    List.of(older, newer).forEach(Machine::start);
    fleet.replicate();
    assertThat(older.redis("EXISTS shared:voucher")).isEqualTo("1");
    witness.bringOnline();
    partitionFor(Duration.ofSeconds(8), witness, newer);

    assertOnlyTheOfferExists();
  }

  @Test
  void hubThatIsRestoredAfterTheOtherOne_revivesNothing() {
    Machine older = fleet.add(Site.ROOT);
    Machine newer = fleet.add(Site.ROOT);
    Machine shop = fleet.add(SHOP);
    List<Machine.Backup> backups = deleteWhatOnlyTheNewerBackupHas(older, newer, shop);

    backups.forEach(backup -> putBack(backup, true));
    older.start();
    fleet.replicate();
    newer.start();

    assertOnlyTheOfferExists();
  }

  @Test
  void shopNodeThatIsRestoredAfterTheOtherOne_revivesNothing_despiteASlowUplink() {
    Machine older = fleet.add(SHOP);
    Machine newer = fleet.add(SHOP);
    Machine hub = fleet.add(Site.ROOT);
    List<Machine.Backup> backups = deleteWhatOnlyTheNewerBackupHas(older, newer, hub);

    backups.forEach(backup -> putBack(backup, true));
    older.start();
    fleet.replicate();
    fleet.cluster.network().partition(newer.address(), hub.address());
    newer.start();
    partitionFor(Duration.ofSeconds(4), newer, hub);

    assertOnlyTheOfferExists();
  }

  @Test
  void restoredHubBesideAnEmptyOne_revivesNothing() {
    Machine wiped = fleet.add(Site.ROOT);
    Machine restored = fleet.add(Site.ROOT);
    Machine shop = fleet.add(SHOP);
    List<Machine.Backup> backups = deleteWhatOnlyTheNewerBackupHas(wiped, restored, shop);

    shop.disconnect();
    List.of(wiped.wipe(), restored.rollBack(backups.get(1))).forEach(Machine::start);
    fleet.replicate();
    shop.bringOnline();
    partitionFor(Duration.ofSeconds(8), shop, restored);

    assertOnlyTheOfferExists();
  }

  @ParameterizedTest(name = "it kept running: {0}")
  @ValueSource(booleans = {true, false})
  void hubWhoseRemovalTheRestoredOneHasForgotten_revivesNothing(boolean keptRunning) {
    Machine restored = fleet.start(Site.ROOT);
    Machine removed = fleet.start(Site.ROOT);
    Machine shop = fleet.start(SHOP);
    removed.redis("SET shared:offer 1");
    fleet.settle();
    Machine.Backup backup = restored.backUpByCommand();
    removed.redis("SET shared:voucher 50");
    fleet.settle();
    if (keptRunning) {
      removed.pause();
    } else {
      removed.kill();
    }
    fleet.outlastMembership();
    deleteAndForget(shop);

    restored.restore(backup).start();
    fleet.replicate();
    shop.shutDown().start();
    fleet.replicate();
    removed.bringOnline();

    assertOnlyTheOfferExists();
  }

  @Test
  void shopThatCannotReachTheOtherHub_replicatesAfterAWait() {
    Machine older = fleet.add(Site.ROOT);
    Machine newer = fleet.add(Site.ROOT);
    Machine shop = fleet.add(SHOP);
    List<Machine.Backup> backups = deleteWhatOnlyTheNewerBackupHas(older, newer, shop);
    shop.disconnect().redis("SET shared:order paid");
    backups.forEach(backup -> putBack(backup, true));
    List.of(older, newer).forEach(Machine::start);
    fleet.replicate();

    shop.bringOnline();
    partitionFor(Duration.ofMinutes(1), shop, newer);

    assertThat(newer.redis("GET shared:order")).isEqualTo("paid");
  }

  @Test
  void shop_doesNotWaitForAHubThatHasRecoveredFromAnIntactOne() {
    Machine intact = fleet.add(Site.ROOT);
    Machine restored = fleet.add(Site.ROOT);
    Machine shop = fleet.add(SHOP);
    List<Machine.Backup> backups = deleteWhatOnlyTheNewerBackupHas(intact, restored, shop);
    shop.shutDown();
    restored.restore(backups.get(1)).start();
    fleet.replicate();
    fleet.cluster.network().partition(shop.address(), restored.address());

    shop.start().redis("SET shared:order paid");
    fleet.replicate();

    assertThat(intact.redis("KEYS *")).isEqualTo("[shared:offer, shared:order]");
  }

  /** Starts the machines, and returns the backups of the first two. */
  private List<Machine.Backup> deleteWhatOnlyTheNewerBackupHas(
      Machine older, Machine newer, Machine witness) {
    fleet.machines().forEach(Machine::start);
    fleet.replicate();
    older.redis("SET shared:offer 1");
    fleet.settle();
    Machine.Backup first = older.backUpByCommand();
    older.redis("SET shared:voucher 50");
    fleet.settle();
    Machine.Backup second = newer.backUpByCommand();
    deleteAndForget(witness);
    return List.of(first, second);
  }

  /** A node remembers its dropped tombstones until it restarts. */
  private void deleteAndForget(Machine witness) {
    witness.redis("DEL shared:voucher");
    fleet.settle();
    witness.shutDown().start();
    fleet.settle();
  }

  private static void putBack(Machine.Backup backup, boolean hasMarker) {
    if (hasMarker) {
      backup.source().restore(backup);
    } else {
      backup.source().rollBack(backup);
    }
  }

  private void partitionFor(Duration duration, Machine one, Machine other) {
    fleet.cluster.network().partition(one.address(), other.address());
    fleet.advance(duration);
    fleet.updatePartitions();
  }

  private void assertOnlyTheOfferExists() {
    fleet.settle();
    for (Machine machine : fleet.machines()) {
      assertThat(machine.redis("KEYS *")).as(fleet.timeline::toString).isEqualTo("[shared:offer]");
    }
  }

  private static Site site(String name) {
    return name.equals(SHOP.name()) ? SHOP : Site.ROOT;
  }
}
