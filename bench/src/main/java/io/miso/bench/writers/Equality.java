package io.miso.bench.writers;

import io.miso.bench.comparison.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** Checks that nodes have the same keys, values and TTLs. */
final class Equality {
  private static final int BATCH = 400;
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  private Equality() {}

  /** Repeats {@link #check} until it passes. A check that starts at or after the timeout is the last. */
  static List<String> await(
      List<? extends Contents> nodes, LongSupplier clockMs, Duration timeout) {
    long deadlineMs = clockMs.getAsLong() + timeout.toMillis();
    while (clockMs.getAsLong() < deadlineMs) {
      try {
        return check(nodes, clockMs);
      } catch (IllegalStateException different) {
        System.out.println("  the nodes still differ; comparing them again");
        Wait.untilNanoTime(System.nanoTime() + RETRY_PAUSE.toNanos());
      }
    }
    return check(nodes, clockMs);
  }

  /**
   * Returns the values that all nodes have. Keys that expire before they are compared are left out.
   *
   * @throws IllegalStateException if the nodes differ, or no key is left to compare
   */
  static List<String> check(List<? extends Contents> nodes, LongSupplier clockMs) {
    List<Set<String>> listed = nodes.parallelStream().map(Contents::keys).toList();
    List<String> keys = listed.stream().flatMap(Set::stream).distinct().toList();
    List<String> values = new ArrayList<>();
    for (int from = 0; from < keys.size(); from += BATCH) {
      List<String> batch = keys.subList(from, Math.min(from + BATCH, keys.size()));
      // A node would fetch a key that it lacks from its peers, and so hide the difference.
      List<Map<String, Contents.Entry>> read = IntStream.range(0, nodes.size())
          .parallel()
          .mapToObj(i ->
              nodes.get(i).read(batch.stream().filter(listed.get(i)::contains).toList()))
          .toList();
      long nowMs = clockMs.getAsLong();
      batch.forEach(key -> common(key, read, nowMs).ifPresent(entry -> values.add(entry.value())));
    }
    if (values.isEmpty()) {
      throw new IllegalStateException(
          "the check of the nodes compared no key: none was written, or all"
              + " expired before the nodes had caught up. Raise --ttl, or lower the load");
    }
    return values;
  }

  private static Optional<Contents.Entry> common(
      String key, List<Map<String, Contents.Entry>> nodes, long nowMs) {
    List<Optional<Contents.Entry>> versions = nodes.stream()
        .map(
            node -> Optional.ofNullable(node.get(key)).filter(entry -> entry.expiresAtMs() > nowMs))
        .distinct()
        .toList();
    if (versions.size() > 1) {
      throw new IllegalStateException(
          "wrong result: the nodes differ in %s: %.2000s".formatted(key, versions));
    }
    return versions.get(0);
  }
}
