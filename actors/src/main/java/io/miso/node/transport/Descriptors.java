package io.miso.node.transport;

import com.sun.management.UnixOperatingSystemMXBean;
import io.miso.node.identity.NodeClock;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the process's file descriptors. If none is left, no connection can be accepted, and Akka
 * silently retries in a busy loop. Connections therefore leave some descriptors free. A few more
 * are held in reserve and released if other code uses up the rest, so that new connections can
 * still be accepted and rejected. Thread-safe.
 */
public final class Descriptors {

  /** The process's descriptor usage, as reported by the operating system. */
  interface Usage {
    long most();

    /** Returns at least {@link #most} if no descriptor is left to count them with. */
    long open();
  }

  private static final Logger log = LoggerFactory.getLogger(Descriptors.class);
  private static final int HELD = 4;

  /** At most one in this many descriptors stays free, so connections get most of a low limit. */
  private static final int LARGEST_SHARE = 8;

  private static final long LOOK_INTERVAL_MS = 1000;

  private final Usage usage;
  private final NodeClock clock;
  private final long free;
  private final Deque<SocketChannel> held = new ArrayDeque<>();
  private boolean areShort;
  private long lookedMs;
  private long takenSince;
  private boolean isClosed;

  /**
   * Monitors the current process.
   *
   * @param free the number of descriptors to leave for uses other than client connections
   */
  public static Descriptors ofProcess(int free, NodeClock clock) {
    return new Descriptors(
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
            ? usage(system)
            : unbounded(),
        free,
        clock);
  }

  Descriptors(Usage usage, int free, NodeClock clock) {
    this.usage = usage;
    this.clock = clock;
    this.free = Math.min(free, usage.most() / LARGEST_SHARE);
    look();
  }

  /** Returns whether one more connection would take a descriptor that should stay free. */
  public synchronized boolean areShort() {
    takenSince++;
    if (areShort || takenSince > free / 4 || clock.steadyMillis() - lookedMs >= LOOK_INTERVAL_MS) {
      look();
    }
    return areShort;
  }

  /** Refreshes the usage. Must be called about once per second. */
  public synchronized void look() {
    lookedMs = clock.steadyMillis();
    takenSince = 0;
    long open = usage.open();
    long left = usage.most() - open + held.size();
    boolean wereShort = areShort;
    areShort = left < (wereShort ? free + free / 4 : free);
    if (areShort && !wereShort) {
      log.warn(
          "{} of {} file descriptors are in use. Rejecting new connections until some are free; existing connections"
              + " continue (setting miso.connections.free-descriptors). Raise ulimit -n.",
          Math.min(open, usage.most()),
          usage.most());
    } else if (wereShort && !areShort) {
      log.info("file descriptors are available again; accepting new connections");
    }
    if (areShort && open >= usage.most() - 1) {
      letGo();
    } else if (!areShort) {
      hold();
    }
  }

  /** Releases the reserved descriptors. */
  public synchronized void close() {
    isClosed = true;
    letGo();
  }

  private void hold() {
    try {
      while (!isClosed && held.size() < Math.min(HELD, free)) {
        held.add(SocketChannel.open());
      }
    } catch (IOException e) {
      log.debug("cannot reserve a file descriptor: {}", e.toString());
    }
  }

  private void letGo() {
    while (!held.isEmpty()) {
      try {
        held.remove().close();
      } catch (IOException e) {
        log.debug("cannot close a reserved file descriptor: {}", e.toString());
      }
    }
  }

  private static Usage usage(UnixOperatingSystemMXBean system) {
    return new Usage() {
      @Override
      public long most() {
        return system.getMaxFileDescriptorCount();
      }

      @Override
      public long open() {
        try {
          return system.getOpenFileDescriptorCount();
        } catch (InternalError noneToLookWith) {
          return system.getMaxFileDescriptorCount();
        }
      }
    };
  }

  private static Usage unbounded() {
    return new Usage() {
      @Override
      public long most() {
        return Integer.MAX_VALUE;
      }

      @Override
      public long open() {
        return 0;
      }
    };
  }
}
