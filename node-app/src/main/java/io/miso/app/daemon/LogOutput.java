package io.miso.app.daemon;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.FilterReply;
import io.miso.app.process.Exit;
import io.miso.app.terminal.Printable;
import io.miso.node.settings.NodeSettings.LogFormat;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.bridge.SLF4JBridgeHandler;

/**
 * Configures Logback from a node's settings: one line per event on standard output, written by a
 * separate thread. A file named by the system property {@code logback.configurationFile} takes
 * precedence.
 */
public final class LogOutput {
  private static final String OWN_CONFIGURATION = "logback.configurationFile";

  /** How long an exiting process waits for its last lines to be written. */
  private static final Duration LAST_LINES = Duration.ofSeconds(3);

  private LogOutput() {}

  /** Configures logging for interactive commands: only warnings and errors, on standard error. */
  public static void forCommands() {
    takeOverJdkLogging();
    if (System.getProperty(OWN_CONFIGURATION) == null) {
      LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
      reset(context, Level.WARN, console(context, text(context), "System.err"));
    }
  }

  /**
   * Configures logging for a node. At INFO and below, libraries log one level less verbosely.
   *
   * @param queue the number of lines that may wait for standard output
   */
  static void forNode(LogFormat format, String levelName, int queue) {
    takeOverJdkLogging();
    if (System.getProperty(OWN_CONFIGURATION) != null) {
      return;
    }
    Level level = Level.toLevel(levelName);
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    Encoder<ILoggingEvent> encoder = format == LogFormat.JSON ? json(context) : text(context);
    LogQueue lines = new LogQueue(context, console(context, encoder, "System.out"), queue);
    lines.start();
    Exit.onExit(() -> lines.finish(LAST_LINES));
    reset(context, ofLibraries(level), lines);
    context.getLogger("io.miso").setLevel(level);
  }

  /** Drops all lines of the threads whose names start with a prefix. */
  static void mute(String threadPrefix) {
    TurboFilter filter = new TurboFilter() {
      @Override
      public FilterReply decide(
          Marker marker,
          ch.qos.logback.classic.Logger logger,
          Level level,
          String format,
          Object[] arguments,
          Throwable failure) {
        return Thread.currentThread().getName().startsWith(threadPrefix)
            ? FilterReply.DENY
            : FilterReply.NEUTRAL;
      }
    };
    filter.start();
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context.addTurboFilter(filter);
    }
  }

  static Level ofLibraries(Level level) {
    if (level == Level.TRACE) {
      return Level.DEBUG;
    }
    if (level == Level.DEBUG) {
      return Level.INFO;
    }
    return level == Level.INFO ? Level.WARN : level;
  }

  /**
   * Routes JDK logging, which grpc-java uses, to Logback. It would otherwise go to standard error.
   */
  private static void takeOverJdkLogging() {
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
  }

  private static Appender<ILoggingEvent> console(
      LoggerContext context, Encoder<ILoggingEvent> encoder, String target) {
    ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
    appender.setContext(context);
    appender.setTarget(target);
    appender.setEncoder(encoder);
    appender.start();
    return appender;
  }

  private static void reset(LoggerContext context, Level level, Appender<ILoggingEvent> appender) {
    context.reset();
    ch.qos.logback.classic.Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(level);
    root.addAppender(appender);
    // These log a stack trace at every attempt for errors that the failed bind or call reports
    // anyway.
    context.getLogger("akka.io.TcpListener").setLevel(Level.OFF);
    context.getLogger("io.grpc.internal.ManagedChannelImpl").setLevel(Level.OFF);
    // MicroRaft warns of every step of an election. The voters log the results.
    context.getLogger("io.microraft").setLevel(Level.ERROR);
    // Its debug log has whole requests of triggers, with the credentials of URLs and proxies.
    context.getLogger("org.apache.hc").setLevel(Level.ERROR);
    // Logs clients rejected at the peer port, which the node logs itself.
    context.getLogger("akka.stream.impl.io.TLSActor").setLevel(Level.OFF);
    // Warns on a machine that has no network yet. Nothing here needs a hardware address.
    context
        .getLogger("io.grpc.netty.shaded.io.netty.util.internal.MacAddressUtil")
        .setLevel(Level.OFF);
  }

  private static Encoder<ILoggingEvent> text(LoggerContext context) {
    PatternLayout layout = new PatternLayout();
    layout.setContext(context);
    layout.getInstanceConverterMap().put("line", OneLine::new);
    layout.setPattern("%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}: %line%n");
    layout.start();
    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setContext(context);
    encoder.setLayout(layout);
    encoder.start();
    return encoder;
  }

  /** Escapes line breaks in a message, because it may contain names chosen by clients and peers. */
  static final class OneLine extends ClassicConverter {
    @Override
    public String convert(ILoggingEvent event) {
      return Printable.of(event.getFormattedMessage());
    }
  }

  private static Encoder<ILoggingEvent> json(LoggerContext context) {
    JsonEncoder encoder = new JsonEncoder();
    encoder.setContext(context);
    encoder.setWithSequenceNumber(false);
    encoder.setWithNanoseconds(false);
    encoder.setWithContext(false);
    encoder.setWithMessage(false);
    encoder.setWithArguments(false);
    encoder.setWithMDC(false);
    encoder.setWithFormattedMessage(true);
    encoder.start();
    return encoder;
  }
}
