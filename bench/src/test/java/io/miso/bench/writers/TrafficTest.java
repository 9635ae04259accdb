package io.miso.bench.writers;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class TrafficTest {
  private record Store(Map<String, Duration> ttls) implements Caller {
    @Override
    public void increment(String key) {
      ttls.putIfAbsent(key, Duration.ZERO);
    }

    @Override
    public void increment(String key, Duration ttl) {
      ttls.put(key, ttl);
    }

    @Override
    public void put(String key, byte[] value, Duration ttl) {
      ttls.put(key, ttl);
    }

    @Override
    public void getAndRenew(String key, Duration ttl) {
      ttls.replace(key, ttl);
    }

    @Override
    public void delete(String key) {
      ttls.remove(key);
    }
  }

  private static Map<String, Duration> written(Traffic traffic) {
    Store store = new Store(new HashMap<>());
    for (int i = 0; i < 200; i++) {
      traffic.send(store);
    }
    return store.ttls();
  }

  @Test
  void longLivedTraffic_writesSeparateKeysThatOutliveTheRun() {
    DataShape data = Options.parse().data();
    Map.of(Workload.SESSIONS, 30L, Workload.LIMITER, 20L).forEach((workload, seconds) -> {
      Map<String, Duration> measured = written(new Traffic(workload, data, 0));
      Map<String, Duration> kept = written(Traffic.longLived(workload, data, 0));

      assertThat(Set.copyOf(measured.values())).containsExactly(Duration.ofSeconds(seconds));
      assertThat(Set.copyOf(kept.values())).containsExactly(Duration.ofHours(1));
      assertThat(kept.keySet()).doesNotContainAnyElementsOf(measured.keySet());
    });
  }
}
