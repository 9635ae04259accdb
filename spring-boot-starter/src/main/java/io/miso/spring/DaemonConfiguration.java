package io.miso.spring;

import io.miso.sdk.Miso;
import io.miso.sdk.MisoBuilder;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Connects to a daemon. */
@Configuration(proxyBeanMethods = false)
final class DaemonConfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(DaemonConfiguration.class);
  private static final Duration NOTICE_INTERVAL = Duration.ofSeconds(30);

  @Bean
  Miso miso(Environment environment) {
    ClientProperties properties = new ClientProperties(environment);
    MisoBuilder builder = Miso.builder().function(properties.function());
    properties.replicaId().ifPresent(builder::replicaId);
    properties.restoreMode().ifPresent(builder::restoreMode);
    properties.host().ifPresent(builder::host);
    properties.port().ifPresent(builder::port);
    properties.tokenFile().map(Path::of).ifPresent(builder::tokenFile);
    properties.connectTimeout().ifPresent(builder::connectTimeout);
    properties.callTimeout().ifPresent(builder::callTimeout);
    return builder.connect();
  }

  /** Spring calls runners when the application is live, and reports it ready after the last one. */
  @Bean
  ApplicationRunner misoReadiness(Miso miso) {
    return arguments -> {
      while (!miso.awaitData(NOTICE_INTERVAL)) {
        LOG.warn("not ready: the daemon has not loaded the data of '{}' yet", miso.function());
      }
    };
  }
}
