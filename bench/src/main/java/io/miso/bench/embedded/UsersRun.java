package io.miso.bench.embedded;

import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Ports;
import io.miso.bench.comparison.Wait;
import io.miso.bench.embedded.Member.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The figures of one store on two new JVMs.
 *
 * @param perSecond of both JVMs together
 * @param heapMegabytes of one JVM, after a collection under load
 * @param emptyReads the measured reads that did not find their user
 */
record UsersRun(
    double perSecond,
    double cpuMicros,
    double heapMegabytes,
    double creationSeconds,
    double emptyReads) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /** Lets the compilers finish the work of the start. */
  private static final Duration PAUSE = Duration.ofSeconds(2);

  /** Counted from the first write, so that a store that creates its users faster is not measured on a younger JVM. */
  private static final Duration LOAD_START = Duration.ofSeconds(45);

  private record Sample(long nanos, long operations, long emptyReads, long cpuNanos) {
    static Sample of(List<MeasuredProcess> members) {
      long operations = ask(members, Command.OPERATIONS).getSum();
      return new Sample(
          System.nanoTime(),
          operations,
          ask(members, Command.EMPTY_READS).getSum(),
          members.stream().mapToLong(member -> member.cpu().toNanos()).sum());
    }
  }

  /** Fails if an operation fails, or if the JVMs do not end with the same profiles. */
  static UsersRun of(Store store, UsersOptions options) throws Exception {
    int seedPort = Ports.free();
    try (MeasuredProcess first = start(store, seedPort, seedPort, options);
        MeasuredProcess second = start(store, Ports.free(), seedPort, options)) {
      List<MeasuredProcess> members = List.of(first, second);
      Wait.until(
          "the JVMs are connected",
          POLL_INTERVAL,
          () -> ask(members, Command.HAS_PEER).getMin() > 0);
      Thread.sleep(PAUSE.toMillis());
      UsersRun run = measure(members, options);
      Wait.until("both JVMs have the same profiles", POLL_INTERVAL, () -> {
        LongSummaryStatistics digests = ask(members, Command.DIGEST);
        return digests.getMin() != Member.INCOMPLETE && digests.getMin() == digests.getMax();
      });
      return run;
    }
  }

  private static UsersRun measure(List<MeasuredProcess> members, UsersOptions options)
      throws InterruptedException {
    double creationNanos = ask(members, Command.CREATE_USERS).getAverage();
    TimeUnit.NANOSECONDS.sleep(LOAD_START.toNanos() - (long) creationNanos);
    ask(members, Command.START_LOAD);
    TimeUnit.SECONDS.sleep(options.warmup());
    Sample before = Sample.of(members);
    TimeUnit.SECONDS.sleep(options.seconds());
    Sample after = Sample.of(members);
    double heapBytes = ask(members, Command.HEAP_BYTES).getAverage();
    ask(members, Command.STOP_LOAD);
    double operations = (double) (after.operations() - before.operations());
    return new UsersRun(
        operations * 1e9 / (after.nanos() - before.nanos()),
        (after.cpuNanos() - before.cpuNanos()) / 1e3 / operations,
        heapBytes / (1 << 20),
        creationNanos / 1e9,
        (double) (after.emptyReads() - before.emptyReads()));
  }

  private static MeasuredProcess start(Store store, int port, int seedPort, UsersOptions options)
      throws IOException {
    List<String> command = MeasuredProcess.java(
        store.jvmOptions(),
        Member.class,
        store.name(),
        Integer.toString(port),
        Integer.toString(seedPort),
        Integer.toString(options.users()));
    return MeasuredProcess.start(
        store.label, new ProcessBuilder(command), Pattern.compile(Member.READY));
  }

  /** Runs a command on all members at the same time. */
  private static LongSummaryStatistics ask(List<MeasuredProcess> members, Command command) {
    try {
      for (MeasuredProcess member : members) {
        member.send(command.name());
      }
      LongSummaryStatistics responses = new LongSummaryStatistics();
      for (MeasuredProcess member : members) {
        responses.accept(Long.parseLong(member.responseTo(command.name())));
      }
      return responses;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
