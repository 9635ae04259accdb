package io.miso.node;

import static io.miso.node.Sites.FUNCTION;
import static io.miso.node.Sites.counter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.grpc.node.v1.FunctionStatus;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.IndexStatus;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SortField;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.site.SiteOverview;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node's responses while it lacks the data of other nodes, or they lack its data. */
final class CatchUpClusterSimTest {
  private static final int CLOUD = 0;
  private static final int SHOP = 1;
  private static final int BEHIND_SHOP = 2;
  private static final int OBJECTS = 1_000;

  private static Sites withSlowUplink() {
    Sites sites = new Sites(Map.of());
    sites.start("cloud", "");
    for (int i = 0; i < OBJECTS; i++) {
      sites.add(CLOUD, counter("a/" + Long.toHexString(i * 0x9E3779B97F4A7C15L)), 1);
    }
    sites.start("a", "cloud", Map.of("miso.site.uplink.bandwidth", "1 KiB"));
    sites.start("a", "");
    sites.advance(3);
    return sites;
  }

  private static List<String> objectIds(Sites sites, int node) {
    return sites
        .cluster
        .await(sites.at(node).objectIds(FUNCTION, "", "", OBJECTS))
        .objectIds();
  }

  /** Creates or drops the index on a field, and returns the fields of all indexes. */
  private static List<String> defineIndex(Sites sites, int node, String field, boolean exists) {
    List<SortField> fields = SortField.parse(List.of(field));
    return fieldsOf(sites.cluster.await(sites.at(node).defineIndex(FUNCTION, "n", fields, exists)));
  }

  private static List<String> indexes(Sites sites, int node) {
    return fieldsOf(sites.cluster.await(sites.at(node).indexes(FUNCTION, "n")));
  }

  private static List<String> fieldsOf(List<IndexStatus> indexes) {
    return indexes.stream()
        .flatMap(index -> SortField.format(index.fields()).stream())
        .toList();
  }

  private static FunctionStatus function(Sites sites, int node) {
    return sites.cluster.await(sites.at(node).status()).getFunctions(0);
  }

  private static SiteOverview.Entry parent(Sites sites) {
    return SiteOverview.of(sites.status(SHOP)).sites().get(0);
  }

  @ParameterizedTest
  @ValueSource(ints = {SHOP, BEHIND_SHOP})
  void listOfObjects_failsDuringALongScan_andIsCompleteAfterIt(int node) {
    try (Sites sites = withSlowUplink()) {
      assertThatThrownBy(() -> objectIds(sites, node)).hasMessageContaining("still receiving");
      assertThat(function(sites, node).getCatchingUp()).isTrue();
      assertThat(sites.cluster.await(sites.at(node).list(counter("a/0").object())))
          .as("one object needs only its initial fetch")
          .hasSize(1);

      sites.advance(60);

      assertThat(objectIds(sites, node)).hasSize(OBJECTS);
      assertThat(function(sites, node).getCatchingUp()).isFalse();
    }
  }

  @Test
  void indexes_areCreatedListedAndDropped_duringALongScan() {
    try (Sites sites = withSlowUplink()) {
      defineIndex(sites, CLOUD, "/old", true);

      assertThat(defineIndex(sites, SHOP, "/new", true)).containsOnly("/old", "/new");
      assertThat(indexes(sites, SHOP)).containsOnly("/old", "/new");
      assertThat(defineIndex(sites, SHOP, "/old", false)).containsOnly("/new");
      assertThat(function(sites, SHOP).getCatchingUp()).isTrue();

      sites.advance(60);
      assertThat(indexes(sites, CLOUD)).containsOnly("/new");
    }
  }

  @Test
  void ifTheDefinitionsArriveLate_anIndexIsCreated_butNoneIsListedOrDropped() {
    try (Sites sites = withSlowUplink()) {
      restartShopWithData(sites);
      delayParent(sites, 3_000);

      assertThat(defineIndex(sites, SHOP, "/new", true)).contains("/new");
      assertThatThrownBy(() -> indexes(sites, SHOP)).hasMessageContaining("still receiving");
      assertThatThrownBy(() -> defineIndex(sites, SHOP, "/new", false))
          .hasMessageContaining("nothing was applied");

      sites.advance(600);
      assertThat(indexes(sites, CLOUD)).containsOnly("/new");
    }
  }

  @Test
  void oneName_isFound_whileItsObjectCannotBeListed() {
    try (Sites sites = new Sites(Map.of())) {
      sites.start("cloud", "");
      CrdtKey key = counter("a/large");
      for (int i = 0; i < OBJECTS; i++) {
        sites.add(
            CLOUD,
            new CrdtKey(key.object(), Long.toHexString(i * 0x9E3779B97F4A7C15L), key.type()),
            1);
      }
      sites.start("a", "cloud", Map.of("miso.site.uplink.bandwidth", "1 KiB"));
      sites.advance(3);
      restartShopWithData(sites);
      delayParent(sites, 600);
      sites.add(SHOP, key, 1);

      assertThat(sites.cluster.await(sites.at(SHOP).find(key.object(), key.name())))
          .contains(key);
      assertThat(sites.cluster.await(sites.at(SHOP).find(key.object(), "absent")))
          .isEmpty();
      assertThatThrownBy(() -> sites.cluster.await(sites.at(SHOP).list(key.object())))
          .hasMessageContaining("still receiving");
    }
  }

  @Test
  void newSite_findsExistingData_overALinkThatIsSlowerThanTheFetchTimeout() {
    try (Sites sites = withSlowUplink()) {
      delayParent(sites, 2_000);

      assertAllExist(sites, SHOP);
    }
  }

  @ParameterizedTest(name = "on node {0}")
  @ValueSource(ints = {SHOP, BEHIND_SHOP})
  void newSite_isStillLoading_afterItsUplinkWasDown(int node) {
    try (Sites sites = withSlowUplink()) {
      sites.run(SHOP, BEHIND_SHOP);
      sites.advance(1);
      breakUplink(sites);
      sites.advance(2);
      sites.cluster.network().heal();
      sites.advance(5);
      delayParent(sites, 1_000);

      assertThatThrownBy(() -> objectIds(sites, node)).hasMessageContaining("still receiving");
      assertAllExist(sites, node);
    }
  }

  @Test
  void nodeThatHasLoaded_lists_whileItsGatewayCatchesUpAfterAnOutage() {
    try (Sites sites = withSlowUplink()) {
      sites.run(SHOP, BEHIND_SHOP);
      sites.advance(120);
      breakUplink(sites);
      for (int i = 0; i < OBJECTS; i++) {
        sites.add(CLOUD, counter("a/" + Long.toHexString(i * 0x9E3779B97F4A7C15L)), 1);
      }
      sites.advance(2);
      sites.cluster.network().heal();
      sites.advance(5);

      assertThat(objectIds(sites, BEHIND_SHOP)).hasSize(OBJECTS);
      assertThat(function(sites, SHOP).getCatchingUp()).isTrue();
    }
  }

  @Test
  void newNode_findsExistingData_throughAGatewayThatHasStoredData() {
    try (Sites sites = withSlowUplink()) {
      restartShopWithData(sites);
      delayParent(sites, 2_000);

      assertAllExist(sites, BEHIND_SHOP);
    }
  }

  /** Reads a sample of the objects, many of which the scan has not brought yet. */
  private static void assertAllExist(Sites sites, int node) {
    assertThat(sites.replicas(node)).isLessThan(OBJECTS * 3 / 4);
    for (int i = 0; i < OBJECTS; i += OBJECTS / 10) {
      assertThat(sites.read(node, counter("a/" + Long.toHexString(i * 0x9E3779B97F4A7C15L))))
          .isOne();
    }
  }

  @Test
  void siteWithStoredData_awaitsItsParentOnlyUntilTheFetchTimeout() {
    try (Sites sites = withSlowUplink()) {
      restartShopWithData(sites);
      delayParent(sites, 20_000);

      assertThat(sites.read(SHOP, counter("a/new"))).isZero();
    }
  }

  private static void restartShopWithData(Sites sites) {
    sites.add(SHOP, counter("a/sales"), 1);
    sites.advance(1);
    sites.cluster.crash(SHOP);
    sites.cluster.restart(SHOP);
    sites.advance(3);
  }

  private static void breakUplink(Sites sites) {
    sites.cluster.network().cut(sites.cluster.node(CLOUD), sites.cluster.node(SHOP));
    sites.cluster.network().breakStreams(sites.cluster.node(CLOUD), sites.cluster.node(SHOP));
  }

  private static void delayParent(Sites sites, int ms) {
    sites
        .cluster
        .network()
        .delay(sites.cluster.node(CLOUD), sites.cluster.node(SHOP), Duration.ofMillis(ms));
  }

  @Test
  void siteThatGoesOfflineDuringAScan_serves_andReportsItsDataAsPartial() {
    try (Sites sites = withSlowUplink()) {
      sites.run(SHOP);
      sites.advance(5);
      sites.cluster.crash(CLOUD);
      sites.cluster.crash(BEHIND_SHOP);
      sites.advance(5);

      assertThat(objectIds(sites, SHOP)).hasSizeBetween(1, OBJECTS - 1);
      assertThat(function(sites, SHOP).getPartial()).isTrue();
    }
  }

  @Test
  void deletionOfAnObject_waitsForTheDataIfItsFetchIsLate() {
    try (Sites sites = new Sites(Map.of())) {
      int first = sites.start("s", "");
      int second = sites.start("s", "");
      ObjectKey object = counter("o").object();
      sites.add(first, counter("o"), 1);
      sites.advance(3);
      sites
          .cluster
          .network()
          .delay(sites.cluster.node(first), sites.cluster.node(second), Duration.ofMillis(600));

      assertThat(sites.cluster.await(sites.at(second).deleteObject(object, Deadline.NONE)))
          .isEqualTo(1);
    }
  }

  private enum Absent {
    PEER,
    GATEWAY,
    PARENT
  }

  /**
   * Lets the node {@link #BEHIND_SHOP} catch up with {@link #SHOP}, and cuts the two off. Afterwards its acknowledgements are so slow that it stays behind for longer
   * than a listing waits.
   */
  private static Sites afterAnAbsence(Absent absent, int seconds, boolean restarts) {
    Sites sites = new Sites(Map.of());
    sites.start("cloud", "");
    sites.start("a", absent == Absent.GATEWAY ? "cloud" : "");
    sites.start(absent == Absent.PARENT ? "b" : "a", absent == Absent.PARENT ? "a" : "");
    sites.run(SHOP, BEHIND_SHOP);
    sites.add(SHOP, counter("old"), 1);
    sites.advance(15);
    delayAcknowledgements(sites, 300);
    sites
        .cluster
        .network()
        .partition(SimulatedCluster.addressOf(SHOP), SimulatedCluster.addressOf(BEHIND_SHOP));
    if (restarts) {
      sites.cluster.crash(SHOP);
      sites.cluster.restart(SHOP);
    }
    sites.add(SHOP, counter("recent"), 1);
    sites.advance(seconds);
    sites.cluster.network().heal();
    for (int step = 0; step < 1_200 && !function(sites, BEHIND_SHOP).getCatchingUp(); step++) {
      sites.cluster.advance(Duration.ofMillis(100));
    }
    delayAcknowledgements(sites, 6_000);
    assertThat(function(sites, BEHIND_SHOP).getCatchingUp()).isTrue();
    return sites;
  }

  private static void delayAcknowledgements(Sites sites, int ms) {
    sites
        .cluster
        .network()
        .delay(sites.cluster.node(BEHIND_SHOP), sites.cluster.node(SHOP), Duration.ofMillis(ms));
  }

  @Test
  void restartOfAPeer_keepsNoNodeFromListingOrDeleting() {
    try (Sites sites = afterAnAbsence(Absent.PEER, 90, true)) {
      ObjectKey old = counter("old").object();

      assertThat(objectIds(sites, BEHIND_SHOP)).contains("old");
      assertThat(sites.cluster.await(sites.at(BEHIND_SHOP).deleteObject(old, Deadline.NONE)))
          .isOne();

      assertThat(function(sites, BEHIND_SHOP).getCatchingUp()).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({"PEER, 90, false", "PEER, 360, true", "GATEWAY, 90, true", "PARENT, 90, true"})
  void listing_waitsAfterAPartition_aLongAbsence_orARestartUpstream(
      Absent absent, int seconds, boolean restarts) {
    try (Sites sites = afterAnAbsence(absent, seconds, restarts)) {
      assertThatThrownBy(() -> objectIds(sites, BEHIND_SHOP))
          .hasMessageContaining("still receiving");
    }
  }

  @Test
  void peerWithAFullDisk_doesNotKeepOthersFromListing() {
    try (RecordedLog log = new RecordedLog();
        Sites sites = new Sites(Map.of())) {
      int healthy = sites.start("s", "");
      int full = sites.start("s", "");
      sites.run(healthy, full);
      sites.add(full, counter("a"), 1);
      sites.advance(1);
      sites.cluster.disk(full).full(true);
      sites.add(healthy, counter("b"), 1);
      sites.advance(1);
      sites.cluster.crash(healthy);
      sites.cluster.restart(healthy);
      sites.advance(3);

      assertThat(objectIds(sites, healthy)).containsExactly("a", "b");
      assertThat(log.about("this node cannot write to its disk")).hasSize(1);
    }
  }

  @Test
  void unsentWrites_showAfterARestart_untilTheOthersHaveThem() {
    try (Sites sites = new Sites(Map.of())) {
      sites.start("cloud", "");
      sites.start("a", "cloud", "a/");
      sites.start("a", "");
      sites.run(SHOP, BEHIND_SHOP);
      sites.advance(5);
      sites.cluster.crash(CLOUD);
      sites.cluster.crash(BEHIND_SHOP);
      sites.add(SHOP, counter("a/sales"), 1);
      sites.advance(5);
      sites.cluster.crash(SHOP);
      sites.cluster.restart(SHOP);

      assertThat(parent(sites).unacknowledged()).isEqualTo(1);
      assertThat(parent(sites).isUnacknowledgedABound()).isTrue();
      assertThat(sites.cluster.await(sites.at(SHOP).status()).getPeersList())
          .extracting(PeerStatus::getUnacknowledged)
          .containsExactly(1);

      sites.cluster.restart(CLOUD);
      sites.advance(60);
      assertThat(parent(sites).unacknowledged()).isZero();
    }
  }

  @Test
  void writesThatTheParentCouldNotSave_countAsUnacknowledged() {
    try (RecordedLog log = new RecordedLog();
        Sites sites = new Sites(Map.of())) {
      sites.start("cloud", "");
      sites.start("a", "cloud", "a/");
      sites.run(SHOP);
      sites.advance(5);
      sites.cluster.disk(CLOUD).full(true);
      sites.add(SHOP, counter("a/sales"), 1);
      sites.advance(5);
      assertThat(parent(sites).unacknowledged()).isEqualTo(1);

      sites.cluster.disk(CLOUD).full(false);
      sites.advance(10);
      assertThat(parent(sites).unacknowledged()).isZero();
      assertThat(log.about("this node cannot write to its disk")).hasSize(1);
    }
  }
}
