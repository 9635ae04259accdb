package io.miso.node.settings;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Enforces a quota per function, so that one function cannot use up a resource. Usage without a
 * function name is not counted, because its owner is unknown. Thread-safe, and lock-free for a
 * known function, because each call passes here twice.
 */
public final class Shares {
  private static final int FEWEST_KNOWN = 1_000;
  private static final long FORGOTTEN = -1;

  private final long most;
  private final Map<String, AtomicLong> taken = new ConcurrentHashMap<>();
  private volatile int mostKnown = FEWEST_KNOWN;

  /**
   * Creates quotas with no usage.
   *
   * @param most the maximum per function
   */
  public Shares(long most) {
    this.most = most;
  }

  /**
   * Reserves an amount for a function. Returns false and reserves nothing if that would exceed the
   * quota.
   */
  public boolean take(String function, long more) {
    if (function.isEmpty()) {
      return true;
    }
    while (true) {
      AtomicLong own = of(function);
      long now = own.get();
      while (now != FORGOTTEN) {
        if (more > most - now) {
          return false;
        }
        if (own.compareAndSet(now, now + more)) {
          return true;
        }
        now = own.get();
      }
      taken.remove(function, own);
    }
  }

  /** Releases a reserved amount. */
  public void give(String function, long less) {
    @Nullable AtomicLong own = less > 0 ? taken.get(function) : null;
    if (own != null) {
      own.addAndGet(-less);
    }
  }

  public long most() {
    return most;
  }

  /** Returns the number of tracked functions. */
  int known() {
    return taken.size();
  }

  private AtomicLong of(String function) {
    @Nullable AtomicLong own = taken.get(function);
    if (own != null) {
      return own;
    }
    if (taken.size() >= mostKnown) {
      taken.values().removeIf(each -> each.compareAndSet(0, FORGOTTEN));
      mostKnown = Math.max(FEWEST_KNOWN, 2 * taken.size());
    }
    return taken.computeIfAbsent(function, unknown -> new AtomicLong());
  }
}
