package demo;

import io.miso.sdk.Miso;
import io.miso.sdk.embedded.EmbeddedClient;
import io.miso.sdk.embedded.EmbeddedMiso;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.time.Duration;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

@Singleton
public class MisoProducer {
  @Produces
  @Singleton
  @Startup
  Miso miso(@ConfigProperty(name = "miso.mode") String mode) {
    return mode.equals("embedded")
        ? EmbeddedMiso.builder().shutdownHook(false).start()
        : Miso.builder().connectTimeout(Duration.ofMinutes(1)).connect();
  }

  void close(@Disposes Miso miso) {
    miso.close();
  }

  @Produces
  @Singleton
  @Readiness
  HealthCheck readiness(Miso miso) {
    return () -> HealthCheckResponse.named("miso")
        .status(!(miso instanceof EmbeddedClient embedded)
            || (embedded.awaitData(Duration.ZERO) && embedded.node().readinessFailure().isEmpty()))
        .build();
  }
}
