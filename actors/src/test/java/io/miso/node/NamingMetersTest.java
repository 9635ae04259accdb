package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.node.v1.StorageStatus;
import io.miso.grpc.node.v1.VoterStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NamingMetersTest {
  @Test
  void gaugeNamesACrdt_untilItIsRepaired() {
    MeterRegistry registry = new SimpleMeterRegistry();
    NamingMeters meters = new NamingMeters();

    meters.show(damaged("a", "b"), registry);
    meters.show(damaged("b", "c"), registry);

    assertThat(registry.get("miso.storage.damaged.crdt").gauges())
        .allMatch(gauge -> gauge.value() == 1)
        .extracting(gauge -> gauge.getId().getTag("crdt"))
        .containsExactlyInAnyOrder("b", "c");
  }

  private static StatusResponse damaged(String... crdts) {
    return StatusResponse.newBuilder()
        .setStorage(StorageStatus.newBuilder().addAllDamaged(List.of(crdts)))
        .build();
  }

  @Test
  void gaugesNameUnavailableFunctions_andThoseThatNeedAPrimary() {
    MeterRegistry registry = new SimpleMeterRegistry();
    StatusResponse.Builder status = StatusResponse.newBuilder();
    status.addPrimariesBuilder().setFunction("locks").setNode("a");
    status.addPrimariesBuilder().setFunction("jobs").setNode("b").setFault("unreachable");
    status
        .getRedisBuilder()
        .addUnsafeUsesBuilder()
        .setFunction("shop")
        .setKey("mail")
        .setRemedy("miso primary shop a");

    new NamingMeters().show(status.build(), registry);

    assertThat(registry.get("miso.primary.unavailable").gauges())
        .extracting(gauge -> gauge.getId().getTag("function"))
        .containsExactly("jobs");
    assertThat(registry
            .get("miso.primary.needed")
            .tags("function", "shop", "key", "mail", "remedy", "miso primary shop a")
            .gauge()
            .value())
        .isOne();
  }

  @Test
  void gaugesFollowAFailover() {
    MeterRegistry registry = new SimpleMeterRegistry();
    NamingMeters meters = new NamingMeters();
    StatusResponse.Builder status = StatusResponse.newBuilder();
    status
        .addPrimariesBuilder()
        .setFunction("jobs")
        .setAutomatic(true)
        .setNode("a")
        .setStandby("b");
    status.getVotersBuilder().addVotersBuilder().setName("a").setState(VoterStatus.State.VOTING);
    meters.show(status.build(), registry);

    status.getPrimariesBuilder(0).setNode("b").setStandby("c").setLastFailoverMs(7_000);
    status.getVotersBuilder().getVotersBuilder(0).setState(VoterStatus.State.UNREACHABLE);
    meters.show(status.build(), registry);

    assertThat(registry.get("miso.failover.roles").gauges())
        .extracting(gauge -> gauge.getId().getTag("standby"))
        .containsExactly("c");
    assertThat(registry.get("miso.failover.last.timestamp.seconds").gauge().value())
        .isEqualTo(7);
    assertThat(registry.get("miso.voter.voting").gauge().value()).isZero();
    assertThat(registry.get("miso.voters.available").gauge().value()).isOne();
  }
}
