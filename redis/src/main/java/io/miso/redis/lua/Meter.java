package io.miso.redis.lua;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the limits on time and memory. Allocations are added up. If the sum exceeds the limit, a {@link Census} replaces it by the memory that is
 * still reachable, so garbage does not count.
 */
public final class Meter {

  private static final int STEPS_PER_CLOCK_READ = 256;
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final LongSupplier nanoTime;
  private final Consumer<Census> roots;
  private @Nullable LongConsumer observer;
  private long maxBytes;
  private long startNanos;
  private long maxMillis = Long.MAX_VALUE;
  private long stepsUntilClockRead;
  private long estimate;
  private long nextCensusAt;
  private int censuses;

  /** The bytes that the current instruction has allocated. Only Java variables may refer to them, so a census can miss them. */
  private long unrooted;

  /** The bytes that the host keeps for the current run. */
  private long keptByHost;

  Meter(LongSupplier nanoTime, long maxBytes, Consumer<Census> roots) {
    this.nanoTime = nanoTime;
    this.maxBytes = maxBytes;
    this.roots = roots;
    nextCensusAt = maxBytes;
  }

  public void setMaxBytes(long bytes) {
    nextCensusAt += bytes - maxBytes;
    maxBytes = bytes;
  }

  /** Starts the time limit of a run. */
  public void start(Duration limit) {
    start(limit, nanoTime.getAsLong());
  }

  /** Starts a run whose time counts from an earlier reading of the clock. */
  public void start(Duration limit, long sinceNanos) {
    startNanos = sinceNanos;
    maxMillis = limit.toMillis();
    unrooted = 0;
    keptByHost = 0;
  }

  /** Runs a body, and passes the elapsed milliseconds to an observer at each check of the time. The observer can end the run with an exception. */
  public <T> T observed(LongConsumer next, Supplier<T> body) {
    observer = next;
    try {
      return body.get();
    } finally {
      observer = null;
    }
  }

  /** Returns the time of a monotonic clock in seconds. */
  public double seconds() {
    return nanoTime.getAsLong() / 1e9;
  }

  void beginInstruction() {
    unrooted = 0;
    work(1);
  }

  /** Accounts for work, in units of about one instruction. */
  public void work(long steps) {
    stepsUntilClockRead -= steps;
    if (stepsUntilClockRead < 0) {
      checkTime();
    }
  }

  public void checkTime() {
    stepsUntilClockRead = STEPS_PER_CLOCK_READ;
    long elapsedMs = (nanoTime.getAsLong() - startNanos) / NANOS_PER_MILLI;
    if (elapsedMs >= maxMillis) {
      throw new LimitExceededException(
          LimitExceededException.Limit.TIME, "it ran for more than " + maxMillis + " ms");
    }
    if (observer != null) {
      observer.accept(elapsedMs);
    }
  }

  /** Accounts for memory. Call this before the allocation. */
  public void allocate(long bytes) {
    estimate += bytes;
    unrooted += bytes;
    if (estimate > nextCensusAt) {
      long used = reachableBytes() + unrooted + keptByHost;
      if (used > maxBytes) {
        throw new LimitExceededException(
            LimitExceededException.Limit.MEMORY,
            "it needed more than " + maxBytes + " bytes of memory");
      }
      estimate = used;
      // The margin keeps a script that stays just below the limit from causing a census per
      // allocation.
      nextCensusAt = Math.max(maxBytes, used + maxBytes / 8);
    }
    work(1 + bytes / HeapObject.OBJECT_BYTES);
  }

  /** Accounts for memory outside of Lua values that stays in use until the run ends. */
  public void allocateForRun(long bytes) {
    allocate(bytes);
    keptByHost += bytes;
  }

  public void allocateString(long length) {
    allocate(Census.STRING_BYTES + length);
  }

  /** Accounts for a new string whose length was bounded already, and returns it. */
  public String counted(String string) {
    allocateString(string.length());
    return string;
  }

  /** Returns an upper estimate of the memory in use. */
  public long estimatedBytes() {
    return estimate;
  }

  /** Returns the memory that is reachable. This takes time linear in the result. */
  public long reachableBytes() {
    Census census = new Census(++censuses);
    roots.accept(census);
    long reachable = census.total();
    estimate = reachable + keptByHost;
    return reachable;
  }
}
