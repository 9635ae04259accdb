package io.miso.testing.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each check of {@link OperatorSimTest} fails if data changes without the checker's knowledge. */
final class CheckerControlSimTest {
  private final Fleet fleet;
  private final Checker checker;
  private final Machine first;
  private final Machine second;

  CheckerControlSimTest(@TempDir Path directory) {
    fleet = new Fleet(1, directory, Set.of(Fleet.Option.PRIMARY));
    checker = new Checker(fleet);
    first = fleet.start(Site.ROOT);
    second = fleet.start(Site.ROOT);
    fleet.replicate();
  }

  @AfterEach
  void close() {
    fleet.close();
  }

  @Test
  void lostWrite_isFoundForEveryType_evenAfterAWipe() {
    List<KeyHistory> keys = write(DataType.values());
    keys.forEach(history -> history.key.delete(second));
    fleet.replicate();
    checker.replaceDisk(first, Machine::wipe);
    first.start();

    assertFinds(keys, "LOST writes [0]");
  }

  @Test
  void wipe_excusesOnlyTheWritesThatNoOtherDiskHolds() {
    KeyHistory history = write(DataType.SET).get(0);
    checker.write(first.disconnect(), history);
    checker.replaceDisk(first, Machine::wipe);

    assertThat(history.requiredWrites()).containsExactly(0);
  }

  @Test
  void repeatedWrite_isFound() {
    List<KeyHistory> keys = write(
        DataType.COUNTER, DataType.SDK_COUNTER, DataType.SDK_MAP, DataType.LIST, DataType.STREAM);
    keys.forEach(history -> history.key.write(second, 0));

    assertFinds(keys, "COUNTED TWICE");
  }

  @Test
  void revivedKey_isFoundForEveryType_ifAnotherDiskSawTheDeletion() {
    List<KeyHistory> keys = write(DataType.values());
    keys.forEach(history -> checker.delete(second, history));
    fleet.replicate();
    checker.replaceDisk(second, Machine::wipe);
    second.start();
    keys.forEach(history -> history.key.write(first, 0));

    assertFinds(keys, "REVIVED");
  }

  @ParameterizedTest
  @CsvSource({"true, -1, false", "true, 0, true", "false, -1, true"})
  void lostDisk_excusesOnlyASnapshotThatNoPositionCovers_onceItIsRestored(
      boolean isSnapshot, long offsetMs, boolean mustStayDeleted) {
    KeyHistory history = write(DataType.SET).get(0);
    checker.write(second, history);
    long lostAtMs = fleet.cluster.millis() + second.positionLagMs() + offsetMs;
    fleet.advance(Duration.ofMillis(200));
    Machine.Backup backup = isSnapshot ? checker.takeSnapshot(second) : second.backUpByCommand();
    fleet.advance(Duration.ofMillis(lostAtMs - fleet.cluster.millis()));
    checker.replaceDisk(second, Machine::wipe);
    second.start();
    fleet.replicate();
    checker.delete(first, history);
    fleet.outlastTombstones();
    assertThat(history.mustStayDeleted()).isTrue();

    checker.useBackup(backup, Machine::restore);
    second.start();
    fleet.settle();

    assertThat(history.mustStayDeleted()).isEqualTo(mustStayDeleted);
    checker.check();
  }

  @Test
  void differentReplicas_areFound() {
    List<KeyHistory> keys = write(DataType.HASH);
    checker.remove(second.disconnect(), keys.get(0), 0);

    assertFinds(keys, "DIVERGED");
  }

  @Test
  void secondPrimary_isFound() {
    second.disconnect();
    fleet.replicate();

    assertThatThrownBy(() -> second.takePrimary(true)).hasMessageContaining("TWO PRIMARIES");
  }

  private List<KeyHistory> write(DataType... types) {
    Scope scope = Topology.MESH_OF_TWO.scopes().get(0);
    List<KeyHistory> keys = Arrays.stream(types)
        .map(type -> checker.newKey(scope, type, TestKey.NEVER))
        .toList();
    keys.forEach(history -> checker.write(first, history));
    fleet.replicate();
    checker.check();
    return keys;
  }

  private void assertFinds(List<KeyHistory> keys, String violation) {
    fleet.replicate();
    assertThatThrownBy(checker::check)
        .hasMessageContainingAll(keys.stream()
            .map(history -> history.key.name() + " " + violation)
            .toArray(String[]::new))
        .hasMessageContaining("node-0 makes write 0");
  }
}
