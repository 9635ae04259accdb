package io.miso.sdk.contract;

import static io.miso.sdk.Filter.field;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.miso.sdk.Documents;
import io.miso.sdk.ElementType;
import io.miso.sdk.Filter;
import io.miso.sdk.IndexInfo;
import io.miso.sdk.Match;
import io.miso.sdk.MatchChange;
import io.miso.sdk.MatchChange.Kind;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.Query;
import io.miso.sdk.QueryPage;
import io.miso.sdk.Watch;
import io.miso.sdk.jackson.JacksonElements;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Queries, indexes and live queries. */
@SuppressWarnings("try") // a watch is closed, and not asked
interface QueryContract {
  record Sensor(String site, long restarts) {}

  ElementType<Sensor> SENSOR = JacksonElements.of(Sensor.class);

  Pair pair();

  @Test
  default void query_filtersSortsAndContinues_withAndWithoutAnIndex() {
    IntStream.range(0, 6).forEach(i -> put(pair().here(), "s" + i, i % 2 == 0 ? "a" : "b", i));
    Documents<Sensor> sensors = pair().here().documents("state", SENSOR);
    Query<Sensor> worst = sensors.where(field("/site").is("a")).orderByDescending("/restarts");

    QueryPage<Sensor> scanned = worst.limit(2).page();
    assertThat(ids(scanned.matches())).containsExactly("s4", "s2");
    assertThat(scanned.usedIndex()).isFalse();

    Wait.until("the index is ready", () -> sensors.createIndex("/site", "-/restarts"));
    QueryPage<Sensor> indexed = worst.after(scanned.cursor().orElseThrow()).page();
    assertThat(indexed.matches()).containsExactly(new Match<>("s0", new Sensor("a", 0)));
    assertThat(indexed.index()).containsExactly("/site", "-/restarts");
    assertThat(indexed.examined()).isEqualTo(1);
    assertThat(indexed.cursor()).isEmpty();
    assertThat(worst.countAsync().toCompletableFuture().join()).isEqualTo(3);
    assertThat(pair().here().scanObjects("").stream()).doesNotContain("miso:indexes");
  }

  @Test
  default void localTimes_haveAnOrderAndRanges_withAndWithoutAnIndex() {
    record Task(LocalDateTime due) {}
    ElementType<Task> type = JacksonElements.of(Task.class);
    LocalDateTime start = LocalDate.of(2027, 9, 30).atTime(8, 0);
    List<LocalDateTime> times = List.of(
        start.plusYears(1),
        start.plusDays(1),
        start.plusSeconds(1),
        start.plusNanos(1),
        start,
        start.minusHours(1));
    for (int i = 0; i < times.size(); i++) {
      pair().here().statefulObject("t" + i).getDocument("task", type).set(new Task(times.get(i)));
    }
    Documents<Task> tasks = pair().here().documents("task", type);
    Query<Task> soon = tasks
        .where(field("/due").atLeast(start).and(field("/due").lessThan(LocalDate.of(2028, 1, 1))))
        .orderBy("/due");

    QueryPage<Task> scanned = soon.page();
    Wait.until("the index is ready", () -> tasks.createIndex("/due"));
    QueryPage<Task> indexed = soon.page();

    assertThat(scanned.matches())
        .extracting(Match::objectId)
        .containsExactly("t4", "t3", "t2", "t1");
    assertThat(indexed.matches()).isEqualTo(scanned.matches());
    assertThat(indexed.examined()).isEqualTo(4);
  }

  @Test
  default void filterAndWriteToAPath_useTheFormatOfTheField() {
    record Task(@JsonFormat(pattern = "yyyy-MM-dd") LocalDate day) {}
    ElementType<Task> type = JacksonElements.of(Task.class);
    LocalDate day = LocalDate.of(2027, 3, 1);
    pair().here().statefulObject("whole").getDocument("task", type).set(new Task(day));
    pair().here().statefulObject("path").getDocument("task", type).set(new Task(day.minusDays(9)));
    pair().here().statefulObject("path").getDocument("task", type).set("/day", day.plusDays(1));

    assertThat(pair()
            .here()
            .documents("task", type)
            .where(field("/day").atLeast(day))
            .orderBy("/day")
            .list())
        .extracting(Match::objectId)
        .containsExactly("whole", "path");
  }

  @Test
  default void filter_encodesItsValuesLikeTheFieldsOfTheRecord() {
    record Order(UUID id, Instant at, BigDecimal price, DayOfWeek day) {}
    ElementType<Order> type = JacksonElements.of(Order.class);
    Order order = new Order(
        new UUID(1, 2),
        Instant.parse("2027-01-02T08:00:00.5Z"),
        new BigDecimal("19.9"),
        DayOfWeek.MONDAY);
    pair().here().statefulObject("o").getDocument("order", type).set(order);
    Documents<Order> orders = pair().here().documents("order", type);

    Filter all = Filter.allOf(
        field("/id").in(order.id(), null),
        field("/at").atLeast(Instant.parse("2027-01-02T08:00:00Z")),
        field("/price").is(new BigDecimal("19.90")),
        field("/day").is(DayOfWeek.MONDAY));
    assertThat(orders.where(all).list()).containsExactly(new Match<>("o", order));
    assertThat(orders.where(field("/at").greaterThan(order.at())).list()).isEmpty();
  }

  @Test
  default void index_reachesOtherNodes_andSoDoesItsRemoval() {
    Documents<Sensor> there = pair().there().documents("state", SENSOR);

    pair().here().documents("state", SENSOR).createIndex("/site");
    sync(pair().here(), "miso:indexes");
    Wait.until(
        "the peer has built the index",
        () -> there.indexes().equals(List.of(new IndexInfo(List.of("/site"), true))));

    pair().here().documents("state", SENSOR).dropIndex("/site");
    sync(pair().here(), "miso:indexes");
    Wait.until("the peer has dropped the index", () -> there.indexes().isEmpty());
  }

  @Test
  default void liveQuery_reportsWhatEntersChangesAndLeaves() throws InterruptedException {
    put(pair().here(), "first", "a", 1);
    put(pair().here(), "other", "b", 1);
    Recorder<MatchChange<Sensor>> told = new Recorder<>();
    try (Watch watch =
        pair().here().documents("state", SENSOR).where(field("/site").is("a")).watch(told)) {
      assertThat(told.next()).isEqualTo(change(Kind.ENTERED, "first", 1));
      assertThat(told.next()).isEqualTo(Recorder.COMPLETE);

      put(pair().there(), "second", "a", 2);
      sync(pair().there(), "second");
      assertThat(told.next()).isEqualTo(change(Kind.ENTERED, "second", 2));
      put(pair().here(), "first", "a", 3);
      assertThat(told.next()).isEqualTo(change(Kind.CHANGED, "first", 3));
      put(pair().here(), "first", "b", 4);
      assertThat(told.next()).isEqualTo(change(Kind.LEFT, "first", 3));
      pair().there().statefulObject("second").deleteCrdt("state");
      sync(pair().there(), "second");
      assertThat(told.next()).isEqualTo(change(Kind.LEFT, "second", 2));
    }
  }

  @Test
  default void invalidQuery_isRefused_andTheClientGoesOn() throws InterruptedException {
    put(pair().here(), "s1", "a", 1);
    put(pair().here(), "s2", "a", 2);
    Documents<Sensor> sensors = pair().here().documents("state", SENSOR);
    String cursor = sensors.limit(1).page().cursor().orElseThrow();
    Filter[] many = IntStream.range(0, 100).mapToObj(field("/restarts")::is).toArray(Filter[]::new);

    for (Query<Sensor> invalid : List.of(
        sensors.where(field("site").is("a")),
        sensors.where(field("/site").lessThan(List.of())),
        sensors.where(Filter.anyOf(many)),
        sensors.orderBy("/site").orderByDescending("/site"),
        sensors.orderBy("/site").after(cursor),
        sensors.after("no cursor"))) {
      assertThatThrownBy(invalid::list).isInstanceOf(MisoException.InvalidRequest.class);
    }
    assertThatThrownBy(sensors.where(field("/due").atLeast(List.of("2027", "1")))::list)
        .hasMessageContainingAll("'/due'", "local date");
    assertThatThrownBy(sensors::createIndex).isInstanceOf(MisoException.InvalidRequest.class);
    Recorder<MatchChange<Sensor>> told = new Recorder<>();
    try (Watch watch = sensors.orderBy("site").watch(told)) {
      assertThat(told.next()).isInstanceOf(MisoException.InvalidRequest.class);
    }
    assertThatThrownBy(
            () -> pair().here().documents("state", ElementType.STRING).list())
        .isInstanceOf(MisoException.WrongType.class)
        .hasMessageContaining("'s1'");
    assertThat(ids(sensors.after(cursor).list())).containsExactly("s2");
  }

  static void put(Miso miso, String id, String site, long restarts) {
    miso.statefulObject(id).getDocument("state", SENSOR).set(new Sensor(site, restarts));
  }

  static MatchChange<Sensor> change(Kind kind, String id, long restarts) {
    return new MatchChange<>(kind, id, new Sensor("a", restarts));
  }

  private static void sync(Miso miso, String id) {
    assertThat(miso.statefulObject(id).sync(Wait.PATIENCE).complete()).isTrue();
  }

  private static List<String> ids(List<Match<Sensor>> matches) {
    return matches.stream().map(Match::objectId).toList();
  }
}
