package io.miso.node.engine.object;

import io.miso.node.engine.debounce.Versions;
import java.util.concurrent.atomic.AtomicLong;

/** Gives each new or loaded replica its first version, so that the versions of one name never repeat while the node runs. Thread-safe. */
public final class VersionRanges {
  private final AtomicLong lastRange = new AtomicLong();

  long next() {
    return Versions.first(lastRange.incrementAndGet());
  }

  /** Makes later replicas start above the last version of a dropped or evicted one, which may have outgrown its range. */
  void dropped(long version) {
    lastRange.accumulateAndGet(Versions.rangeOf(version), Math::max);
  }
}
