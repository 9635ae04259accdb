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
 * The file descriptors of the process. Once none is left nothing can be accepted, and Akka tries on at full speed without a word. So connections
 * leave some free, and a few are held to be let go where something else took the rest: then whoever comes can be refused. Thread-safe.
 */
public final class Descriptors {

  /** What the operating system says of the process. */
  interface Usage {
    long most();

    /** At least {@link #most} where none is left to look with. */
    long open();
  }

  private static final Logger log = LoggerFactory.getLogger(Descriptors.class);
  private static final int HELD = 4;

  /** Whatever is asked to be left free, connections get most of a small number. */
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
   * Those of this process.
   *
   * @param free so many are left to what is no connection of a client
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

  /** Whether one more connection would take what others need. */
  public synchronized boolean areShort() {
    takenSince++;
    if (areShort || takenSince > free / 4 || clock.steadyMillis() - lookedMs >= LOOK_INTERVAL_MS) {
      look();
    }
    return areShort;
  }

  /** Has to be called every second or so. */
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

  /** Nothing is held any more. */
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
