package io.miso.bench.sites;

import java.util.List;

/** A part of the run, in seconds since the end of the warm-up. */
record Phase(String name, int from, int until) {
  int seconds() {
    return until - from;
  }

  Phase next(String nextName, int seconds) {
    return new Phase(nextName, until, until + seconds);
  }

  /** Returns the requests that were due in this phase. */
  List<Served> select(List<Served> requests) {
    return requests.stream()
        .filter(each -> each.dueMs() >= from * 1e3 && each.dueMs() < until * 1e3)
        .toList();
  }
}
