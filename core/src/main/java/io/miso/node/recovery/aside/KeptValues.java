package io.miso.node.recovery.aside;

import io.miso.grpc.node.v1.SetAsideStatus;
import io.miso.node.operation.CrdtKey;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The keys of the values that were kept although a peer may have deleted a part of them. Bounded and thread-safe. */
final class KeptValues {
  private static final int MAX_KEYS = 1_000;
  private static final int EXAMPLES = 5;

  private final Set<CrdtKey> keys = new LinkedHashSet<>();
  private boolean hasMore;

  synchronized void add(CrdtKey key) {
    if (keys.size() < MAX_KEYS) {
      keys.add(key);
    } else if (!keys.contains(key)) {
      hasMore = true;
    }
  }

  synchronized List<CrdtKey> list(Predicate<CrdtKey> selected) {
    return keys.stream().filter(selected).toList();
  }

  /** Returns the number of keys that were removed. */
  synchronized int dismiss(Predicate<CrdtKey> selected) {
    int before = keys.size();
    keys.removeIf(selected);
    hasMore &= !keys.isEmpty();
    return before - keys.size();
  }

  synchronized SetAsideStatus.Builder status() {
    return SetAsideStatus.newBuilder()
        .setKept(keys.size())
        .setKeptMore(hasMore)
        .addAllKeptExamples(keys.stream().limit(EXAMPLES).map(CrdtKey::toString).toList());
  }
}
