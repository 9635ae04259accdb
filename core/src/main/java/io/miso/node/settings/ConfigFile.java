package io.miso.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOriginFactory;
import com.typesafe.config.ConfigParseOptions;
import io.miso.surroundings.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses a settings file with {@link TextFile}, because the library itself reads only UTF-8. */
final class ConfigFile {
  private static final int MAX_BYTES = 16 << 20;

  private ConfigFile() {}

  /** @throws ConfigException if the file cannot be read or parsed */
  static Config parse(Path file) {
    try {
      return ConfigFactory.parseString(
          TextFile.read(file, MAX_BYTES),
          ConfigParseOptions.defaults()
              .setSyntaxFromFilename(file.toString())
              .setOriginDescription(file.toString())
              .setIncluder(new Siblings(file, null)));
    } catch (IOException e) {
      throw new ConfigException.IO(
          ConfigOriginFactory.newSimple(file.toString()),
          e.getClass().getSimpleName() + ": " + e.getMessage(),
          e);
    }
  }

  /** Resolves {@code include "name"} relative to the including file, as the library does. */
  private record Siblings(Path file, @Nullable ConfigIncluder fallback) implements ConfigIncluder {
    @Override
    public ConfigIncluder withFallback(ConfigIncluder other) {
      return new Siblings(file, other);
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String name) {
      return List.of("", ".conf", ".json", ".properties").stream()
          .map(extension -> file.resolveSibling(name + extension))
          .filter(Files::isRegularFile)
          .map(sibling -> parse(sibling).root())
          .reduce(ConfigObject::withFallback)
          .orElseGet(() ->
              fallback == null ? ConfigFactory.empty().root() : fallback.include(context, name));
    }
  }
}
