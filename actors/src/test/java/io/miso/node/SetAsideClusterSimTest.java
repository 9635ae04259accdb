package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ORSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.SetAsideRequest;
import io.miso.grpc.node.v1.SetAsideRequest.Action;
import io.miso.grpc.node.v1.SetAsideResponse;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.recovery.aside.ExportFile;
import io.miso.node.recovery.aside.SampleValues;
import io.miso.node.simulation.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SetAsideClusterSimTest {
  private static final ObjectKey OBJECT = ObjectKey.database("shop", 0);
  private static final CrdtKey COUNTER = key(CrdtType.GCOUNTER);
  private static final CrdtKey SALES = Sites.counter("sales");

  @TempDir
  private Path directory;

  private SimulatedCluster cluster;
  private long startMs;
  private int files;

  @BeforeEach
  void start() {
    cluster = SimulatedCluster.of(
        2,
        1,
        Map.of(
            "miso.storage.mode",
            "async",
            "miso.storage.directory",
            directory.toString(),
            "miso.functions.primaries",
            List.of("jobs=node-1")));
    startMs = cluster.node(0).nowMs();
    ClusterCalls.everybodyReads(cluster, COUNTER);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static CrdtKey key(CrdtType type) {
    return new CrdtKey(OBJECT, type.label(), type);
  }

  private Path setAside(List<CrdtKey> keys) throws IOException {
    Map<CrdtKey, Crdt<?>> states = new LinkedHashMap<>();
    keys.forEach(key -> states.put(key, SampleValues.of(key.type(), startMs)));
    Path file = ExportFile.in(directory, TestNodes.id(1), files++);
    ExportFile.write(file, states);
    return file;
  }

  /** Returns all pages as one. */
  private SetAsideResponse run(int node, Action action, String... names) {
    SetAsideRequest.Builder request =
        SetAsideRequest.newBuilder().setAction(action).addAllNames(List.of(names));
    SetAsideResponse.Builder all = SetAsideResponse.newBuilder();
    SetAsideResponse page;
    do {
      page = cluster.await(cluster.node(node).operations().setAside(request.build()));
      int done = all.getDone() + page.getDone();
      all.mergeFrom(page).setDone(done);
      request.setCursor(page.getNext());
    } while (page.hasNext());
    return all.build();
  }

  private long count() {
    return cluster.await(cluster.node(0).operations().status()).getSetAside().getValues();
  }

  private void assertRestored(int node, CrdtKey key) {
    assertThat(SampleValues.describe(ClusterCalls.read(cluster, cluster.node(node), key), startMs))
        .as("%s on node %d", key, node)
        .isEqualTo(SampleValues.describe(SampleValues.of(key.type(), startMs), startMs));
  }

  private void assertRefused(String reason) {
    assertThat(run(0, Action.RESTORE).getValuesList())
        .singleElement()
        .satisfies(value -> assertThat(value.getRefusal()).contains(reason));
    assertThat(count()).isOne();
  }

  @Test
  void everyType_replicates_countsOnce_andReturnsAfterEachDeletion() throws IOException {
    List<CrdtKey> keys =
        Stream.of(CrdtType.values()).map(SetAsideClusterSimTest::key).toList();
    for (int round = 0; round < 3; round++) {
      for (int node = 0; node < 2; node++) {
        setAside(keys);
        assertThat(run(node, Action.RESTORE).getValuesList())
            .as("round %d", round)
            .isEmpty();
        cluster.advance(Duration.ofSeconds(1));
        keys.forEach(key -> assertRestored(0, key));
        keys.forEach(key -> assertRestored(1, key));
      }
      ClusterCalls.done(
          cluster,
          cluster.node(round % 2),
          key(CrdtType.BOUNDED_COUNTER),
          new Update.CounterSubtract(7));
      cluster.await(cluster.node(0).operations().deleteObject(OBJECT));
      cluster.advance(Duration.ofMinutes(2L * round));
    }
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void largerVersion_returnsWhole_afterTheTombstoneOfAnEarlierOneWasDropped() throws IOException {
    CrdtKey key = key(CrdtType.OR_SET);
    ReplicaId writer = new ReplicaId(7, 7, 1);
    ORSet earlier = ORSet.empty().add(writer, Value.of("old")).state();
    ORSet larger = earlier.add(writer, Value.of("new")).state();
    ExportFile.write(ExportFile.in(directory, TestNodes.id(1), files++), Map.of(key, earlier));
    restoreAndDelete();

    ExportFile.write(ExportFile.in(directory, TestNodes.id(1), files++), Map.of(key, larger));
    assertThat(run(0, Action.RESTORE).getDone()).isOne();
    cluster.advance(Duration.ofSeconds(5));

    for (int node = 0; node < 2; node++) {
      assertThat(((ORSet) ClusterCalls.read(cluster, cluster.node(node), key)).elements())
          .containsExactlyInAnyOrder(Value.of("old"), Value.of("new"));
    }
  }

  @ParameterizedTest
  @EnumSource
  void value_returns_ifOnlyThePeerRemembersItsTombstone(CrdtType type) throws IOException {
    CrdtKey key = key(type);
    setAsideAgainAfterRestart(key);

    assertConfirmed(0);
    cluster.advance(Duration.ofSeconds(5));

    assertRestored(0, key);
    assertRestored(1, key);
  }

  @ParameterizedTest
  @EnumSource
  void value_staysSetAside_untilAPeerThatRemembersItsTombstoneResponds(CrdtType type)
      throws IOException {
    CrdtKey key = key(type);
    setAsideAgainAfterRestart(key);
    cluster.network().partition(SimulatedCluster.addressOf(0), SimulatedCluster.addressOf(1));

    assertUnconfirmed(0);
    cluster.advance(Duration.ofMinutes(1));
    assertUnconfirmed(0);
    assertRestored(0, key);
    assertThat(count()).isOne();
    cluster.network().heal();
    cluster.advance(Duration.ofSeconds(10));
    assertConfirmed(0);
    cluster.advance(Duration.ofSeconds(5));

    assertRestored(0, key);
    assertRestored(1, key);
  }

  private void setAsideAgainAfterRestart(CrdtKey key) throws IOException {
    setAside(List.of(key));
    restoreAndDelete();
    cluster.crash(0);
    setAside(List.of(key));
    cluster.restart(0);
    cluster.advance(Duration.ofSeconds(10));
  }

  @Test
  void value_returns_behindAGateway_ifOnlyOneHubRemembersItsTombstone() throws IOException {
    Sites sites = sites();
    sites.start("cloud", "");
    sites.start("cloud", "");
    int gateway = sites.start("shop", "cloud", Map.of());
    int till = sites.start("shop", "");
    sites.advance(10);

    assertReturnsIfOnlyOneNodeRemembers(sites, till, 1 - sites.parentOf(gateway));

    setAside(List.of(SALES));
    for (int hub : List.of(1 - sites.parentOf(gateway), sites.parentOf(gateway))) {
      cluster.crash(hub);
      sites.advance(60);
      assertUnconfirmed(till);
    }
  }

  /** The nodes are the cloud, a region, a shop's gateway and till, and a kiosk of the region. */
  @ParameterizedTest
  @CsvSource({"0, 1", "0, 2", "0, 3", "0, 4", "3, 1", "3, 4", "4, 3", "3, 0"})
  void value_returns_ifOnlyANodeOfAnotherSiteRemembersItsTombstone(int restoring, int remembering)
      throws IOException {
    Sites sites = sites();
    sites.start("cloud", "");
    sites.start("region", "cloud", Map.of());
    sites.start("shop", "cloud", Map.of());
    sites.start("shop", "");
    sites.start("kiosk", "region", Map.of());

    assertReturnsIfOnlyOneNodeRemembers(sites, restoring, remembering);

    setAside(List.of(SALES));
    cluster.crash(4 - restoring);
    sites.advance(60);
    assertUnconfirmed(restoring);
  }

  /** The nodes are the cloud, and the gateway and the till of a shop that may only read. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void value_returns_ifOnlyAReadOnlySiteRemembersItsTombstone(int remembering) throws IOException {
    Sites sites = sites();
    int hub = sites.start("cloud", "");
    sites.startReadOnly("shop", "cloud", Map.of());
    sites.startReadOnly("shop", "", Map.of());

    assertReturnsIfOnlyOneNodeRemembers(sites, hub, remembering);

    setAside(List.of(SALES));
    cluster.crash(remembering);
    sites.advance(60);
    assertUnconfirmed(hub);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void value_returns_ifOnlyAReadOnlySiteStillHasItsTombstone(boolean isBehindGateway)
      throws IOException {
    Sites sites = sites();
    int hub = sites.start("cloud", "");
    if (isBehindGateway) {
      sites.startReadOnly("shop", "cloud", Map.of());
    }
    int holder = sites.startReadOnly(
        "shop",
        isBehindGateway ? "" : "cloud",
        Map.of("miso.replication.tombstone-retention", "1 h"));
    restoreAndDelete(sites, hub);
    setAsideAfterOthersRestart(sites, holder);
    assertThat(IntStream.range(0, holder).map(sites::replicas)).containsOnly(0);
    assertThat(sites.replicas(holder)).isOne();

    assertConfirmedEverywhere(sites, hub);
  }

  /** The nodes are a hub, a gateway, a relay, and a till that reaches only the relay. */
  @ParameterizedTest
  @CsvSource({"3, 1", "1, 3", "3, 0", "0, 3"})
  void value_returns_ifOnlyANodeBehindARelayRemembersItsTombstone(int restoring, int remembering)
      throws IOException {
    Sites sites = sites();
    sites.start("cloud", "");
    int gateway = sites.start("shop", "cloud", Map.of());
    int relay = sites.start("shop", "");
    sites.startBehindRelay("shop", relay, gateway);

    assertReturnsIfOnlyOneNodeRemembers(sites, restoring, remembering);

    setAside(List.of(SALES));
    cluster.crash(remembering);
    sites.advance(60);
    assertUnconfirmed(restoring);
  }

  /** Replaces the cluster. */
  private Sites sites() {
    cluster.close();
    Sites sites = new Sites(Map.of("miso.storage.directory", directory.toString()));
    cluster = sites.cluster;
    return sites;
  }

  private void assertReturnsIfOnlyOneNodeRemembers(Sites sites, int restoring, int remembering)
      throws IOException {
    restoreAndDelete(sites, restoring);
    assertThat(IntStream.range(0, cluster.nodes().size()).map(sites::replicas)).containsOnly(0);
    setAsideAfterOthersRestart(sites, remembering);
    assertConfirmedEverywhere(sites, restoring);
  }

  private void assertConfirmedEverywhere(Sites sites, int restoring) {
    assertConfirmed(restoring);
    sites.advance(20);
    IntStream.range(0, cluster.nodes().size()).forEach(node -> assertRestored(node, SALES));
  }

  private void setAsideAfterOthersRestart(Sites sites, int remembering) throws IOException {
    int[] all = IntStream.range(0, cluster.nodes().size()).toArray();
    IntStream.of(all).filter(node -> node != remembering).forEach(node -> {
      cluster.crash(node);
      cluster.restart(node);
    });
    sites.run(all);
    sites.advance(60);
    setAside(List.of(SALES));
  }

  private void assertConfirmed(int node) {
    assertThat(run(node, Action.RESTORE))
        .returns(1, SetAsideResponse::getDone)
        .returns(0, SetAsideResponse::getUnconfirmedCount);
    assertThat(run(node, Action.LIST).getValuesList()).isEmpty();
  }

  private void assertUnconfirmed(int node) {
    assertThat(run(node, Action.RESTORE))
        .returns(1, SetAsideResponse::getDone)
        .returns(1, SetAsideResponse::getUnconfirmedCount)
        .returns(0, SetAsideResponse::getValuesCount);
    assertThat(run(node, Action.LIST).getValuesList()).hasSize(1);
  }

  private void restoreAndDelete(Sites sites, int restoring) throws IOException {
    sites.run(IntStream.range(0, cluster.nodes().size()).toArray());
    sites.advance(20);
    setAside(List.of(SALES));
    assertConfirmedEverywhere(sites, restoring);
    sites.delete(restoring, SALES);
    sites.advance(240);
  }

  /** Continues until both nodes have dropped the tombstones. */
  private void restoreAndDelete() {
    assertThat(run(0, Action.RESTORE).getDone()).isOne();
    cluster.advance(Duration.ofSeconds(1));
    cluster.await(cluster.node(0).operations().deleteObject(OBJECT));
    cluster.advance(Duration.ofMinutes(2));
  }

  @Test
  void restoredValue_survivesACrash_andSoDoesTheCountOfTheRest() throws IOException {
    CrdtKey stock = new CrdtKey(ObjectKey.defaultOf("unshared"), "stock", CrdtType.BOUNDED_COUNTER);
    setAside(List.of(COUNTER, stock));
    cluster.crash(1);

    assertThat(run(0, Action.RESTORE, stock.name()).getDone()).isOne();
    cluster.crash(0);
    cluster.restart(0);

    assertRestored(0, stock);
    assertThat(count()).isOne();
  }

  @Test
  void fullHeapOrDisk_keepsTheEntry() throws IOException {
    setAside(List.of(COUNTER));
    cluster.node(0).heapIsFull(true);
    assertRefused("heap");
    cluster.node(0).heapIsFull(false);
    cluster.disk(0).full(true);
    assertRefused("disk");
    assertRefused("disk");
    cluster.disk(0).full(false);
    cluster.advance(Duration.ofSeconds(10));

    assertThat(run(0, Action.RESTORE).getDone()).isOne();
    assertRestored(0, COUNTER);
  }

  @Test
  void otherTypeOrNewerWrite_keepsTheEntry_untilTheNameIsDeleted() throws IOException {
    CrdtKey register = key(CrdtType.LWW_REGISTER);
    setAside(List.of(register));
    cluster.advance(Duration.ofSeconds(1));
    for (CrdtType type : List.of(CrdtType.MV_REGISTER, CrdtType.LWW_REGISTER)) {
      ClusterCalls.done(
          cluster,
          cluster.node(0),
          new CrdtKey(OBJECT, register.name(), type),
          new Update.RegisterAssign(Value.of("new")));
      assertRefused(type == register.type() ? "a newer write wins" : "the type MVRegister");
      cluster.await(cluster.node(0).operations().delete(OBJECT, register.name()));
    }

    assertThat(run(0, Action.RESTORE).getDone()).isOne();
    assertRestored(0, register);
  }

  @Test
  void onlyThePrimaryRestores() throws IOException {
    setAside(List.of(new CrdtKey(ObjectKey.defaultOf("jobs"), "ids", CrdtType.GCOUNTER)));

    assertRefused("primary");
    assertThat(run(1, Action.RESTORE).getDone()).isOne();
  }

  @Test
  void expiredValue_isDropped() throws IOException {
    ExportFile.write(
        ExportFile.in(directory, TestNodes.id(1), 0),
        Map.of(
            key(CrdtType.OR_MAP),
            SampleValues.of(CrdtType.OR_MAP, startMs - Duration.ofDays(2).toMillis())));

    assertThat(run(0, Action.RESTORE).getExpired()).isOne();
    assertThat(count()).isZero();
  }

  @Test
  void pagesCoverEveryValue_andDamagedLinesStay() throws IOException {
    Path file = setAside(Stream.iterate(0, i -> i + 1)
        .limit(2_100)
        .map(i -> new CrdtKey(OBJECT, "k" + i, CrdtType.GCOUNTER))
        .toList());
    String first = "{\"state\":\"AAAA\"}\n[1]\n\0\0\0\0\n";
    String last = "{\"function\":\"sh";
    Files.writeString(file, first + Files.readString(file) + last);
    setAside(List.of(COUNTER));

    assertThat(run(0, Action.DISCARD, "k5", "k1500").getDone()).isEqualTo(2);
    assertThat(run(0, Action.LIST).getValuesCount()).isEqualTo(2_099);
    SetAsideResponse restored = run(0, Action.RESTORE);

    assertThat(restored.getDone()).isEqualTo(2_099);
    assertThat(restored.getDamageList())
        .hasSize(4)
        .allMatch(each -> each.contains(file + " is damaged"));
    assertThat(run(0, Action.DISCARD).getDone()).isZero();
    assertThat(Files.readString(file)).isEqualTo(first + last);
  }
}
