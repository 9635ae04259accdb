package io.miso.app.daemon;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes log lines on a separate thread, so that the node keeps running if nothing reads its
 * output. Lines that do not fit into the queue are dropped, and their number is logged.
 */
final class LogQueue extends UnsynchronizedAppenderBase<ILoggingEvent> {
  private final Appender<ILoggingEvent> output;
  private final BlockingQueue<ILoggingEvent> waiting;
  private final AtomicLong dropped = new AtomicLong();
  private final Thread writer = new Thread(this::write, "log");

  /** @param lines the capacity of the queue */
  LogQueue(LoggerContext context, Appender<ILoggingEvent> output, int lines) {
    setContext(context);
    this.output = output;
    this.waiting = new ArrayBlockingQueue<>(lines);
    writer.setDaemon(true);
  }

  @Override
  public void start() {
    super.start();
    writer.start();
  }

  /**
   * Writes the queued lines, waiting at most for the limit if the output is blocked. Later lines
   * are written by the threads that log them.
   */
  void finish(Duration limit) {
    writer.interrupt();
    try {
      writer.join(limit.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  protected void append(ILoggingEvent event) {
    event.prepareForDeferredProcessing();
    if (!writer.isAlive()) {
      output.doAppend(event);
    } else if (!waiting.offer(event)) {
      dropped.incrementAndGet();
    }
  }

  private void write() {
    try {
      while (true) {
        write(waiting.take());
      }
    } catch (InterruptedException ending) {
      for (@Nullable ILoggingEvent next = waiting.poll(); next != null; next = waiting.poll()) {
        write(next);
      }
    }
  }

  private void write(ILoggingEvent event) {
    output.doAppend(event);
    long lost = waiting.isEmpty() ? dropped.getAndSet(0) : 0;
    if (lost > 0) {
      output.doAppend(new LoggingEvent(
          LogQueue.class.getName(),
          ((LoggerContext) getContext()).getLogger(LogOutput.class),
          Level.WARN,
          lost + " log lines were dropped because standard output was blocked",
          null,
          null));
    }
  }
}
