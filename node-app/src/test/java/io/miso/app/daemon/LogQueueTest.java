package io.miso.app.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.AppenderBase;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class LogQueueTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  private final LoggerContext context = new LoggerContext();
  private final Reader reader = new Reader();

  /** Reads nothing before it is told to. */
  private static final class Reader extends AppenderBase<ILoggingEvent> {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final CountDownLatch asked = new CountDownLatch(1);
    private final CountDownLatch reads = new CountDownLatch(1);

    @Override
    protected void append(ILoggingEvent event) {
      asked.countDown();
      boolean interrupted = false;
      while (reads.getCount() > 0) { // as a write to a pipe, which is not to be interrupted
        try {
          reads.await();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
      lines.add(event.getFormattedMessage());
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private LogQueue queue(int lines) {
    context.setMDCAdapter(new LogbackMDCAdapter());
    reader.setContext(context);
    reader.start();
    LogQueue queue = new LogQueue(context, reader, lines);
    queue.start();
    return queue;
  }

  private void log(LogQueue queue, String message) {
    queue.doAppend(
        new LoggingEvent("test", context.getLogger("test"), Level.INFO, message, null, null));
  }

  @Test
  void linesThatNobodyReads_holdUpNobody_andAreCountedWhenSomebodyDoes() throws Exception {
    LogQueue queue = queue(2);
    log(queue, "first");
    reader.asked.await();
    for (int i = 0; i < 10; i++) {
      log(queue, "line " + i);
    }
    reader.reads.countDown();
    queue.finish(LONG);
    assertThat(reader.lines)
        .startsWith("first", "line 0", "line 1")
        .hasSize(4)
        .last()
        .asString()
        .startsWith("8 log lines were dropped");
  }

  @Test
  void atTheEnd_nothingIsLost_alsoWhatComesLater() {
    reader.reads.countDown();
    LogQueue queue = queue(1000);
    for (int i = 0; i < 1000; i++) {
      log(queue, "line " + i);
    }
    queue.finish(LONG);
    log(queue, "last");
    assertThat(reader.lines).hasSize(1001).last().isEqualTo("last");
  }
}
