package io.miso.app.process;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Controls how this process exits. A JVM killed by SIGTERM exits with 143, which OpenFaaS and
 * systemd count as a crash. After {@link #cleanlyOnSignal()}, the process runs the registered steps
 * in reverse order and exits with 0. If other code calls {@link System#exit}, as Akka does after a
 * fatal error, the process runs the same steps and exits with 1, because a shutdown hook cannot see
 * the original code.
 */
public final class Exit {
  private static final int NO_CODE = -1;
  private static final AtomicInteger CODE = new AtomicInteger(NO_CODE);
  private static final Deque<Runnable> STEPS = new ArrayDeque<>();

  private static volatile boolean leaving;

  private Exit() {}

  /** From here on SIGTERM and SIGINT run the steps and end the process with 0. Call once, early. */
  public static void cleanlyOnSignal() {
    Runtime.getRuntime().addShutdownHook(new Thread(Exit::shutDown, "leave"));
  }

  /** Registers a shutdown step. Each step must bound its own duration. */
  public static void onExit(Runnable step) {
    synchronized (STEPS) {
      STEPS.push(step);
    }
  }

  /** Runs the shutdown steps and exits with this code. */
  public static void now(int code) {
    CODE.set(code);
    System.exit(code);
  }

  /** Returns whether the process is already shutting down. */
  public static boolean isLeaving() {
    return leaving;
  }

  private static void shutDown() {
    leaving = true;
    int code = 1;
    try {
      code = code();
      Runnable step = next();
      while (step != null) {
        perform(step);
        step = next();
      }
    } finally {
      Runtime.getRuntime().halt(code);
    }
  }

  private static int code() {
    int requested = CODE.get();
    if (requested != NO_CODE) {
      return requested;
    }
    return wasExitCalled() ? 1 : 0;
  }

  /** Returns whether a thread is in {@link Runtime#exit}, which signals bypass. */
  private static boolean wasExitCalled() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Arrays::stream)
        .anyMatch(frame -> frame.getClassName().equals(Runtime.class.getName())
            && frame.getMethodName().equals("exit"));
  }

  private static void perform(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      // The remaining steps must still run, and no caller is left to handle the exception.
      System.err.println("miso: error during shutdown: " + e);
    }
  }

  private static @Nullable Runnable next() {
    synchronized (STEPS) {
      return STEPS.poll();
    }
  }
}
