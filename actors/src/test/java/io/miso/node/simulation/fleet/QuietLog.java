package io.miso.node.simulation.fleet;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Keeps the warnings about the injected faults out of the output. */
final class QuietLog implements BeforeAllCallback, AfterAllCallback {
  private static final Logger NODES = (Logger) LoggerFactory.getLogger("io.miso");

  private @Nullable Level before;

  @Override
  public void beforeAll(ExtensionContext context) {
    before = NODES.getLevel();
    NODES.setLevel(Level.ERROR);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    NODES.setLevel(before);
  }
}
