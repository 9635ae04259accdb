package io.miso.testing.operator;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/** Records the operator's steps and the nodes' warnings with their virtual times. With {@code -Dmiso.log=INFO}, it records that level too. */
final class Timeline extends TurboFilter implements AutoCloseable {
  private static final int MAX_MESSAGE_LENGTH = 200;

  private final LongSupplier clock;
  private final long startMs;
  private final List<String> lines = new ArrayList<>();
  private @Nullable Throwable failedAssertion;

  Timeline(LongSupplier clock) {
    this.clock = clock;
    this.startMs = clock.getAsLong();
    context().addTurboFilter(this);
  }

  String timestamped(String event) {
    return String.format(Locale.ROOT, "%9.3f s  %s", (clock.getAsLong() - startMs) / 1000.0, event);
  }

  synchronized void add(String event) {
    lines.add(timestamped(event));
  }

  /** Fails if a supervisor has logged the violation of a node's own invariant. */
  synchronized void checkAssertions() {
    if (failedAssertion != null) {
      throw new AssertionError("an assertion failed in a node", failedAssertion);
    }
  }

  @Override
  public synchronized FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] parameters,
      @Nullable Throwable failure) {
    if (format == null || !level.isGreaterOrEqual(logger.getEffectiveLevel())) {
      return FilterReply.NEUTRAL;
    }
    FormattingTuple formatted = MessageFormatter.arrayFormat(format, parameters);
    String message = formatted.getMessage();
    Throwable cause = failure == null ? formatted.getThrowable() : failure;
    add("    " + level + " " + message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH))
        + (cause == null ? "" : " " + cause));
    if (cause instanceof AssertionError && failedAssertion == null) {
      failedAssertion = cause;
    }
    return FilterReply.DENY;
  }

  @Override
  public synchronized String toString() {
    return String.join("\n", lines);
  }

  @Override
  public void close() {
    context().getTurboFilterList().remove(this);
  }

  private static LoggerContext context() {
    return (LoggerContext) LoggerFactory.getILoggerFactory();
  }
}
