package io.miso.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.Effort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What needs a second process: locks, sudden ends, and a full disk. */
final class MvDiskProcessTest {
  private static final int KILLS = Effort.of(2, 4);

  @TempDir
  private Path directory;

  @Test
  void directoryOfARunningNode_isRefusedToAnotherProcess() throws Exception {
    try (MvDisk disk = MvDisk.open(directory)) {
      assertThat(openedElsewhere()).isEqualTo("IN_USE");
      disk.commit(Map.of(1L, new byte[0]), List.of());
    }
    assertThat(openedElsewhere()).isEqualTo("open");
  }

  /** On POSIX systems a process loses its lock when it closes any handle of the file. */
  @Test
  void directoryRefusedInThisProcess_isStillRefusedToAnother() throws Exception {
    try (MvDisk disk = MvDisk.open(directory)) {
      MvDiskTest.assertRefused(directory, DiskException.Reason.IN_USE);
      assertThat(openedElsewhere()).isEqualTo("IN_USE");
      disk.commit(Map.of(1L, new byte[0]), List.of());
    }
  }

  private String openedElsewhere() throws Exception {
    try (DiskProcess other = DiskProcess.start("open", directory)) {
      return other.line();
    }
  }

  @Test
  void killedProcess_leavesAllItAcknowledged() throws Exception {
    long acknowledged = 0;
    for (int kill = 1; kill <= KILLS; kill++) {
      long until = acknowledged + 97L * kill;
      try (DiskProcess writer = DiskProcess.start("count", directory)) {
        while (acknowledged < until) {
          acknowledged = Long.parseLong(writer.line());
        }
        for (String line : writer.kill()) {
          acknowledged = Long.parseLong(line);
        }
      }
      acknowledged = assertHolds(acknowledged);
    }
  }

  /** The commit under way when the process ended may be there, whole. */
  private long assertHolds(long acknowledged) throws IOException {
    Map<Long, String> found = new TreeMap<>();
    try (MvDisk disk = MvDisk.open(directory)) {
      disk.read((number, record) -> found.put(number, new String(record, StandardCharsets.UTF_8)));
    }
    found.keySet().removeIf(number -> number < 0);
    long last =
        found.size() > 1 && found.containsKey(acknowledged + 1) ? acknowledged + 1 : acknowledged;
    Map<Long, String> expected = new TreeMap<>();
    expected.put(0L, text(last));
    for (long number = Math.max(1, last - DiskProcess.KEPT + 1); number <= last; number++) {
      expected.put(number, text(number));
    }
    assertThat(found).isEqualTo(expected);
    return last;
  }

  private static String text(long number) {
    return new String(DiskProcess.record(number), StandardCharsets.UTF_8);
  }

  @Test
  void fullDisk_refusesACommit_keepsTheOthers_andGoesOnOnceThereIsRoom() throws Exception {
    List<String> lines = new ArrayList<>();
    try (DiskProcess writer = DiskProcess.startWithin(1000, "fill", directory)) {
      for (String line = writer.line(); !line.equals("ended"); line = writer.line()) {
        lines.add(line);
      }
    }
    assertThat(lines)
        .containsExactly(
            "small: committed",
            "large: committed",
            "another large: NOT_WRITABLE",
            "1 has 2",
            "2 has 614400",
            "removal: committed",
            "small: committed",
            "another large: committed",
            "1 has 8",
            "3 has 614400",
            "4 has 5");
  }

  @Test
  void fullDisk_getsRoomByCompaction() throws Exception {
    List<String> lines = new ArrayList<>();
    try (DiskProcess writer = DiskProcess.startWithin(1000, "overwrite", directory)) {
      for (String line = writer.line(); !line.equals("ended"); line = writer.line()) {
        lines.add(line);
      }
    }
    assertThat(lines)
        .containsExactly("all: committed", "NOT_WRITABLE", "shrunk", "some: committed");
  }
}
