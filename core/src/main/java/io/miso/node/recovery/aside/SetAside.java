package io.miso.node.recovery.aside;

import io.miso.crdt.Crdt;
import io.miso.grpc.node.v1.ReviewStatus;
import io.miso.grpc.node.v1.SetAsideRequest;
import io.miso.grpc.node.v1.SetAsideResponse;
import io.miso.grpc.node.v1.SetAsideStatus;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.UnavailableException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The values that a node has set aside, and those that it kept although a peer may have deleted a part of them. Thread-safe. */
public final class SetAside {
  private static final Logger LOG = LoggerFactory.getLogger(SetAside.class);

  private final Path directory;
  private final NodeClock clock;
  private final ExportDirectory files;
  private final KeptValues kept = new KeptValues();
  private final AtomicBoolean isServing = new AtomicBoolean();
  private volatile List<ReviewStatus> reviews = List.of();

  /** Does not access the disk. */
  public SetAside(Path directory, NodeClock clock) {
    this.directory = directory;
    this.clock = clock;
    this.files = new ExportDirectory(directory);
  }

  /** Counts the values that were set aside before the node started. Blocks on the disk. */
  public void load() {
    try {
      files.refresh();
    } catch (IOException e) {
      LOG.warn(
          "cannot search {} for values that were set aside: {}. The status omits them; check MISO_EXPORT_DIR.",
          directory,
          e.toString());
    }
  }

  /**
   * Stores states in a new file, and blocks until the file is durable.
   *
   * @param states whole values, or the parts that some replicas wrote
   */
  public void add(NodeId self, Map<CrdtKey, Crdt<?>> states) throws IOException {
    if (!states.isEmpty()) {
      files.add(self, clock.millis(), states);
    }
  }

  /** Records that a value was kept although a peer may have deleted a part of it. Does not block. */
  public void noteKept(CrdtKey key) {
    kept.add(key);
  }

  /** Returns the running reviews, which may set further values aside. */
  public List<ReviewStatus> reviews() {
    return reviews;
  }

  public void setReviews(List<ReviewStatus> running) {
    reviews = running;
  }

  /** Does not block. */
  public SetAsideStatus status() {
    return kept.status()
        .setValues(files.values())
        .setDirectory(directory.toString())
        .build();
  }

  /** See {@link io.miso.node.operation.NodeOperations#setAside}. */
  public CompletionStage<SetAsideResponse> serve(SetAsideRequest request, Restorer restorer) {
    if (!isServing.compareAndSet(false, true)) {
      return CompletableFuture.failedStage(new UnavailableException(
          "the node is serving another 'miso set-aside'; try again when that has finished"));
    }
    return new SetAsideCall(request, Selection.of(request), files, kept, restorer)
        .run()
        .whenComplete((response, failure) -> isServing.set(false));
  }
}
