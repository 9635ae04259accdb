package io.miso.spring;

import io.miso.node.NodeMetrics;
import io.miso.sdk.embedded.EmbeddedClient;
import io.miso.sdk.embedded.EmbeddedMiso;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** Runs a node in the application. */
@Configuration(proxyBeanMethods = false)
final class EmbeddedConfiguration {

  /** Never lazy, because an instance without requests must also hold a replica. */
  @Bean
  @Lazy(false)
  EmbeddedClient miso(Environment environment) {
    ClientProperties properties = new ClientProperties(environment);
    // A shutdown hook would stop the node while the web server still finishes its requests.
    var builder = EmbeddedMiso.builder()
        .function(properties.function())
        .config(NodeProperties.read(environment))
        .shutdownHook(false);
    properties.replicaId().ifPresent(builder::replicaId);
    return builder.start();
  }

  @Bean
  @ConditionalOnMissingBean(ApplicationAvailability.class)
  NodeAvailability applicationAvailability(EmbeddedClient miso) {
    return new NodeAvailability(miso.node(), miso.whenLoaded());
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "io.micrometer.core.instrument.MeterRegistry")
  static final class Metrics {
    @Bean
    @ConditionalOnMissingBean
    NodeMetrics misoMetrics(EmbeddedClient miso) {
      return new NodeMetrics(miso.node());
    }
  }
}
