package io.miso.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.miso.node.settings.NodeSettings.Storage;
import io.miso.node.settings.NodeSettings.Storage.Mode;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Reads the storage settings. */
final class StorageReader extends SectionReader {
  private static final String MODE = "storage.mode";
  private static final String DIRECTORY = "storage.directory";
  private static final String TAKE_OVER = "storage.take-over";
  private static final String MEMORY = "storage.memory";
  private static final String QUOTAS = "storage.quotas";
  private static final long MIN_QUOTA_BYTES = 1_000_000;
  private static final String EXPORTS = "export-dir";
  private static final long MIN_MEMORY_BYTES = 8 << 20;

  private static final Path NOWHERE = Path.of("");

  private final Supplier<Path> usual;

  /**
   * @param usual supplies the default directory, or an empty path to keep data in memory by default
   */
  StorageReader(Config miso, Supplier<Path> usual) {
    super(miso);
    this.usual = usual;
  }

  Storage storage() {
    Path directory = directory();
    Mode mode = mode(directory.equals(NOWHERE) ? Mode.NONE : Mode.ASYNC);
    if (mode != Mode.NONE && directory.equals(NOWHERE)) {
      throw new InvalidSettingsException(named(DIRECTORY) + " must be set if " + named(MODE)
          + " is " + text(MODE) + ". Set a data directory, or use mode none.");
    }
    Duration interval = positive("storage.interval");
    Duration takeOver = takeOver();
    long memory = memory();
    Map<String, Long> quotas = quotas();
    return mode == Mode.NONE
        ? new Storage(mode, NOWHERE, interval, Duration.ZERO, memory)
        : new Storage(mode, directory, interval, takeOver, memory, quotas);
  }

  private Map<String, Long> quotas() {
    Map<String, Long> quotas = new HashMap<>();
    for (String pair : miso.getStringList(QUOTAS)) {
      int sign = pair.lastIndexOf('=');
      String function = pair.substring(0, Math.max(0, sign)).strip();
      String invalid = named(QUOTAS)
          + " must list pairs such as cache=2GiB, each of at least 1 MB, not '" + pair + "'";
      long bytes;
      try {
        bytes = ConfigFactory.parseMap(Map.of("size", pair.substring(sign + 1))).getBytes("size");
      } catch (ConfigException e) {
        throw new InvalidSettingsException(
            invalid + "; the units are kB, MB, GB, KiB, MiB and GiB", e);
      }
      if (function.isEmpty() || bytes < MIN_QUOTA_BYTES) {
        throw new InvalidSettingsException(invalid);
      }
      if (quotas.put(function, bytes) != null) {
        throw new InvalidSettingsException(
            named(QUOTAS) + " has two quotas for function '" + function + "'");
      }
    }
    return Map.copyOf(quotas);
  }

  private long memory() {
    long bytes = bytes(MEMORY);
    if (bytes < MIN_MEMORY_BYTES) {
      throw new InvalidSettingsException(
          named(MEMORY) + " must be at least 8 MiB, not " + bytes + " bytes");
    }
    return bytes;
  }

  private Duration takeOver() {
    Duration within = positive("storage.take-over-within");
    return flag(TAKE_OVER) ? within : Duration.ZERO;
  }

  /** Returns the directory for data that the node cannot keep; by default, the data directory. */
  Path exportDirectory() {
    return text(EXPORTS).isEmpty() ? directory().toAbsolutePath() : path(EXPORTS);
  }

  private Mode mode(Mode usualMode) {
    return switch (text(MODE)) {
      case "" -> usualMode;
      case "none" -> Mode.NONE;
      case "async" -> Mode.ASYNC;
      case "sync" -> Mode.SYNC;
      default ->
        throw new InvalidSettingsException(
            named(MODE) + " must be none, async or sync, not '" + text(MODE) + "'");
    };
  }

  private Path directory() {
    if (!text(DIRECTORY).isEmpty()) {
      return path(DIRECTORY);
    }
    return text(MODE).equals("none") ? NOWHERE : usual.get();
  }

  private Path path(String key) {
    try {
      return Path.of(text(key)).toAbsolutePath();
    } catch (InvalidPathException e) {
      throw new InvalidSettingsException(
          named(key) + " '" + text(key) + "' is not a valid path: " + e.getReason(), e);
    }
  }

  private String text(String key) {
    return miso.getString(key).strip();
  }
}
