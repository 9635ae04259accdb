package io.miso.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.miso.node.settings.NodeSettings;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

final class NodePropertiesTest {
  private final StandardEnvironment environment = new StandardEnvironment();

  /** The build passes options such as {@code miso.extra-seeds} to every test. */
  NodePropertiesTest() {
    String name = StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME;
    environment.getPropertySources().remove(name);
  }

  /** Later documents override earlier ones, as profiles do. */
  private Config read(String yaml) throws IOException {
    new YamlPropertySourceLoader()
        .load("application.yml", new ByteArrayResource(yaml.getBytes(UTF_8)))
        .forEach(environment.getPropertySources()::addFirst);
    return NodeProperties.read(environment);
  }

  private static NodeSettings settings(Config config) {
    return NodeSettings.from(config.withFallback(ConfigFactory.load()));
  }

  @Test
  void yaml_givesTheSameSettingsAsHocon() throws IOException {
    Config config = read("""
        shop: north
        miso:
          mode: embedded
          clusterName: ${shop}
          grpc.port: 7001
          direct.port: off
          triggers.deliver: false
          site.uplink.compression: off
          discovery.methods: akka-dns, config
          replication:
            interval: 50ms
            intervals: {Orders: 1s, "[a.b]": 2s}
        """);

    assertThat(settings(config)).isEqualTo(settings(ConfigFactory.parseString("""
        miso {
          cluster-name = north
          grpc.port = 7001
          direct.port = off
          triggers.deliver = false
          site.uplink.compression = off
          discovery.methods = [akka-dns, config]
          replication { interval = 50ms, intervals { Orders = 1s, "a.b" = 2s } }
        }
        """)));
  }

  @Test
  void profile_replacesAList() throws IOException {
    Config config = read("miso.discovery.seeds: [a, b]\n---\nmiso.discovery.seeds: [c]");

    assertThat(config.getStringList("miso.discovery.seeds")).containsExactly("c");
  }

  @Test
  void nestedList_staysAList() throws IOException {
    assertThat(read("miso.triggers.definitions.mail.names: [a, b]"))
        .isEqualTo(ConfigFactory.parseString("miso.triggers.definitions.mail.names = [a, b]"));
  }

  @Test
  void misspeltProperty_isNamedWithoutItsValue() {
    assertThatIllegalStateException()
        .isThrownBy(() -> read("miso.triggers.secrte: hunter2"))
        .withMessageContaining("miso.triggers.secrte")
        .withMessageNotContaining("hunter2");
  }

  @Test
  void variablesOfTheNodeAndTheClient_areAccepted() {
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    environment
        .getPropertySources()
        .replace(
            name,
            new SystemEnvironmentPropertySource(
                name,
                Map.of(
                    "MISO_SITE", "north", "MISO_GRPC_PORT", "", "MISO_FUNCTION_NAME", "orders")));

    assertThat(NodeProperties.read(environment).entrySet()).isEmpty();
    assertThat(new ClientProperties(environment).function()).isEqualTo("orders");
  }
}
