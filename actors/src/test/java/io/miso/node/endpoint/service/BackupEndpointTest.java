package io.miso.node.endpoint.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.grpc.node.v1.BackupFiles;
import io.miso.grpc.node.v1.BackupId;
import io.miso.grpc.node.v1.ReadBackupRequest;
import io.miso.grpc.node.v1.StartBackupRequest;
import io.miso.node.TestNodes;
import io.miso.node.operation.NodeOperations;
import io.miso.node.storage.DataDirectory;
import io.miso.node.storage.Storage;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The life of a snapshot on the node. {@code BackupCommandTest} restores one. */
final class BackupEndpointTest {
  private static final int REPLY_BYTES = 200;

  @TempDir
  private Path directory;

  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final NodeOperations node = (NodeOperations) Proxy.newProxyInstance(
      getClass().getClassLoader(),
      new Class<?>[] {NodeOperations.class},
      (proxy, method, arguments) -> updatePositions(method.getName()));
  private CompletableFuture<Boolean> positions = CompletableFuture.completedFuture(true);
  private int updates;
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

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void files_areListed_onceThePeersHavePositionsOrAreTooSlow(boolean isInTime) throws IOException {
    positions = new CompletableFuture<>();
    BackupId id = endpoint
        .start(StartBackupRequest.getDefaultInstance())
        .toCompletableFuture()
        .join();
    storage.commit();
    assertThat(updates).as("before the snapshot").isOne();
    CompletableFuture<Boolean> first = positions;
    positions = new CompletableFuture<>();
    first.complete(isInTime);
    assertThat(updates).as("before the commit of the acknowledgements").isOne();
    storage.commit();
    CompletableFuture<BackupFiles> files = endpoint.list(id).toCompletableFuture();
    assertThat(updates).isEqualTo(2);
    assertThat(files.getNow(BackupFiles.getDefaultInstance()).getReady()).isFalse();

    positions.complete(isInTime);

    assertThat(endpoint.list(id).toCompletableFuture().join().getReady()).isTrue();
    endpoint.finish(id).toCompletableFuture().join();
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

  private CompletableFuture<Boolean> updatePositions(String method) {
    assertThat(method).isEqualTo("updatePositions");
    updates++;
    return positions;
  }

  private BackupEndpoint endpoint(Optional<Storage> source) {
    return new BackupEndpoint(
        () -> source, () -> node, REPLY_BYTES, Runnable::run, (delay, task) -> timers.add(task));
  }
}
