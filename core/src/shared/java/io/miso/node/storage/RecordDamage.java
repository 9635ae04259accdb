package io.miso.node.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Damages the records of a {@link DiskStore}, so that their checksums fail. */
public final class RecordDamage {
  private RecordDamage() {}

  /** Returns the number of the record with a key. */
  public static long numberOf(Disk disk, byte[] key) throws IOException {
    List<Long> found = new ArrayList<>();
    disk.read((number, record) -> {
      if (Arrays.equals(new DiskEntry(record).key(), key)) {
        found.add(number);
      }
    });
    assertThat(found).hasSize(1);
    return found.get(0);
  }

  public static void flipValue(Disk disk, long number) throws IOException {
    byte[] record = requireNonNull(disk.record(number)).clone();
    record[record.length - 1] ^= 1;
    disk.commit(Map.of(number, record), List.of());
  }
}
