package io.miso.node.settings;

import com.typesafe.config.Config;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.surroundings.Address;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;

/** Reads values of the section {@code miso}. Errors name the key as the user wrote it. */
abstract class SectionReader {
  final Config miso;

  SectionReader(Config miso) {
    this.miso = miso;
  }

  final String nonEmpty(String key) {
    String value = miso.getString(key).strip();
    if (value.isEmpty()) {
      throw new InvalidSettingsException(named(key) + " must not be empty");
    }
    return value;
  }

  /** Returns the key with the environment variables that set it. */
  static String named(String key) {
    List<String> variables = NodeEnvironment.variablesOf("miso." + key);
    return variables.isEmpty() ? key : key + " (" + String.join(", ", variables) + ")";
  }

  final String host(String key) {
    try {
      return Address.host(nonEmpty(key));
    } catch (IllegalArgumentException e) {
      throw new InvalidSettingsException(named(key) + ": " + e.getMessage(), e);
    }
  }

  /** Reads a list of {@code host:port} addresses, without repetitions. */
  final List<Seed> seeds(String key) {
    try {
      return miso.getStringList(key).stream().map(Seed::parse).distinct().toList();
    } catch (InvalidSettingsException e) {
      throw new InvalidSettingsException(named(key) + ": " + e.getMessage(), e);
    }
  }

  final int percent(String key, int least) {
    String text = miso.getString(key).strip();
    try {
      int percent = text.endsWith("%")
          ? Integer.parseInt(text.substring(0, text.length() - 1).strip())
          : 0;
      if (percent >= least && percent <= 100) {
        return percent;
      }
    } catch (NumberFormatException e) {
      // Reported below, like any other invalid percentage.
    }
    throw new InvalidSettingsException(
        key + " must be a percentage from " + least + "% to 100%, not '" + text + "'");
  }

  final boolean flag(String key) {
    String text = miso.getString(key).strip();
    if (!text.equals("true") && !text.equals("false")) {
      throw new InvalidSettingsException(named(key) + " must be true or false, not '" + text + "'");
    }
    return text.equals("true");
  }

  final int port(String key) {
    int value = miso.getInt(key);
    if (value < 0 || value > 65535) {
      throw new InvalidSettingsException(named(key) + " must be from 0 to 65535, not " + value);
    }
    return value;
  }

  final OptionalInt portOrOff(String key) {
    String text = miso.getString(key).strip();
    if (text.equals("off")) {
      return OptionalInt.empty();
    }
    if (!text.matches("[0-9]{1,5}")) {
      throw new InvalidSettingsException(
          named(key) + " must be off or from 0 to 65535, not '" + text + "'");
    }
    return OptionalInt.of(port(key));
  }

  /** Returns an absolute path, or nothing for the empty string. */
  final Optional<Path> optionalPath(String key) {
    String text = miso.getString(key).strip();
    try {
      return text.isEmpty() ? Optional.empty() : Optional.of(Path.of(text).toAbsolutePath());
    } catch (InvalidPathException e) {
      throw new InvalidSettingsException(named(key) + ": " + e.getMessage(), e);
    }
  }

  final int count(String setting) {
    String key = RenamedSettings.keyInUse(miso, setting);
    int value = miso.getInt(key);
    if (value < 1) {
      throw new InvalidSettingsException(key + " must be at least 1, not " + value);
    }
    return value;
  }

  final long bytes(String key) {
    long value = miso.getBytes(key);
    if (value < 1) {
      throw new InvalidSettingsException(key + " must be at least 1 byte, not " + value);
    }
    return value;
  }

  final Duration positive(String setting) {
    String key = RenamedSettings.keyInUse(miso, setting);
    Duration value = miso.getDuration(key);
    if (value.isNegative() || value.isZero()) {
      throw new InvalidSettingsException(
          key + " must be a duration above 0, not '" + miso.getString(key) + "'");
    }
    return value;
  }

  /** Reads an enum constant, which the configuration spells in lower case with hyphens. */
  final <E extends Enum<E>> E choice(String key, Class<E> type) {
    String text = miso.getString(key).strip();
    for (E constant : type.getEnumConstants()) {
      if (written(constant).equals(text)) {
        return constant;
      }
    }
    List<String> accepted = java.util.Arrays.stream(type.getEnumConstants())
        .map(SectionReader::written)
        .toList();
    throw new InvalidSettingsException(
        named(key) + " must be one of " + String.join(", ", accepted) + ", not '" + text + "'");
  }

  private static String written(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
