package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DamageMetersTest {
  @Test
  void gaugeNamesACrdt_untilItIsRepaired() {
    MeterRegistry registry = new SimpleMeterRegistry();
    DamageMeters meters = new DamageMeters();

    meters.show(List.of("a", "b"), registry);
    meters.show(List.of("b", "c"), registry);

    assertThat(registry.get("miso.storage.damaged.crdt").gauges())
        .allMatch(gauge -> gauge.value() == 1)
        .extracting(gauge -> gauge.getId().getTag("crdt"))
        .containsExactlyInAnyOrder("b", "c");
  }
}
