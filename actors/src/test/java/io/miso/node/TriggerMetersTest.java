package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.miso.grpc.node.v1.TriggerStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TriggerMetersTest {
  @Test
  void metersAreDocumented_followTheStatus_andEndWithTheirTrigger() throws IOException {
    MeterRegistry registry = new SimpleMeterRegistry();
    TriggerMeters meters = new TriggerMeters();
    TriggerStatus.Builder sales = TriggerStatus.newBuilder().setName("sales");
    meters.show(List.of(sales.build()), registry);
    sales.setFailedHere(3).getFiguresBuilder().setLagMs(1_500);
    meters.show(List.of(sales.build()), registry);
    String document = Files.readString(Path.of("..", "docs", "metrics.md"));

    assertThat(registry.get("miso.trigger.errors").functionCounter().count()).isEqualTo(3);
    assertThat(registry.get("miso.trigger.lag.seconds").gauge().value()).isEqualTo(1.5);
    assertThat(registry.getMeters())
        .allSatisfy(meter -> assertThat(document)
            .containsPattern("`" + meter.getId().getName().replace('.', '_') + ".* "
                + meter.getId().getDescription()));
    meters.show(List.of(), registry);
    assertThat(registry.getMeters()).isEmpty();
  }
}
