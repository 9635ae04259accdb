package io.miso.redis.context;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** The counters of the server. Only the databases' event loop changes them; any thread can read them. */
public final class Statistics {

  /** Scripts can invent error codes, so further codes are not counted separately. */
  private static final int MAX_ERROR_CODES = 128;

  private static final int MAX_ERROR_CODE_CHARS = 32;

  /** A counter or gauge with a single writer. */
  public static final class Count {
    private final AtomicLong value = new AtomicLong();

    public long get() {
      return value.getOpaque();
    }

    public void add(long amount) {
      value.setOpaque(value.getPlain() + amount);
    }

    public void raiseTo(long minimum) {
      value.setOpaque(Math.max(value.getPlain(), minimum));
    }

    private void reset() {
      value.setOpaque(0);
    }
  }

  /**
   * The counters of one command.
   *
   * @param rejected calls that were refused before they ran; not part of {@code calls}
   * @param failed calls that ran and returned an error
   * @param durations of the calls outside {@code EXEC} and scripts
   */
  public record OfCommand(Count calls, Count rejected, Count failed, Durations durations) {}

  public final Count connectedClients = new Count();
  public final Count blockedClients = new Count();
  public final Count watchingClients = new Count();
  public final Count watchedKeys = new Count();
  public final Count blockingKeys = new Count();

  /** The keys whose deletion ends a blocked command. */
  public final Count requiredBlockingKeys = new Count();

  /** The heap usage of all clients' input and output. */
  public final Count bufferedBytes = new Count();

  /** The highest live heap size at the end of any second. */
  public final Count peakHeapBytes = new Count();

  public final Count acceptedConnections = new Count();
  public final Count rejectedConnections = new Count();

  /** Clients that were disconnected because of a limit on buffers. */
  public final Count evictedClients = new Count();

  public final Count commands = new Count();
  public final Count errors = new Count();
  public final Count hits = new Count();
  public final Count misses = new Count();

  /** Committed changes to keys. */
  public final Count changes = new Count();

  public final Count expiredKeys = new Count();
  public final Count expiredFields = new Count();

  /** Popped elements that this node has returned to their lists. */
  public final Count requeuedElements = new Count();

  public final Count inputBytes = new Count();
  public final Count outputBytes = new Count();

  private final Map<String, OfCommand> byCommand = new ConcurrentHashMap<>();
  private final Map<String, Count> byErrorCode = new ConcurrentHashMap<>();
  private final Count commandsBeforeReset = new Count();

  /** Returns the number of commands, including those before a {@link #reset}. */
  public long commandsSinceStart() {
    return commandsBeforeReset.get() + commands.get();
  }

  /** Returns the counters of a command, by its name in the table. */
  public OfCommand of(String command) {
    return byCommand.computeIfAbsent(
        command, name -> new OfCommand(new Count(), new Count(), new Count(), new Durations()));
  }

  /** Returns the numbers of error replies by code, such as {@code WRONGTYPE}, sorted. */
  public Map<String, Long> errorsByCode() {
    Map<String, Long> counts = new TreeMap<>();
    byErrorCode.forEach((code, count) -> counts.put(code, count.get()));
    return counts;
  }

  /** Counts an error reply. */
  public void countError(String text) {
    errors.add(1);
    int end = text.indexOf(' ');
    String code = end <= 0 || end > MAX_ERROR_CODE_CHARS ? "ERR" : text.substring(0, end);
    if (byErrorCode.size() < MAX_ERROR_CODES || byErrorCode.containsKey(code)) {
      byErrorCode.computeIfAbsent(code, absent -> new Count()).add(1);
    }
  }

  /** Sets the counters to zero, as {@code CONFIG RESETSTAT} does. The gauges and {@link #changes} keep their values. */
  public void reset() {
    commandsBeforeReset.add(commands.get());
    Stream.of(
            acceptedConnections,
            rejectedConnections,
            evictedClients,
            commands,
            errors,
            hits,
            misses,
            expiredKeys,
            expiredFields,
            requeuedElements,
            inputBytes,
            outputBytes)
        .forEach(Count::reset);
    byCommand.values().stream()
        .flatMap(each -> Stream.of(each.calls, each.rejected, each.failed))
        .forEach(Count::reset);
    byCommand.values().forEach(each -> each.durations.reset());
    byErrorCode.clear();
  }
}
