package io.miso.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.miso.node.MisoNode;
import io.miso.sdk.Miso;
import io.miso.sdk.embedded.EmbeddedClient;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

final class MisoAutoConfigurationTest {
  private final ApplicationContextRunner application = new ApplicationContextRunner()
      .withConfiguration(AutoConfigurations.of(
          MisoAutoConfiguration.class, ApplicationAvailabilityAutoConfiguration.class))
      .withPropertyValues("spring.application.name=orders");
  private final ApplicationContextRunner embedded =
      application.withPropertyValues("miso.mode=embedded", "miso.discovery.methods=config");

  private static long add(Miso miso) {
    return miso.statefulObject().getPNCounter("sum").add(5);
  }

  @Test
  void bothModes_reachTheSameData() {
    embedded.run(host -> {
      EmbeddedClient miso = host.getBean(EmbeddedClient.class);
      assertThat(miso.function()).isEqualTo("orders");
      assertThat(add(miso)).isEqualTo(5);
      assertThat(host).hasSingleBean(MeterBinder.class);

      application
          .withPropertyValues("miso.host-port=" + miso.node().port(), "miso.connect-timeout=1m")
          .run(client -> assertThat(add(client.getBean(Miso.class))).isEqualTo(10));
    });
  }

  @Test
  void availability_needsTheApplicationAndTheNode() {
    embedded.run(context -> {
      EmbeddedClient miso = context.getBean(EmbeddedClient.class);
      ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);
      miso.whenLoaded().toCompletableFuture().join();
      assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.REFUSING_TRAFFIC);

      AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
      AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
      assertThat(availability.getLivenessState()).isEqualTo(LivenessState.CORRECT);

      miso.close();
      assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.REFUSING_TRAFFIC);
      assertThat(availability.getLivenessState()).isEqualTo(LivenessState.BROKEN);
    });
  }

  @Test
  void readiness_waitsForTheData() {
    embedded.run(context -> {
      MisoNode node = context.getBean(EmbeddedClient.class).node();
      node.firstRound().toCompletableFuture().join();
      CompletableFuture<Void> loaded = new CompletableFuture<>();
      NodeAvailability availability = new NodeAvailability(node, loaded);
      availability.onApplicationEvent(
          new AvailabilityChangeEvent<>(this, ReadinessState.ACCEPTING_TRAFFIC));
      assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.REFUSING_TRAFFIC);

      loaded.complete(null);
      assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
    });
  }

  @Test
  void beanOfTheApplication_replacesAllBeans() {
    embedded.run(first -> embedded
        .withBean("own", Miso.class, () -> first.getBean(Miso.class))
        .run(second ->
            assertThat(second).hasSingleBean(Miso.class).doesNotHaveBean(MeterBinder.class)));
  }

  @Test
  void failedStart_namesItsCause() {
    assertFails(application.withPropertyValues("miso.mode=embeded"), "miso.mode");
    assertFails(application.withPropertyValues("spring.application.name="), "miso.function-name");
    assertFails(
        embedded.withPropertyValues("miso.replication.interval=soon"), "replication.interval");
    assertFails(embedded.withClassLoader(new FilteredClassLoader(MisoNode.class)), "miso-actors");
  }

  private static void assertFails(ApplicationContextRunner runner, String cause) {
    runner.run(context -> assertThat(context).getFailure().hasStackTraceContaining(cause));
  }
}
