package io.miso.testing.operator;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node returns with deleted values to a neighbour that has dropped their tombstones, while a third node still knows of the deletions. */
final class UnevenTombstonesSimTest {
  private static final int NAMES = 120;
  private static final Site NORTH = Site.shop("north", "shared:");
  private static final Site SOUTH = Site.shop("south", "shared:");

  private final Fleet fleet;

  UnevenTombstonesSimTest(@TempDir Path directory) {
    fleet = new Fleet(1, directory, Set.of(Fleet.Option.SHORT_FORGET_AFTER));
  }

  @AfterEach
  void close() {
    fleet.close();
  }

  @ParameterizedTest(name = "the values have a TTL: {0}")
  @ValueSource(booleans = {true, false})
  void review_findsTheDeletedWritesOfAWriterThatHasReusedTheName(boolean hasTtl) {
    Machine hub = fleet.start(Site.ROOT);
    Machine writer = fleet.start(NORTH);
    Machine restored = fleet.start(SOUTH);
    IntStream.range(0, NAMES).forEach(name -> writer.redis("SADD shared:" + name + " old"));
    if (hasTtl) {
      IntStream.range(0, NAMES).forEach(name -> writer.redis("EXPIRE shared:" + name + " 86400"));
    }
    fleet.replicate();
    Machine.Backup backup = restored.backUpByCommand();
    deleteAndReuse(hub, writer);
    writer.kill();

    restored.restore(backup).start();
    fleet.replicate();

    assertOnlyNewElements(hub, restored);
  }

  @Test
  void writerThatHasReusedTheName_deletesAValueThatReturnsWithoutAProof() {
    Machine hub = fleet.start(Site.ROOT);
    Machine writer = fleet.start(NORTH);
    Machine restored = fleet.start(SOUTH);
    fleet.settle();
    IntStream.range(0, NAMES).forEach(name -> writer.redis("SADD shared:" + name + " old"));
    Machine.Backup snapshot = loseDiskAfterSnapshot(restored, NAMES);
    deleteAndReuse(hub, writer);
    // Only the names that it has reused before it dropped the tombstone stay deleted.
    writer.shutDown().start();
    fleet.settle();

    restored.rollBack(snapshot).start();
    fleet.settle();

    List<String> atWriter = members(writer);
    assertThat(atWriter).contains("[new]");
    assertThat(members(hub)).isEqualTo(atWriter);
    assertThat(members(restored)).isEqualTo(atWriter);
  }

  @ParameterizedTest(name = "a peer of the hub: {0}")
  @ValueSource(booleans = {true, false})
  void nodeThatRemembersTheTombstone_deletesAValueThatReturnsWithoutAProof(boolean isPeer) {
    Machine hub = fleet.start(Site.ROOT);
    Machine restored = fleet.start(SOUTH);
    fleet.replicate();
    Machine witness = fleet.start(isPeer ? Site.ROOT : NORTH);
    fleet.cluster.network().partition(restored.address(), witness.address());
    fleet.settle();
    witness.redis("SET shared:voucher 50");
    Machine.Backup snapshot = loseDiskAfterSnapshot(restored, 1);
    hub.redis("DEL shared:voucher");
    fleet.outlastTombstones();
    assertThat(witness.disk().states()).isEmpty();
    hub.shutDown().start();
    fleet.replicate();

    restored.rollBack(snapshot).start();
    fleet.outlastTombstones();

    for (Machine machine : fleet.machines()) {
      assertThat(machine.redis("KEYS *")).as(fleet.timeline::toString).isEqualTo("[]");
    }
  }

  @Test
  void hubThatRemembersTheTombstone_removesTheOldElementsOfAValueThatReturnsWithANewOne() {
    Machine hub = fleet.start(Site.ROOT);
    Machine removed = fleet.start(Site.ROOT);
    Machine reader = fleet.start(new Site("north", List.of(), List.of("catalog:")));
    removed.redis("SADD catalog:teas old");
    fleet.settle();
    removed.disconnect().redis("SADD catalog:teas new");
    hub.redis("DEL catalog:teas");
    fleet.outlastMembership();
    fleet.outlastTombstones();
    assertThat(hub.disk().states()).isEmpty();

    removed.bringOnline();
    fleet.settle();

    for (Machine machine : List.of(hub, removed, reader)) {
      assertThat(machine.redis("SMEMBERS catalog:teas"))
          .as("on %s%n%s", machine, fleet.timeline)
          .isEqualTo("[new]");
    }
  }

  @Test
  void deletionOfAStaleReplica_staysInItsSite_ifThePrefixIsAddedAgain() {
    Machine hub = fleet.start(Site.ROOT);
    Machine first = fleet.start(NORTH.with("offer:"));
    Machine second = fleet.start(NORTH.with("offer:"));
    hub.redis("SET offer:tea 3");
    fleet.settle();
    List.of(first.reconfigure(NORTH), second.reconfigure(NORTH)).forEach(Machine::start);
    fleet.settle();
    second.redis("DEL offer:tea");
    fleet.outlastTombstones();
    assertThat(second.disk().states()).isEmpty();

    first.reconfigure(NORTH.with("offer:")).start();
    fleet.outlastTombstones();
    second.reconfigure(NORTH.with("offer:")).start();
    fleet.settle();

    for (Machine machine : fleet.machines()) {
      assertThat(machine.redis("GET offer:tea")).as(fleet.timeline::toString).isEqualTo("3");
    }
  }

  /** Returns a snapshot whose last changes no neighbour's position covers. The machine continues with an empty disk. */
  private Machine.Backup loseDiskAfterSnapshot(Machine machine, int keys) {
    fleet.advance(Duration.ofMillis(500));
    assertThat(machine.redis("DBSIZE")).isEqualTo(String.valueOf(keys));
    Machine.Backup snapshot = machine.backUp();
    machine.wipe().start();
    fleet.outlastMembership();
    return snapshot;
  }

  /** Reuses the names at staggered times, so that for some of them only the hub has dropped the tombstone. */
  private void deleteAndReuse(Machine hub, Machine writer) {
    IntStream.range(0, NAMES).forEach(name -> hub.redis("DEL shared:" + name));
    for (int name = 0; name < NAMES; name++) {
      fleet.advance(Duration.ofMillis(500));
      writer.redis("SADD shared:" + name + " new");
    }
    fleet.settle();
    assertThat(hub.disk().states().entrySet())
        .as("coverage: the hub knows only the later dots of a writer")
        .anyMatch(each -> each.getValue().context().ranges().get(0).first() > 1);
  }

  private void assertOnlyNewElements(Machine... machines) {
    for (Machine machine : machines) {
      assertThat(members(machine)).as("on %s", machine).containsOnly("[new]");
    }
  }

  private static List<String> members(Machine machine) {
    return IntStream.range(0, NAMES)
        .mapToObj(name -> machine.redis("SMEMBERS shared:" + name))
        .toList();
  }
}
