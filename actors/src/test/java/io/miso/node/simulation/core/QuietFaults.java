package io.miso.node.simulation.core;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.miso.node.engine.replica.ReplicaUpdater;
import io.miso.node.identity.HybridClock;
import io.miso.node.runtime.AgreedClock;
import io.miso.node.storage.Committing;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Keeps the simulated full and damaged disks, wrong clocks and outdated replicas out of the log. */
final class QuietFaults implements BeforeAllCallback, AfterAllCallback {
  @Override
  public void beforeAll(ExtensionContext context) {
    setLevel(Level.OFF);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    setLevel(null);
  }

  static void setLevel(@Nullable Level level) {
    for (Class<?> source :
        List.of(Committing.class, AgreedClock.class, HybridClock.class, ReplicaUpdater.class)) {
      ((Logger) LoggerFactory.getLogger(source)).setLevel(level);
    }
    ((Logger) LoggerFactory.getLogger("io.miso.node.storage.Recovery")).setLevel(level);
  }
}
