package io.miso.node.endpoint.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.grpc.node.v1.BackupId;
import io.miso.grpc.node.v1.ReadBackupRequest;
import io.miso.grpc.node.v1.StartBackupRequest;
import io.miso.node.TestNodes;
import io.miso.node.storage.DataDirectory;
import io.miso.node.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life of a snapshot on the node. {@code BackupCommandTest} restores one. */
final class BackupEndpointTest {
  private static final int REPLY_BYTES = 200;

  @TempDir
  private Path directory;

  private final Queue<Runnable> timers = new ArrayDeque<>();
  private Storage storage;
  private BackupEndpoint endpoint;

  @BeforeEach
  void open() throws IOException {
    storage = Storage.open(DataDirectory.take(directory), 8 << 20, false, TestNodes.id(1), 0);
    endpoint = endpoint(Optional.of(storage));
  }

  @AfterEach
  void close() {
    storage.close();
  }

  @Test
  void secondBackup_isRefused_untilTheFirstHasFinished() throws IOException {
    BackupId first = start();
    assertThatThrownBy(this::start).hasMessageContaining("another backup is in progress");

    endpoint.finish(first).toCompletableFuture().join();

    assertThat(directory.resolve("miso.db.tmp")).isEmptyDirectory();
    assertThat(start()).isNotEqualTo(first);
  }

  @Test
  void backup_isAbandonedOnlyIfItsClientStopsCalling() throws IOException {
    BackupId id = start();
    assertThat(endpoint.list(id).toCompletableFuture().join().getReady()).isTrue();
    timers.remove().run();
    assertThat(directory.resolve("miso.db.tmp")).isNotEmptyDirectory();

    timers.remove().run();

    assertThat(directory.resolve("miso.db.tmp")).isEmptyDirectory();
    assertThatThrownBy(() -> endpoint.list(id)).hasMessageContaining("timed out");
  }

  @Test
  void reads_fitAReply_andStayInTheSnapshot() throws IOException {
    ReadBackupRequest.Builder read =
        ReadBackupRequest.newBuilder().setId(start().getId());
    read.setFile("copy-of-manifest");
    assertThat(endpoint.read(read.build()).toCompletableFuture().join().getData())
        .hasSize(REPLY_BYTES / 2);

    read.setFile("../../../miso.lock");
    assertThatThrownBy(endpoint.read(read.build()).toCompletableFuture()::join)
        .hasMessageContaining("is not in the snapshot");
  }

  @Test
  void nodeWithoutStorage_refuses() {
    endpoint = endpoint(Optional.empty());

    assertThatThrownBy(this::start).hasMessageContaining("has no data directory");
  }

  private BackupId start() throws IOException {
    BackupId id = endpoint
        .start(StartBackupRequest.getDefaultInstance())
        .toCompletableFuture()
        .join();
    storage.commit();
    return id;
  }

  private BackupEndpoint endpoint(Optional<Storage> source) {
    return new BackupEndpoint(
        () -> source, REPLY_BYTES, Runnable::run, (delay, task) -> timers.add(task));
  }
}
