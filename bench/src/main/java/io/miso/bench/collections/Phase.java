package io.miso.bench.collections;

import java.util.Locale;

/** The parts of a run, in their order. {@code bench/collections} describes them. */
enum Phase {
  MEASURE,
  KILL,
  BACKUP,
  PEER,
  STANDBY,
  DELETE,
  SALES;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
