package io.miso.testing.query;

import static io.miso.sdk.Filter.field;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Filter;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SortField;
import io.miso.node.operation.Watched;
import io.miso.node.operation.WatchedNames;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.storage.Disk;
import io.miso.node.storage.RecordDamage;
import io.miso.node.storage.format.Keys;
import io.miso.sdk.Document;
import io.miso.sdk.Documents;
import io.miso.sdk.ElementType;
import io.miso.sdk.IndexInfo;
import io.miso.sdk.Match;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.Query;
import io.miso.sdk.QueryPage;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Each document is one number, so its only field is the root. */
final class QueryFaultsSimTest {
  private static final Map<String, ?> STORED =
      Map.of("miso.storage.mode", "async", "miso.storage.directory", "unused");

  private SimulatedCluster cluster = SimulatedCluster.empty();

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void afterACrash_theIndexHasTheCommittedChangesThatItHadNotSaved_withoutARebuild() {
    Miso miso = start(1, STORED);
    put(miso, 0, 10);
    numbers(miso).createIndex("");
    cluster.advance(Duration.ofSeconds(3));
    document(miso, 3).set(100);
    miso.statefulObject("o4").deleteCrdt("n");
    cluster.advance(Duration.ofMillis(300));

    cluster.crash(0);
    cluster.restart(0).exceedQuotas("f"); // a build would wait now
    QueryPage<Number> page =
        numbers(open(0)).where(field("").atLeast(3)).orderBy("").page();

    assertThat(page.usedIndex()).isTrue();
    assertThat(ids(page.matches())).containsExactly("o5", "o6", "o7", "o8", "o9", "o3");
    assertThat(page.examined()).isEqualTo(6);
  }

  @Test
  void afterARepair_theIndexIsRebuilt_andOmitsNoDamagedDocument() throws IOException {
    Miso miso = start(1, STORED);
    put(miso, 0, 3);
    numbers(miso).createIndex("");
    cluster.advance(Duration.ofMinutes(2));
    cluster.stop(0);
    CrdtKey damaged = new CrdtKey(new ObjectKey("f", "o1"), "n", CrdtType.DOCUMENT);
    Disk disk = cluster.disk(0).mount();
    RecordDamage.flipValue(disk, RecordDamage.numberOf(disk, new Keys(0).state(damaged)));
    cluster.restart(0);
    Miso restarted = open(0);
    Query<Number> all = numbers(restarted).orderBy("");
    assertThatThrownBy(all::list).isInstanceOf(MisoException.Unavailable.class);

    cluster.advance(Duration.ofSeconds(10));
    assertThatThrownBy(all::list)
        .isInstanceOf(MisoException.Unavailable.class)
        .hasMessageContaining("o1");

    restarted.statefulObject("o1").deleteCrdt("n");
    cluster.advance(Duration.ofSeconds(3));
    QueryPage<Number> page = all.page();
    assertThat(ids(page.matches())).containsExactly("o0", "o2");
    assertThat(page.usedIndex()).isTrue();
  }

  @Test
  void droppedIndex_freesItsDiskSpace() {
    Miso miso = start(1, STORED);
    put(miso, 0, 200);
    cluster.advance(Duration.ofMinutes(2));
    long before = cluster.disk(0).bytes();
    numbers(miso).createIndex("");
    cluster.advance(Duration.ofSeconds(3));
    long ofIndex = cluster.disk(0).bytes() - before;

    numbers(miso).dropIndex("");
    cluster.advance(Duration.ofSeconds(3));

    assertThat(ofIndex).isGreaterThan(200 * 40);
    assertThat(cluster.disk(0).bytes() - before).isLessThan(ofIndex / 10);
  }

  @Test
  void whileTheDiskIsFull_theIndexFollowsPeers_andIsSavedAfterwards() {
    Miso full = start(2, STORED);
    put(full, 0, 3);
    numbers(full).createIndex("");
    cluster.advance(Duration.ofSeconds(3));
    document(open(1), 0).set(50);
    document(full, 1).set(60);
    cluster.disk(0).full(true);
    cluster.advance(Duration.ofSeconds(5));
    assertThat(ids(numbers(full).where(field("").is(60)).list())).containsExactly("o1");

    cluster.disk(0).full(false);
    cluster.advance(Duration.ofSeconds(30));
    cluster.crash(0);
    cluster.restart(0);
    cluster.advance(Duration.ofSeconds(10));

    QueryPage<Number> page = numbers(open(0)).orderBy("").page();
    assertThat(ids(page.matches())).containsExactly("o2", "o0", "o1");
    assertThat(page.usedIndex()).isTrue();
  }

  @Test
  void seventeenthIndex_isRefused() {
    Documents<Number> numbers = numbers(start(1, STORED));
    IntStream.range(0, 16).forEach(i -> numbers.createIndex("/" + i));

    assertThatThrownBy(() -> numbers.createIndex("/16"))
        .isInstanceOf(MisoException.LimitExceeded.class);
    assertThat(numbers.createIndex("/15")).isTrue();
    assertThat(numbers.indexes()).hasSize(16).allMatch(IndexInfo::isReady);
  }

  @Test
  void readerThatTakesNothing_getsNoDocumentThatEnteredAndLeftMeanwhile() {
    Miso miso = start(1, STORED);
    put(miso, 0, 1);
    Watched slow = cluster.call(() -> cluster
        .node(0)
        .operations()
        .watch(
            ObjectKey.defaultOf("f"),
            new WatchedNames.Matching(
                new io.miso.node.operation.Query("n", "", Filter.ALL, List.of(), 0, false, "")),
            () -> {}));
    for (int i = 1; i < 50; i++) {
      cluster.advance(Duration.ofMillis(20));
      document(miso, i).set(i);
      miso.statefulObject("o" + (i - 1)).deleteCrdt("n");
    }

    List<String> events = new ArrayList<>();
    for (int page = 0; page < 3; page++) {
      cluster.advance(Duration.ofMillis(20));
      for (Watched.Seen seen = slow.take(); seen != null; seen = slow.take()) {
        events.add((seen.state() == null ? "-" : "+") + seen.key().object().objectId());
      }
    }
    assertThat(events).containsExactly("+o0", "-o0", "+o49");
  }

  @Test
  void limitedLiveQuery_reportsADepartureWhileItStillLooksForTheNextDocument() {
    Miso miso = start(1, STORED);
    put(miso, 0, 600);
    List<String> events = new ArrayList<>();
    CompletableFuture<Watched> feed = new CompletableFuture<>();
    List<SortField> order = SortField.parse(List.of(""));
    cluster.call(() -> feed.complete(cluster
        .node(0)
        .operations()
        .watch(
            ObjectKey.defaultOf("f"),
            new WatchedNames.Matching(
                new io.miso.node.operation.Query("n", "", Filter.ALL, order, 1, false, "")),
            () -> {
              List<String> page = new ArrayList<>();
              for (Watched.Seen seen = feed.join().take();
                  seen != null;
                  seen = feed.join().take()) {
                page.add(
                    (seen.state() == null ? "-" : "+") + seen.key().object().objectId());
              }
              events.add(String.join(" ", page));
            })));
    cluster.advance(Duration.ofSeconds(1));

    miso.statefulObject("o0").deleteCrdt("n");
    cluster.advance(Duration.ofSeconds(1));

    assertThat(events).containsExactly("+o0", "-o0", "+o1");
  }

  @Test
  void withFailover_queriesRunOnThePrimary_andLiveQueriesFollowIt() {
    start(
        3,
        Map.of(
            "miso.storage.mode", "async",
            "miso.storage.directory", "unused",
            "miso.discovery.seeds",
                IntStream.range(0, 3)
                    .mapToObj(each -> SimulatedCluster.addressOf(each).toString())
                    .toList(),
            "miso.failover.voters", List.of("node-0", "node-1", "node-2"),
            "miso.failover.functions", List.of("f")));
    cluster.advance(Duration.ofSeconds(30));
    int primary = IntStream.range(0, 3)
        .filter(node -> cluster.node(node).route("f").isLocal())
        .findFirst()
        .orElseThrow();
    Miso miso = open((primary + 1) % 3);
    put(miso, 0, 4);
    assertThat(numbers(miso).createIndex("-")).isTrue();
    Query<Number> highest = numbers(miso).orderByDescending("").limit(2);
    LiveResult<Number> live = new LiveResult<>();
    var unused = highest.watch(live);
    cluster.advance(Duration.ofSeconds(2));
    assertThat(live.documents).isEqualTo(Map.of("o3", 3L, "o2", 2L));

    cluster.crash(primary);
    cluster.advance(Duration.ofSeconds(30));
    miso.statefulObject("o3").deleteCrdt("n");

    assertThat(ids(highest.list())).containsExactly("o2", "o1");
    assertThat(highest.page().usedIndex()).isTrue();
    cluster.advance(Duration.ofSeconds(2));
    assertThat(live.documents).isEqualTo(Map.of("o2", 2L, "o1", 1L));
    assertThat(live.faults).isEmpty();
  }

  @Test
  @EnabledIfSystemProperty(named = "miso.thorough", matches = ".*")
  void burstBeyondTheListOfChanges_isFoundOnDisk_andLargeQueriesMeetTheirLimits() {
    Miso miso = start(1, STORED);
    Documents<Number> numbers = numbers(miso);
    numbers.createIndex("");
    LiveResult<Number> last = new LiveResult<>();
    LiveResult<Number> all = new LiveResult<>();
    var unused = numbers.where(field("").atLeast(100_497)).watch(last);
    unused = numbers.watch(all);
    cluster.advance(Duration.ofSeconds(1));

    for (int from = 0; from < 100_500; from += 33_500) {
      put(miso, from, from + 33_500);
    }
    cluster.advance(Duration.ofSeconds(30));

    assertThat(last.documents).containsOnlyKeys("o100497", "o100498", "o100499");
    assertThat(all.faults).singleElement().isInstanceOf(MisoException.LimitExceeded.class);
    assertThat(numbers.where(field("").atLeast(500)).count()).isEqualTo(100_000);
    assertThat(numbers.where(field("").isNot(7)).count()).isEqualTo(100_499);
    assertThat(ids(numbers.where(field("").atLeast(0)).limit(1).list())).containsExactly("o0");
    assertThatThrownBy(() -> numbers.orderByDescending("").limit(1).list())
        .isInstanceOf(MisoException.LimitExceeded.class)
        .hasMessageContaining("create an index");
  }

  private Miso start(int nodes, Map<String, ?> settings) {
    cluster.close();
    cluster = SimulatedCluster.of(nodes, 1, settings);
    return open(0);
  }

  private Miso open(int node) {
    return EmbeddedMiso.of(cluster.node(node), "f");
  }

  /** Writes all documents at once, while no time passes. */
  private void put(Miso miso, int from, int to) {
    cluster.await(cluster.call(() -> CompletableFuture.allOf(IntStream.range(from, to)
        .mapToObj(i -> document(miso, i).setAsync(i).toCompletableFuture())
        .toArray(CompletableFuture[]::new))));
  }

  private static Document<Number> document(Miso miso, int index) {
    return miso.statefulObject("o" + index).getDocument("n", ElementType.NUMBER);
  }

  private static Documents<Number> numbers(Miso miso) {
    return miso.documents("n", ElementType.NUMBER);
  }

  private static List<String> ids(List<Match<Number>> matches) {
    return matches.stream().map(Match::objectId).toList();
  }
}
