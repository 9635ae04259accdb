package io.miso.testing.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.Effort;
import io.miso.node.SeededCases;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.sdk.Document;
import io.miso.sdk.Documents;
import io.miso.sdk.ElementType;
import io.miso.sdk.IndexInfo;
import io.miso.sdk.Match;
import io.miso.sdk.Miso;
import io.miso.sdk.Query;
import io.miso.sdk.QueryPage;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Two nodes write random documents through partitions, crashes, expiry and eviction.  */
final class RandomQueriesSimTest {
  private static final String NAME = "state";
  private static final int ROUNDS = Effort.of(3, 10);
  private static final List<String> IDS =
      IntStream.range(0, 40).mapToObj(i -> (i % 4 == 0 ? "p/" : "o/") + i).toList();

  static LongStream seeds() {
    return SeededCases.seeds(Effort.of("miso.cases", 1, 20));
  }

  @ParameterizedTest(name = "replay with -Dmiso.seed={0}")
  @MethodSource("seeds")
  void queriesReturnTheRowsOfSqlite_andLiveQueriesEndEqualToFreshOnes(long seed)
      throws SQLException {
    Map<String, ?> settings = Map.of(
        "miso.functions.idle-after",
        "2s",
        "miso.storage.directory",
        "unused",
        "miso.storage.mode",
        List.of("async", "async", "sync", "none").get((int) (seed % 4)));
    try (SimulatedCluster cluster = SimulatedCluster.of(2, seed, settings);
        Oracle oracle = new Oracle()) {
      History history = new History(cluster, oracle, new Random(seed));
      for (int round = 0; round < ROUNDS; round++) {
        history.playRound();
      }

      assertThat(history.indexed).as("queries that used an index").isGreaterThan(10);
      assertThat(history.scanned).as("queries that scanned").isGreaterThan(10);
    }
  }

  private static final class History {
    private final SimulatedCluster cluster;
    private final Oracle oracle;
    private final Random random;
    private final List<Client> clients = new ArrayList<>();
    private int indexed;
    private int scanned;

    private History(SimulatedCluster cluster, Oracle oracle, Random random) {
      this.cluster = cluster;
      this.oracle = oracle;
      this.random = random;
      clients.add(new Client(0));
      clients.add(new Client(1));
    }

    private void playRound() throws SQLException {
      int node = random.nextInt(2);
      changeIndexes(clients.get(node).documents);
      cluster.network().partition(cluster.node(0), cluster.node(1));
      clients.forEach(client -> client.write(20));
      // Nothing arrives now, so the queries must have exactly the acknowledged writes.
      clients.get(node).compare();
      clients.get(node).write(10);
      if (random.nextBoolean()) {
        cluster.advance(Duration.ofMillis(random.nextInt(1_500)));
        clients.get(node).write(5);
        cluster.advance(Duration.ofMillis(random.nextInt(200)));
        cluster.crash(node);
        cluster.restart(node);
        cluster.advance(Duration.ofSeconds(10));
        clients.set(node, new Client(node));
        clients.get(node).compare();
      }
      clients.get(node).document(anyId()).expireAfter(Duration.ofSeconds(1 + random.nextInt(20)));
      cluster.network().heal();
      cluster.advance(Duration.ofSeconds(40));
      for (Client client : clients) {
        client.compareLiveQueries();
        client.compare();
      }
    }

    private void changeIndexes(Documents<?> documents) {
      List<IndexInfo> indexes = documents.indexes();
      if (indexes.size() > 5) {
        documents.dropIndex(indexes.get(random.nextInt(5)).fields().toArray(String[]::new));
      }
      for (int count = 1; count <= 2; count++) {
        documents.createIndex(RandomQuery.fields(random, count).toArray(String[]::new));
      }
    }

    private String anyId() {
      return IDS.get(random.nextInt(IDS.size()));
    }

    private final class Client {
      private final Miso miso;
      private final Documents<Map<String, @Nullable Object>> documents;
      private final List<RandomQuery> liveQueries = new ArrayList<>();
      private final List<LiveResult<Map<String, @Nullable Object>>> liveResults = new ArrayList<>();

      private Client(int node) {
        miso = EmbeddedMiso.of(cluster.node(node), "f");
        documents = miso.documents(NAME, ElementType.OBJECT);
        while (liveQueries.size() < 8) {
          RandomQuery query = RandomQuery.next(random);
          LiveResult<Map<String, @Nullable Object>> result = new LiveResult<>();
          var unused = query.of(documents).watch(result);
          liveQueries.add(query);
          liveResults.add(result);
        }
      }

      private Document<Map<String, @Nullable Object>> document(String id) {
        return miso.statefulObject(id).getDocument(NAME, ElementType.OBJECT);
      }

      private void write(int count) {
        for (int i = 0; i < count; i++) {
          String id = anyId();
          Map<String, @Nullable Object> present = document(id).get().orElse(null);
          if (present == null || random.nextInt(3) == 0) {
            document(id).set(RandomQuery.document(random));
          } else if (random.nextInt(4) == 0) {
            miso.statefulObject(id).deleteCrdt(NAME);
          } else {
            Object value = RandomQuery.value(random);
            String member = random.nextBoolean() ? "a" : "b";
            document(id).set("/" + member, value);
          }
        }
      }

      /** Runs the queries first, because reading the documents loads the evicted ones. */
      private void compare() throws SQLException {
        List<RandomQuery> queries = new ArrayList<>();
        List<List<Match<Map<String, @Nullable Object>>>> results = new ArrayList<>();
        List<Long> counts = new ArrayList<>();
        while (queries.size() < 15) {
          RandomQuery query = RandomQuery.next(random);
          queries.add(query);
          results.add(random.nextBoolean() ? query.of(documents).list() : inPages(query));
          counts.add(query.of(documents).count());
        }
        Map<String, Map<String, @Nullable Object>> stored = new HashMap<>();
        IDS.forEach(id -> document(id).get().ifPresent(value -> stored.put(id, value)));
        oracle.replaceAll(stored);
        for (int i = 0; i < queries.size(); i++) {
          RandomQuery query = queries.get(i);
          assertThat(results.get(i))
              .as("%s", query)
              .isEqualTo(oracle.ids(query).stream()
                  .map(id -> new Match<>(id, Objects.requireNonNull(stored.get(id))))
                  .toList());
          assertThat(counts.get(i))
              .as("count of %s", query)
              .isEqualTo(oracle.ids(query.withoutLimit()).size());
        }
      }

      private List<Match<Map<String, @Nullable Object>>> inPages(RandomQuery query) {
        List<Match<Map<String, @Nullable Object>>> all = new ArrayList<>();
        Query<Map<String, @Nullable Object>> first = query.of(documents).limit(3);
        for (String cursor = ""; cursor != null; ) {
          QueryPage<Map<String, @Nullable Object>> page = first.after(cursor).page();
          all.addAll(page.matches());
          cursor = page.cursor().orElse(null);
          indexed += page.usedIndex() ? 1 : 0;
          scanned += page.usedIndex() ? 0 : 1;
        }
        return query.limit() == 0 ? all : all.stream().limit(query.limit()).toList();
      }

      private void compareLiveQueries() {
        for (int i = 0; i < liveQueries.size(); i++) {
          Map<String, Map<String, @Nullable Object>> fresh = new HashMap<>();
          liveQueries
              .get(i)
              .of(documents)
              .forEach(match -> fresh.put(match.objectId(), match.value()));
          assertThat(liveResults.get(i).faults).isEmpty();
          assertThat(liveResults.get(i).documents).as("%s", liveQueries.get(i)).isEqualTo(fresh);
        }
      }
    }
  }
}
