package io.miso.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;

/**
 * Converts Spring properties to a node's settings. It binds each key of {@code reference.conf}
 * separately, so that profiles, placeholders, lists and relaxed names follow Spring's rules.
 */
final class NodeProperties {
  private static final String ROOT = "miso";

  private NodeProperties() {}

  /**
   * Returns the settings that the application has set.
   *
   * @throws IllegalStateException if a property under {@code miso} is not a setting
   */
  static Config read(Environment environment) {
    Map<String, ConfigValue> defaults = new HashMap<>();
    collect(ROOT, ConfigFactory.defaultReference().getValue(ROOT), defaults);
    rejectUnknown(environment, defaults.keySet());
    Binder binder = Binder.get(environment);
    Map<String, Object> values = new HashMap<>();
    defaults.forEach((key, standard) -> bind(binder, key, standard).ifBound(value -> {
      // An empty text means "not set", as it does in a MISO_ variable.
      if (!value.equals("")) {
        values.put(key, ConfigValueFactory.fromAnyRef(value, key));
      }
    }));
    return ConfigFactory.parseMap(values, "Spring properties");
  }

  /** An empty object is one setting, whose keys the user chooses. */
  private static void collect(String key, ConfigValue value, Map<String, ConfigValue> into) {
    if (value instanceof ConfigObject section && !section.isEmpty()) {
      section.forEach((name, child) -> collect(key + "." + name, child, into));
    } else if (ConfigurationPropertyName.isValid(key)) {
      into.put(key, value);
    }
  }

  private static BindResult<?> bind(Binder binder, String key, ConfigValue standard) {
    if (standard instanceof ConfigList) {
      return binder.bind(key, Bindable.listOf(String.class));
    }
    if (standard instanceof ConfigObject) {
      return binder
          .bind(key, Bindable.mapOf(String.class, Object.class))
          .map(NodeProperties::object);
    }
    if (standard.unwrapped() instanceof Boolean) {
      return binder.bind(key, Boolean.class);
    }
    // YAML reads "on" and "off" as booleans. Settings such as direct.port need the word.
    return binder
        .bind(key, Object.class)
        .map(value -> value instanceof Boolean isOn ? (isOn ? "on" : "off") : value.toString());
  }

  private static Map<String, Object> object(Map<?, ?> bound) {
    Map<String, Object> object = new HashMap<>();
    bound.forEach((key, value) -> object.put(
        key.toString(), value instanceof Map<?, ?> nested ? objectOrList(nested) : value));
    return object;
  }

  /** Spring binds a nested list as a map from its indexes. */
  private static Object objectOrList(Map<?, ?> bound) {
    Map<String, Object> object = object(bound);
    List<String> indexes =
        IntStream.range(0, object.size()).mapToObj(Integer::toString).toList();
    return object.keySet().containsAll(indexes)
        ? indexes.stream().map(object::get).toList()
        : object;
  }

  /** Skips variables and system properties, as Spring does, because other programs also set them. */
  private static void rejectUnknown(Environment environment, Set<String> settings) {
    List<ConfigurationPropertyName> known = Stream.concat(
            settings.stream(), ClientProperties.NAMES.stream())
        .map(ConfigurationPropertyName::of)
        .toList();
    Set<ConfigurationPropertyName> unknown = new TreeSet<>();
    for (var source : ConfigurationPropertySources.get(environment)) {
      if (source instanceof IterableConfigurationPropertySource names
          && new UnboundElementsSourceFilter().apply(source)) {
        names.stream()
            .filter(ConfigurationPropertyName.of(ROOT)::isAncestorOf)
            .filter(
                name -> known.stream().noneMatch(key -> key.equals(name) || key.isAncestorOf(name)))
            .forEach(unknown::add);
      }
    }
    if (!unknown.isEmpty()) {
      throw new IllegalStateException(
          "unknown MISO properties " + unknown + "; check their names against docs/frameworks.md");
    }
  }
}
