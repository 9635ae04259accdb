package io.miso.app.backup;

import io.miso.app.connection.NodeConnection;
import io.miso.app.terminal.UserFailure;
import io.miso.grpc.node.v1.BackupFiles;
import io.miso.grpc.node.v1.BackupId;
import io.miso.grpc.node.v1.BackupPart;
import io.miso.grpc.node.v1.BackupServiceGrpc;
import io.miso.grpc.node.v1.BackupServiceGrpc.BackupServiceBlockingStub;
import io.miso.grpc.node.v1.ReadBackupRequest;
import io.miso.grpc.node.v1.StartBackupRequest;
import java.io.IOException;
import java.util.Map;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A snapshot that a node holds for this process. Its methods throw {@link UserFailure} if the node refuses a call or does not answer. */
record RemoteSnapshot(NodeConnection connection, BackupId id) implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteSnapshot.class);

  static RemoteSnapshot start(NodeConnection connection) {
    return new RemoteSnapshot(
        connection, ask(connection, stub -> stub.start(StartBackupRequest.getDefaultInstance())));
  }

  /** Waits until the snapshot is taken, and returns the size of each file by name. */
  Map<String, Long> awaitFiles() {
    BackupFiles files;
    do {
      files = ask(connection, stub -> stub.list(id));
    } while (!files.getReady());
    return files.getSizesMap();
  }

  byte[] read(String file, long offset) throws IOException {
    ReadBackupRequest request = ReadBackupRequest.newBuilder()
        .setId(id.getId())
        .setFile(file)
        .setOffset(offset)
        .build();
    BackupPart part = ask(connection, stub -> stub.read(request));
    byte[] data = part.getData().toByteArray();
    CRC32C crc = new CRC32C();
    crc.update(data);
    if ((int) crc.getValue() != part.getCrc32C()) {
      throw new IOException("data was damaged on its way from the node; run the command again");
    }
    return data;
  }

  @Override
  public void close() {
    try {
      ask(connection, stub -> stub.finish(id));
    } catch (UserFailure e) {
      LOG.debug("cannot release the snapshot; the node does so after a timeout", e);
    }
  }

  private static <T> T ask(NodeConnection connection, Function<BackupServiceBlockingStub, T> call) {
    return connection.ask(BackupServiceGrpc::newBlockingStub, call);
  }
}
