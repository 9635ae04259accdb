package io.miso.node.engine.loop;

import java.util.concurrent.atomic.AtomicInteger;

/** Joins the ends of several tasks. */
public final class Countdowns {
  private Countdowns() {}

  /** Returns an action that runs another one at its last call. Thread-safe. */
  public static Runnable of(int calls, Runnable last) {
    AtomicInteger left = new AtomicInteger(calls);
    return () -> {
      if (left.decrementAndGet() == 0) {
        last.run();
      }
    };
  }
}
