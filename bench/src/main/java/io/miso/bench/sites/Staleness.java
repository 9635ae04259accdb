package io.miso.bench.sites;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Computes how old the data of a read was, from the acknowledged writes of the other site. */
final class Staleness {
  /** For each count, the first time at which it or a higher one was acknowledged. */
  private final NavigableMap<Long, Double> acknowledgedMs = new TreeMap<>();

  Staleness(List<Served> writes) {
    writes.forEach(write -> acknowledgedMs.put(write.count(), write.repliedMs()));
    double earliest = Double.POSITIVE_INFINITY;
    for (Map.Entry<Long, Double> write : acknowledgedMs.descendingMap().entrySet()) {
      earliest = Math.min(earliest, write.getValue());
      write.setValue(earliest);
    }
  }

  /** Returns the age of the oldest write that was acknowledged before a read and that it missed, or 0. */
  double millis(Served read) {
    Map.Entry<Long, Double> missed = acknowledgedMs.higherEntry(read.count());
    return missed == null ? 0 : Math.max(0, read.sentMs() - missed.getValue());
  }
}
