package io.miso.node.recovery.aside;

import io.miso.crdt.Crdt;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** The values that a node has set aside, and those that it kept although a peer may have deleted a part of them. Thread-safe. */
public final class SetAside {
  private static final int MAX_KEPT = 1_000;

  private final Path directory;
  private final NodeClock clock;
  private final Set<CrdtKey> kept = new LinkedHashSet<>();
  private long lastFileMs;

  /** Does not access the disk. */
  public SetAside(Path directory, NodeClock clock) {
    this.directory = directory;
    this.clock = clock;
  }

  /**
   * Stores states in a new file, and blocks until the file is durable.
   *
   * @param states whole values, or the parts that some replicas wrote
   */
  public synchronized void add(NodeId self, Map<CrdtKey, Crdt<?>> states) throws IOException {
    if (states.isEmpty()) {
      return;
    }
    Path file;
    do {
      lastFileMs = Math.max(lastFileMs + 1, clock.millis());
      file = ExportFile.in(directory, self, lastFileMs);
    } while (Files.exists(file));
    ExportFile.write(file, states);
  }

  /** Records that a value was kept although a peer may have deleted a part of it. Does not block. */
  public void noteKept(CrdtKey key) {
    synchronized (kept) {
      if (kept.size() < MAX_KEPT) {
        kept.add(key);
      }
    }
  }
}
