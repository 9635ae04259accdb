package io.miso.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.identity.NodeClock;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Processes that have one directory by turns. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // some wait without a pause
final class TurnsTest {
  private static final Address HERE = new Address("here", 5001);

  @TempDir
  private Path directory;

  private Turns turns;

  @BeforeEach
  void begin() {
    turns = new Turns(directory, "first");
  }

  private DataDirectory take() throws DiskException {
    return take(turns);
  }

  private static DataDirectory take(Turns turns) throws DiskException {
    return turns.take(HERE, Duration.ofMinutes(1), NodeClock.system(), () -> {}).directory();
  }

  @Test
  void whoHasTheDirectory_isAskedForIt_andTheOtherHasItOnceItIsFree() throws Exception {
    DataDirectory disk = take();
    assertThat(turns.wantedBy()).isEmpty();
    try (DiskProcess second = DiskProcess.start("second", directory)) {
      assertThat(second.line()).isEqualTo("asks");
      assertThat(wanted()).isEqualTo(new Address("second", 5001));
      assertThat(turns.isFree()).isFalse();

      disk.close();

      assertThat(second.line()).isEqualTo("took over");
      assertThat(turns.isFree()).isFalse();
      second.kill();
    }
    assertThat(turns.isFree()).isTrue();
  }

  @Test
  void postponedHandover_timesOutOnlyAfterTheLastPostponement() throws Exception {
    AtomicLong ticks = new AtomicLong();
    AtomicLong withheldAt = new AtomicLong();
    NodeClock clock = () -> {
      if (ticks.incrementAndGet() < 20) {
        assertThatCode(turns::postpone).doesNotThrowAnyException();
      }
      return ticks.get() * 10_000;
    };
    try (DataDirectory disk = take()) {
      Turns second = new Turns(disk.path(), "second");
      assertThatThrownBy(() ->
              second.take(HERE, Duration.ofMinutes(1), clock, () -> withheldAt.set(ticks.get())))
          .isInstanceOf(DiskException.class);
    }
    assertThat(withheldAt).hasValueGreaterThan(20);
  }

  @Test
  void requestOfAProcessThatWasKilled_isNone() throws Exception {
    try (DataDirectory disk = take();
        DiskProcess second = DiskProcess.start("second", directory)) {
      assertThat(second.line()).isEqualTo("asks");
      wanted();
      second.kill();

      assertThat(turns.wantedBy()).isEmpty();
      assertThat(Files.size(directory.resolve("miso.wanted"))).isZero();
      assertThatThrownBy(() -> DataDirectory.take(disk.path())).hasMessageContaining("uses");
    }
    assertThat(turns.isFree()).isTrue();
  }

  /** As a container does that is started again although another one followed it. */
  @Test
  void whoHadTheDirectoryBefore_doesNotAskForItBack_andHasItOnceTheOtherEnds() throws Exception {
    take().close();
    Turns second = new Turns(directory, "second");
    DataDirectory disk = take(second);
    try (DiskProcess first = DiskProcess.start("first", directory)) {
      assertThat(first.line()).isEqualTo("asks");
      assertThat(second.wantedBy()).isEmpty();

      disk.close();

      assertThat(first.line()).isIn("took", "took over");
      assertThat(Files.readAllLines(directory.resolve("miso.turns")))
          .containsExactly("first", "second");
    }
  }

  @Test
  void directoryThatIsNotHandedOver_isToldOnce_andRefusedWhenTheTimeIsOver() throws Exception {
    AtomicInteger told = new AtomicInteger();
    AtomicLong secondsMs = new AtomicLong();
    NodeClock fast = () -> secondsMs.addAndGet(1000);
    try (DataDirectory disk = take()) {
      assertThatThrownBy(() -> new Turns(directory, "second")
              .take(HERE, Duration.ofSeconds(30), fast, told::incrementAndGet))
          .isInstanceOf(DiskException.class)
          .hasMessageContaining("miso.storage.take-over-within");
      assertThat(told).hasValue(1);
      assertThatThrownBy(() -> DataDirectory.take(disk.path())).hasMessageContaining("uses");
    }
  }

  private Address wanted() throws IOException {
    Optional<Address> by = turns.wantedBy();
    while (by.isEmpty()) {
      by = turns.wantedBy();
    }
    return by.get();
  }
}
