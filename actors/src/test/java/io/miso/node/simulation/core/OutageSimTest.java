package io.miso.node.simulation.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.TestNodes;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node creates, deletes and expires counters while its peer is offline. */
final class OutageSimTest {
  /** The peer's queue takes one short-lived record per KiB. */
  private static final int MAX_QUEUED = 16;

  private static final int PER_SECOND = 5;
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final Update ADD = new Update.CounterAdd(1);

  private final World world = new World(
      2,
      TestNodes.settings(
          "functions.evict-after = 1 s, replication.pending-bytes = " + MAX_QUEUED + " KiB"),
      CoreVariant.SOUND,
      new Random(3),
      false);
  private final Place one = world.places().get(0);
  private final Place other = world.places().get(1);
  private int sessions;

  OutageSimTest() {
    for (Place place : world.places()) {
      place.functions().add("f");
      place.start();
    }
    run(10);
  }

  /** The longer TTL lets the counters be evicted before they expire. */
  @ParameterizedTest
  @ValueSource(ints = {1, 60})
  void countersThatBeginAndEndDuringAnOutage_leaveNothing(int ttlSeconds) {
    cut();
    startSessions(40, ttlSeconds);
    run(ttlSeconds + 20);

    assertThat(world.report().cameBack > 0).isEqualTo(ttlSeconds > 1);
    assertThat(life(one).table().count("f")).isLessThanOrEqualTo(MAX_QUEUED + PER_SECOND);
    assertThat(one.disk().states()).hasSizeLessThanOrEqualTo(MAX_QUEUED + PER_SECOND);
  }

  @Test
  void countersThatGetTheirTtlLater_leaveNothing() {
    cut();
    for (int i = 0; i < 10 * MAX_QUEUED; i++) {
      update("job-" + i, ADD);
      run(1);
      update("job-" + i, new Update.Expire(1_000, true));
    }
    run(20);

    assertThat(life(one).table().count("f")).isLessThanOrEqualTo(MAX_QUEUED + PER_SECOND);
  }

  @Test
  void oneNameThatIsDeletedOften_causesNoScan() {
    cut();
    for (int i = 0; i < MAX_QUEUED + 2; i++) {
      update("lock", ADD);
      run(1);
      update("lock", new Update.Delete());
      run(1);
    }
    reconnect();
    run(20);

    assertThat(world.report().bulkRanges).isZero();
  }

  @Test
  void changesThatWereNotQueued_areWithThePeerAfterASync() {
    List.of("changed", "deleted").forEach(name -> update(name, ADD));
    run(60);
    cut();
    startSessions(10, 1);
    update("changed", ADD);
    update("deleted", new Update.Delete());
    update("created", ADD);
    run(1);
    update("changed", ADD);
    reconnect();

    List<Boolean> results = new ArrayList<>();
    life(one)
        .sync(OBJECT, (peer, has) -> results.add(has && areEqual("changed", "deleted", "created")));
    run(5);

    assertThat(results).containsExactly(true);
    assertThat(Workload.state(life(other), counter("deleted")).isLive()).isFalse();
  }

  @Test
  void counterThatThePeerGotBetweenTwoOutages_staysDeleted() {
    cut();
    startSessions(10, 1);
    update("counter", ADD);
    run(60);
    reconnect();
    run(20);
    assertThat(Workload.state(life(other), counter("counter")).isLive()).isTrue();

    cut();
    startSessions(10, 1);
    update("counter", new Update.Delete());
    run(90);
    reconnect();
    run(120);

    for (Place place : world.places()) {
      assertThat(life(place).table().count("f")).isZero();
    }
  }

  private boolean areEqual(String... names) {
    return List.of(names).stream()
        .map(OutageSimTest::counter)
        .allMatch(key -> Workload.state(life(one), key).equals(Workload.state(life(other), key)));
  }

  private void startSessions(int seconds, int ttlSeconds) {
    Update login = new Update.Lasting(ADD, new Update.Expire(ttlSeconds * 1_000L, true));
    for (int second = 0; second < seconds; second++) {
      IntStream.range(0, PER_SECOND).forEach(i -> update("session-" + sessions++, login));
      run(1);
    }
  }

  private void update(String name, Update update) {
    life(one).update(counter(name), update, outcome -> {});
  }

  private void cut() {
    world.direction(one, other).cut();
    world.direction(other, one).cut();
    run(60);
  }

  private void reconnect() {
    world.direction(one, other).uncut();
    world.direction(other, one).uncut();
    while (!life(one).peers().isReachable(other.identity().id())) {
      run(1);
    }
  }

  private void run(int seconds) {
    world.time().runUntil(world.time().nowMs() + seconds * 1_000L);
  }

  private static CrdtKey counter(String name) {
    return new CrdtKey(OBJECT, name, CrdtType.PNCOUNTER);
  }

  private static NodeLife life(Place place) {
    return Objects.requireNonNull(place.life());
  }
}
