package io.miso.bench.memory;

import io.miso.bench.report.Report;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.resps.ScanResult;

/** The longest waits of one client while another scans all keys, and while it flushes them. */
record Waits(double scanMs, double flushMs) {
  static Waits of(Jedis client, WaitProbe probe, int keys) {
    double scanMs = probe.longestMsDuring(() -> Report.require("scanned keys", scan(client), keys));
    double flushMs = probe.longestMsDuring(client::flushAll);
    Report.require("keys after FLUSHALL", client.dbSize(), 0);
    return new Waits(scanMs, flushMs);
  }

  private static long scan(Jedis client) {
    long found = 0;
    String cursor = ScanParams.SCAN_POINTER_START;
    do {
      ScanResult<String> page = client.scan(cursor, new ScanParams().count(1_000));
      found += page.getResult().size();
      cursor = page.getCursor();
    } while (!cursor.equals(ScanParams.SCAN_POINTER_START));
    return found;
  }
}
