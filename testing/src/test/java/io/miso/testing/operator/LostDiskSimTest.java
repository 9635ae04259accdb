package io.miso.testing.operator;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A node loses its disk right after a copy was taken. A value in the copy is deleted later, and the copy is restored while the value's writer is offline, so
 * only a neighbour's position can prove the deletion.
 */
final class LostDiskSimTest {
  private static final Site SHOP = Site.shop("shop", "shared:");

  private final Fleet fleet;

  LostDiskSimTest(@TempDir Path directory) {
    fleet = new Fleet(1, directory, Set.of());
  }

  @AfterEach
  void close() {
    fleet.close();
  }

  /** The sites of the copied node and of its neighbour, and whether a third node writes the value. */
  static Stream<Arguments> fleets() {
    return Stream.of(false, true)
        .flatMap(thirdWrites -> Stream.of(
            Arguments.of(Site.ROOT, Site.ROOT, thirdWrites),
            Arguments.of(SHOP, Site.ROOT, thirdWrites),
            Arguments.of(Site.ROOT, SHOP, thirdWrites)));
  }

  @ParameterizedTest
  @MethodSource("fleets")
  void backup_revivesNothing(Site copied, Site neighbour, boolean thirdWrites) {
    assertRevivesNothing(copied, neighbour, thirdWrites, Machine::backUpByCommand);
  }

  @ParameterizedTest
  @MethodSource("fleets")
  void copyAfterAShutdown_revivesNothing(Site copied, Site neighbour, boolean thirdWrites) {
    assertRevivesNothing(
        copied, neighbour, thirdWrites, machine -> machine.shutDown().backUp());
  }

  @ParameterizedTest
  @MethodSource("fleets")
  void snapshot_revivesNothing_afterTheRegularReports(
      Site copied, Site neighbour, boolean thirdWrites) {
    assertRevivesNothing(copied, neighbour, thirdWrites, machine -> {
      Machine.Backup snapshot = machine.backUp();
      fleet.advance(Duration.ofMillis(machine.positionLagMs()));
      return snapshot;
    });
  }

  private void assertRevivesNothing(
      Site ofCopied,
      Site ofNeighbour,
      boolean thirdWrites,
      Function<Machine, Machine.Backup> copy) {
    Machine copied = fleet.add(ofCopied);
    Machine neighbour = fleet.add(ofNeighbour);
    Machine writer = thirdWrites ? fleet.add(ofCopied) : copied;
    fleet.machines().forEach(Machine::start);
    fleet.settle();
    copied.redis("SET shared:offer 1");
    fleet.settle();
    writer.redis("SET shared:voucher 50");
    fleet.advance(Duration.ofMillis(500));
    assertThat(copied.redis("KEYS *")).isEqualTo("[shared:offer, shared:voucher]");
    Machine.Backup backup = copy.apply(copied);
    copied.wipe().start();
    fleet.settle();
    neighbour.redis("DEL shared:voucher");
    fleet.settle();
    // Otherwise it remembers the dropped tombstone, which is a proof too.
    neighbour.shutDown().start();
    fleet.settle();

    if (thirdWrites) {
      writer.disconnect();
    }
    copied.restore(backup).start();
    fleet.settle();

    assertThat(copied.redis("KEYS *")).as(fleet.timeline::toString).isEqualTo("[shared:offer]");
    assertThat(neighbour.redis("KEYS *")).isEqualTo("[shared:offer]");
  }
}
