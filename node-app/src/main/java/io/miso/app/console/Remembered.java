package io.miso.app.console;

import io.miso.app.process.Stopwatch;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the results of recent queries for a few seconds. A viewer of fifty out of a million values
 * requests the same page repeatedly, and should not cause a full sort each time. Thread-safe.
 */
final class Remembered<Q, A> {
  private static final int MOST = 64;

  private record Known<A>(A answer, Stopwatch age) {}

  private final Duration longest;
  private final Map<Q, Known<A>> known = new LinkedHashMap<>();

  Remembered(Duration longest) {
    this.longest = longest;
  }

  A get(Q question, Supplier<A> find) {
    synchronized (known) {
      @Nullable Known<A> before = known.get(question);
      if (before != null && before.age().elapsed().compareTo(longest) < 0) {
        return before.answer();
      }
    }
    Known<A> found = new Known<>(find.get(), Stopwatch.start());
    synchronized (known) {
      known.remove(question);
      known.put(question, found);
      if (known.size() > MOST) {
        known.remove(known.keySet().iterator().next());
      }
    }
    return found.answer();
  }
}
