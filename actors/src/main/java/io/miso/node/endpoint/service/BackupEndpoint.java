package io.miso.node.endpoint.service;

import akka.grpc.GrpcServiceException;
import akka.stream.Materializer;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.miso.grpc.node.v1.BackupFiles;
import io.miso.grpc.node.v1.BackupId;
import io.miso.grpc.node.v1.BackupPart;
import io.miso.grpc.node.v1.BackupService;
import io.miso.grpc.node.v1.FinishBackupResponse;
import io.miso.grpc.node.v1.ReadBackupRequest;
import io.miso.grpc.node.v1.StartBackupRequest;
import io.miso.node.endpoint.call.Statuses;
import io.miso.node.operation.NodeOperations;
import io.miso.node.storage.Storage;
import io.miso.node.storage.store.DamageException;
import io.miso.node.storage.store.Snapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves a snapshot of the node's store to {@code miso backup}. One snapshot exists at a time, because it keeps replaced files on the disk. */
final class BackupEndpoint implements BackupService {
  private static final Logger LOG = LoggerFactory.getLogger(BackupEndpoint.class);
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PEERS_TIMEOUT = Duration.ofSeconds(5);
  private static final long LIST_WAIT_SECONDS = 2;
  private static final int MAX_PART_BYTES = 512 * 1024;

  private final Supplier<Optional<Storage>> storage;
  private final Supplier<NodeOperations> ofCaller;
  private final int partBytes;
  private final Executor blocking;
  private final BiConsumer<Duration, Runnable> scheduler;
  private @Nullable Running running;

  /** The backup in progress. */
  private static final class Running {
    final String id = UUID.randomUUID().toString();
    final CompletableFuture<Snapshot> snapshot;

    /** Completes after {@link #snapshot}, once the peers' positions cover it. */
    final CompletableFuture<Snapshot> covered;

    /** Guarded by the endpoint. */
    long calls;

    Running(CompletableFuture<Snapshot> snapshot, NodeOperations node) {
      this.snapshot = snapshot;
      this.covered =
          snapshot.thenCompose(taken -> updatePositions(node).thenApply(updated -> taken));
    }
  }

  /** @param storage throws unless the caller is an operator */
  BackupEndpoint(
      Supplier<Optional<Storage>> storage,
      Supplier<NodeOperations> ofCaller,
      long replyBytes,
      Materializer mat) {
    this(
        storage,
        ofCaller,
        replyBytes,
        mat.system().dispatchers().lookup("akka.actor.default-blocking-io-dispatcher"),
        (delay, task) ->
            mat.system().scheduler().scheduleOnce(delay, task, mat.executionContext()));
  }

  BackupEndpoint(
      Supplier<Optional<Storage>> storage,
      Supplier<NodeOperations> ofCaller,
      long replyBytes,
      Executor blocking,
      BiConsumer<Duration, Runnable> scheduler) {
    this.storage = storage;
    this.ofCaller = ofCaller;
    this.partBytes = (int) Math.min(MAX_PART_BYTES, replyBytes / 2);
    this.blocking = blocking;
    this.scheduler = scheduler;
  }

  @Override
  public synchronized CompletionStage<BackupId> start(StartBackupRequest request) {
    Storage source = storage
        .get()
        .orElseThrow(() ->
            refusal("this node has no data directory (storage mode none); use export instead"));
    if (running != null) {
      throw refusal("another backup is in progress; if it was interrupted, retry in a minute");
    }
    NodeOperations node = ofCaller.get();
    // The snapshot should have the acknowledgements of its changes, because a neighbour may forget
    // this start.
    Running started = new Running(
        updatePositions(node)
            .thenCompose(updated -> source.committed())
            .thenApplyAsync(done -> take(source), blocking)
            .toCompletableFuture(),
        node);
    running = started;
    abandonIfIdle(started);
    return CompletableFuture.completedFuture(
        BackupId.newBuilder().setId(started.id).build());
  }

  private static Snapshot take(Storage source) {
    try {
      return source.snapshot();
    } catch (DamageException e) {
      throw failure(
          Status.DATA_LOSS,
          "the node found damage in its store and has set it aside. Check the node's status, then run the backup again");
    } catch (IOException e) {
      throw refusal("cannot take a snapshot: " + e.getMessage());
    }
  }

  private static CompletionStage<Void> updatePositions(NodeOperations node) {
    return node.updatePositions(PEERS_TIMEOUT).thenAccept(isInTime -> {
      if (!isInTime) {
        LOG.info("a backup continues without a peer that is slow to confirm its latest changes");
      }
    });
  }

  @Override
  public CompletionStage<BackupFiles> list(BackupId request) {
    return use(request.getId())
        .covered
        .thenApply(snapshot -> BackupFiles.newBuilder()
            .setReady(true)
            .putAllSizes(snapshot.sizes())
            .build())
        .completeOnTimeout(BackupFiles.getDefaultInstance(), LIST_WAIT_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public CompletionStage<BackupPart> read(ReadBackupRequest request) {
    return use(request.getId())
        .snapshot
        .thenApplyAsync(snapshot -> read(snapshot, request), blocking);
  }

  private BackupPart read(Snapshot snapshot, ReadBackupRequest request) {
    try {
      byte[] data = snapshot.read(request.getFile(), request.getOffset(), partBytes);
      CRC32C crc = new CRC32C();
      crc.update(data);
      return BackupPart.newBuilder()
          .setData(ByteString.copyFrom(data))
          .setCrc32C((int) crc.getValue())
          .build();
    } catch (IllegalArgumentException e) {
      throw Statuses.invalid("file", "is not in the snapshot, or ends before the offset");
    } catch (IOException e) {
      throw refusal("cannot read the snapshot: " + e.getMessage());
    }
  }

  @Override
  public CompletionStage<FinishBackupResponse> finish(BackupId request) {
    return release(use(request.getId()))
        .thenApply(done -> FinishBackupResponse.getDefaultInstance());
  }

  private synchronized Running use(String id) {
    var unused = storage.get(); // checks the caller's permission
    if (running == null || !running.id.equals(id)) {
      throw Statuses.notFound(
          "the backup has timed out, or the node has restarted; start it again");
    }
    running.calls++;
    return running;
  }

  private synchronized void abandonIfIdle(Running backup) {
    long callsBefore = backup.calls;
    scheduler.accept(IDLE_TIMEOUT, () -> checkIdle(backup, callsBefore));
  }

  private synchronized void checkIdle(Running backup, long callsBefore) {
    if (running != backup) {
      return;
    }
    if (backup.calls == callsBefore) {
      LOG.warn("abandoning a backup, because its client has stopped reading it");
      var unused = release(backup);
    } else {
      abandonIfIdle(backup);
    }
  }

  /** The next backup can start once the files are gone, which waits for a snapshot that is still being taken. */
  private CompletionStage<Void> release(Running backup) {
    return backup.snapshot.handleAsync(
        (snapshot, failed) -> {
          if (failed == null) {
            close(snapshot);
          }
          forget(backup);
          return null;
        },
        blocking);
  }

  private synchronized void forget(Running backup) {
    if (running == backup) {
      running = null;
    }
  }

  private static void close(Snapshot snapshot) {
    try {
      snapshot.close();
    } catch (IOException e) {
      LOG.warn("cannot delete the snapshot of a backup; the next start deletes it", e);
    }
  }

  private static GrpcServiceException refusal(String message) {
    return failure(Status.FAILED_PRECONDITION, message);
  }

  private static GrpcServiceException failure(Status status, String message) {
    return new GrpcServiceException(status.withDescription(message));
  }
}
