package io.miso.node.settings;

import com.typesafe.config.Config;
import io.miso.grpc.node.v1.TriggerSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Reads and checks the section {@code miso.triggers}. */
final class TriggerReader extends SectionReader {
  private static final String DEFINITIONS = "triggers.definitions";
  private static final List<String> KEYS = List.of(
      "function",
      "keys",
      "objects",
      "url",
      "secret",
      "secret-file",
      "format",
      "batch",
      "consume",
      "existing",
      "concurrency",
      "timeout",
      "attempts");

  private final String usualSecret;

  TriggerReader(Config miso) {
    super(miso);
    this.usualSecret = miso.getString("triggers.secret");
  }

  NodeSettings.Triggers read() {
    Map<String, TriggerSpec> definitions = new TreeMap<>();
    for (String name : miso.getObject(DEFINITIONS).keySet()) {
      try {
        TriggerSpecs.checkName(name);
        definitions.put(name, TriggerSpecs.checked(spec(DEFINITIONS + "." + name)));
      } catch (IllegalArgumentException e) {
        throw new InvalidSettingsException(
            named(DEFINITIONS) + ", trigger '" + SettingsReview.quotable(name) + "': "
                + e.getMessage(),
            e);
      }
    }
    if (definitions.size() > TriggerSpecs.MAX_TRIGGERS) {
      throw new InvalidSettingsException(
          named(DEFINITIONS) + " may have at most " + TriggerSpecs.MAX_TRIGGERS + " triggers");
    }
    return new NodeSettings.Triggers(
        Collections.unmodifiableMap(definitions),
        flag("triggers.deliver"),
        optionalPath("triggers.ca-file"),
        positive("triggers.max-backoff"),
        positive("triggers.gap-timeout"),
        bytes("triggers.max-event-bytes"));
  }

  private TriggerSpec spec(String path) {
    for (String key : miso.getObject(path).keySet()) {
      if (!KEYS.contains(key)) {
        throw new IllegalArgumentException(
            "the key '" + SettingsReview.quotable(key) + "' is not one of "
                + String.join(", ", KEYS) + "; did you mean " + NearestName.of(key, KEYS) + "?");
      }
    }
    long timeoutMs = optional(path + ".timeout", this::positive, Duration.ZERO).toMillis();
    if (timeoutMs > 0
        && timeoutMs < 100
        && SettingsReview.lacksUnit(miso.getValue(path + ".timeout"))) {
      // The command line reads such a number as seconds. As milliseconds, it would fail every
      // request.
      throw new IllegalArgumentException("the timeout needs a unit, as in " + timeoutMs + "s");
    }
    return TriggerSpec.newBuilder()
        .setFunction(optional(path + ".function", miso::getString, ""))
        .setKeys(optional(path + ".keys", miso::getString, ""))
        .setObjects(optional(path + ".objects", miso::getString, ""))
        .setUrl(optional(path + ".url", miso::getString, ""))
        .setSecret(secret(path))
        .setBinary(TriggerSpecs.isBinary(optional(path + ".format", miso::getString, "structured")))
        .setBatch(optional(path + ".batch", this::count, 0))
        .setConsume(optional(path + ".consume", this::flag, false))
        .setExisting(optional(path + ".existing", this::flag, false))
        .setConcurrency(optional(path + ".concurrency", this::count, 0))
        .setTimeoutMs((int) Math.min(Integer.MAX_VALUE, timeoutMs))
        .setAttempts(optional(path + ".attempts", this::count, 0))
        .build();
  }

  private String secret(String path) {
    Optional<Path> file = optional(path + ".secret-file", this::optionalPath, Optional.empty());
    if (file.isPresent()) {
      try {
        return TriggerSpecs.readSecret(file.get());
      } catch (IOException e) {
        throw new IllegalArgumentException("cannot read the secret-file: " + e, e);
      }
    }
    String secret = optional(path + ".secret", miso::getString, usualSecret).strip();
    if (secret.isEmpty()) {
      throw new IllegalArgumentException(
          "requests are signed, so set secret, secret-file or MISO_TRIGGER_SECRET");
    }
    return secret;
  }

  private <T> T optional(String key, Function<String, T> reader, T otherwise) {
    return miso.hasPath(key) ? reader.apply(key) : otherwise;
  }
}
