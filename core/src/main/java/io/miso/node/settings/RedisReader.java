package io.miso.node.settings;

import com.typesafe.config.Config;
import io.miso.node.settings.NodeSettings.Redis;
import java.nio.file.Path;
import java.util.Optional;

/** Reads and checks the section {@code miso.redis}. */
final class RedisReader extends SectionReader {
  private static final String CERTIFICATE = "redis.tls.certificate";
  private static final String KEY = "redis.tls.key";
  private static final String CLIENT_BUFFER = "redis.client-buffer";
  private static final String TOTAL_BUFFER = "redis.total-buffer";
  private static final long MIN_CLIENT_BUFFER = 256 * 1024;
  private static final long MAX_CLIENT_BUFFER = 1024 * 1024 * 1024;

  RedisReader(Config miso) {
    super(miso);
  }

  Redis read() {
    long total = isAuto(TOTAL_BUFFER) ? Runtime.getRuntime().maxMemory() / 4 : bytes(TOTAL_BUFFER);
    long client = isAuto(CLIENT_BUFFER)
        ? Math.max(MIN_CLIENT_BUFFER, Math.min(MAX_CLIENT_BUFFER, total / 2))
        : bytes(CLIENT_BUFFER);
    if (client < MIN_CLIENT_BUFFER || client > Math.min(MAX_CLIENT_BUFFER, total)) {
      throw new InvalidSettingsException(
          CLIENT_BUFFER + " must be from 256 KiB to 1 GiB and at most " + TOTAL_BUFFER + ", not "
              + client + " bytes");
    }
    return new Redis(
        portOrOff("redis.port"),
        host("redis.host"),
        nonEmpty("redis.function"),
        tls(),
        count("redis.max-clients"),
        (int) client,
        total);
  }

  private boolean isAuto(String key) {
    return miso.getString(key).strip().equals("auto");
  }

  private Optional<Redis.Tls> tls() {
    Optional<Path> certificate = optionalPath(CERTIFICATE);
    Optional<Path> key = optionalPath(KEY);
    if (certificate.isPresent() != key.isPresent()) {
      throw new InvalidSettingsException(
          named(CERTIFICATE) + " and " + named(KEY) + " must be set together");
    }
    return certificate.map(present -> new Redis.Tls(present, key.orElseThrow()));
  }
}
