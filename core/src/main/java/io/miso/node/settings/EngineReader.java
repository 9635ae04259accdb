package io.miso.node.settings;

import com.typesafe.config.Config;
import io.miso.node.settings.NodeSettings.Engine;
import java.time.Duration;

/** Reads and checks the section {@code miso.engine}. */
final class EngineReader extends SectionReader {
  private static final String EVENT_LOOPS = "engine.event-loops";
  private static final String ACTIVATE_AFTER = "engine.activate-after";

  private static final String WARM_UP = "engine.warm-up";
  private static final Duration AUTO_WARM_UP = Duration.ofSeconds(30);
  private static final int MAX_EVENT_LOOPS = 64;
  private static final int MAX_AUTOMATIC_EVENT_LOOPS = 8;
  private static final int AUTO_ACTIVATE_AFTER = 64;
  private static final int MAX_ACTIVATE_AFTER = 1_000_000;

  EngineReader(Config miso) {
    super(miso);
  }

  Engine read() {
    int eventLoops = miso.getString(EVENT_LOOPS).strip().equals("auto")
        ? eventLoopsFor(Runtime.getRuntime().availableProcessors())
        : upTo(MAX_EVENT_LOOPS, EVENT_LOOPS, "auto or a whole number");
    boolean isAuto = miso.getString(WARM_UP).strip().equals("auto");
    boolean activatesOnWrite = miso.getString(ACTIVATE_AFTER).strip().equals("auto");
    return new Engine(
        eventLoops,
        activatesOnWrite
            ? AUTO_ACTIVATE_AFTER
            : upTo(MAX_ACTIVATE_AFTER, ACTIVATE_AFTER, "auto or a whole number"),
        isAuto ? AUTO_WARM_UP : warmUp(),
        !isAuto,
        activatesOnWrite);
  }

  private Duration warmUp() {
    String text = miso.getString(WARM_UP).strip();
    Duration limit = text.equals("off") ? Duration.ZERO : positive(WARM_UP);
    if (limit.compareTo(Duration.ofMinutes(1)) > 0) {
      throw new InvalidSettingsException(
          named(WARM_UP) + " must be auto, off or at most 1 minute, not '" + text + "'");
    }
    return limit;
  }

  /** Returns the value of {@code auto}, which leaves half of the cores to I/O and to functions. */
  static int eventLoopsFor(int cores) {
    return Math.max(1, Math.min(cores / 2, MAX_AUTOMATIC_EVENT_LOOPS));
  }

  private int upTo(int max, String key, String expected) {
    String text = miso.getString(key).strip();
    int value = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
    if (value < 1 || value > max) {
      throw new InvalidSettingsException(
          named(key) + " must be " + expected + " from 1 to " + max + ", not '" + text + "'");
    }
    return value;
  }
}
