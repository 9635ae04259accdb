package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.sdk.BatchDelivery;
import io.miso.sdk.BoundedCounter;
import io.miso.sdk.CrdtList;
import io.miso.sdk.CrdtLog;
import io.miso.sdk.CrdtSortedSet;
import io.miso.sdk.DeliveryReport;
import io.miso.sdk.HyperLogLog;
import io.miso.sdk.LWWRegister;
import io.miso.sdk.LogEntry;
import io.miso.sdk.Miso;
import io.miso.sdk.ORSet;
import io.miso.sdk.ScoredMember;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The manual's examples of collections, listings, spreading and conditional writes. {@link GuideExamplesTest} finds them here. */
final class GuideCollectionExamplesTest {

  private static Miso miso;

  private final List<Object> shown = new ArrayList<>();

  @BeforeAll
  static void startNode() {
    miso = EmbeddedMiso.start(TwoNodes.settings("guide", List.of()), "guide");
  }

  @AfterAll
  static void stopNode() {
    miso.close();
  }

  private void show(Object value) {
    shown.add(value);
  }

  @Test
  void listing() {
    miso.statefulObject("order-1").getGCounter("line/1").add(1);
    for (String id : miso.scanObjects("order-")) {
      miso.statefulObject(id).scanNames("line/").forEach(entry -> show(entry.name()));
    }

    assertThat(shown).containsExactly("line/1");
  }

  @Test
  void spread() {
    StatefulObject object = miso.statefulObject("spread");
    BoundedCounter stock = object.getBoundedCounter("stock");
    stock.add(90);
    long share = stock.spread();
    stock.spreadContinuously();
    stock.stopSpreading();

    assertThat(share).isEqualTo(90);
  }

  @Test
  void sets() {
    StatefulObject object = miso.statefulObject("sets");
    ORSet<String> pending = object.getORSet("pending");
    boolean isNew = pending.addIfAbsent("o-1");
    Optional<String> taken = pending.pop();

    assertThat(isNew).isTrue();
    assertThat(taken).contains("o-1");
  }

  @Test
  void registers() {
    StatefulObject object = miso.statefulObject("registers");
    boolean assigned = object.getLWWRegister("owner").assignIfAbsent("ann");

    assertThat(assigned).isTrue();
  }

  @Test
  void sortedSets() {
    StatefulObject object = miso.statefulObject("sortedSets");
    CrdtSortedSet<String> board = object.getSortedSet("board");
    board.put("ann", 10);
    double score = board.add("bob", 25);
    List<ScoredMember<String>> best = board.top(10);
    OptionalInt place = board.reverseRank("ann");
    List<ScoredMember<String>> passed = board.scan().minScore(20).stream().toList();

    assertThat(score).isEqualTo(25);
    assertThat(best).map(ScoredMember::member).containsExactly("bob", "ann");
    assertThat(place).hasValue(1);
    assertThat(passed).containsExactly(new ScoredMember<>("bob", 25));
  }

  @Test
  void lists() {
    StatefulObject object = miso.statefulObject("lists");
    CrdtList<String> jobs = object.getList("jobs");
    jobs.pushBack("resize");
    int length = jobs.pushFront("upload");
    List<String> upcoming = jobs.first(5);
    Optional<String> job = jobs.popFront();

    assertThat(length).isEqualTo(2);
    assertThat(upcoming).containsExactly("upload", "resize");
    assertThat(job).contains("upload");
  }

  @Test
  void logs() {
    StatefulObject object = miso.statefulObject("logs");
    CrdtLog<String> feed = object.getLog("feed", 100);
    String id = feed.append("ann joined");
    feed.append("bob joined");
    List<LogEntry<String>> newest = feed.latest(20);
    List<LogEntry<String>> unread = feed.scan().after(id).limit(20).stream().toList();

    assertThat(newest).map(LogEntry::element).containsExactly("bob joined", "ann joined");
    assertThat(unread).containsExactly(newest.get(0));
  }

  @Test
  void hyperLogLogs() {
    StatefulObject object = miso.statefulObject("hyperLogLogs");
    HyperLogLog<String> unique = object.getHyperLogLog("unique");
    unique.add("ann");
    long estimate = unique.count();

    assertThat(estimate).isEqualTo(1);
  }

  @Test
  void renewal() {
    StatefulObject object = miso.statefulObject("renewal");
    object.getLWWRegister("login").assign("ann");
    LWWRegister<String> login = object.getLWWRegister("login");
    Optional<String> user = login.getAndRenew(Duration.ofMinutes(30));
    Optional<Duration> remaining = login.ttl();

    assertThat(user).contains("ann");
    assertThat(remaining.orElseThrow()).isBetween(Duration.ofMinutes(25), Duration.ofMinutes(30));
  }

  @Test
  void reversedScans() {
    StatefulObject object = miso.statefulObject("reversedScans");
    List.of("01", "02").forEach(object.getGSet("days")::add);
    List<String> lastWeek =
        object.getGSet("days").scan().reverse().limit(7).stream().toList();

    assertThat(lastWeek).containsExactly("02", "01");
  }

  @Test
  void combinations() {
    StatefulObject object = miso.statefulObject("combinations");
    BatchDelivery order =
        object.withTtl(Duration.ofDays(1)).batch().delivery(Duration.ofSeconds(2));
    order.getList("items").pushBackAsync("milk");
    order.getLWWRegister("status").assignAsync("placed");
    order.apply();
    DeliveryReport report = order.report();

    assertThat(report.enough()).isTrue();
    assertThat(object.getList("items").ttl()).isPresent();
  }
}
