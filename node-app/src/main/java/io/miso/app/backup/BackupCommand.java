package io.miso.app.backup;

import io.miso.app.connection.NodeConnection;
import io.miso.app.connection.NodeOption;
import io.miso.app.terminal.FileError;
import io.miso.app.terminal.ProgressLine;
import io.miso.app.terminal.UserFailure;
import io.miso.node.storage.Backup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code miso backup}: downloads a snapshot of a node's store into a directory that a node can start from. */
@Command(
    name = "backup",
    description = {
      "Copy the data directory of a running node, consistently.",
      "To restore it, stop the node and replace its data directory with a copy of DIR."
    })
public final class BackupCommand implements Callable<Integer> {
  private static final long KILOBYTE = 1000;

  @Mixin
  private NodeOption node = new NodeOption();

  @Parameters(paramLabel = "DIR", description = "A new or empty directory on this machine.")
  private Path directory = Path.of("");

  @Override
  public Integer call() {
    ProgressLine progress = ProgressLine.ofProcess();
    try (NodeConnection connection = new NodeConnection(node.address());
        Backup backup = Backup.into(directory);
        RemoteSnapshot snapshot = RemoteSnapshot.start(connection)) {
      progress.note("taking and verifying a snapshot on " + connection.address());
      Map<String, Long> sizes = snapshot.awaitFiles();
      long total = sizes.values().stream().mapToLong(Long::longValue).sum();
      long[] copied = {0};
      backup.copy(sizes, (file, offset) -> {
        byte[] part = snapshot.read(file, offset);
        copied[0] += part.length;
        progress.count("copied kB:", copied[0] / KILOBYTE, total / KILOBYTE);
        return part;
      });
      backup.finish();
      progress.note(
          String.format(Locale.ROOT, "backed up %,d kB to %s", total / KILOBYTE, directory));
      return 0;
    } catch (IOException e) {
      throw new UserFailure("cannot back up to " + directory + ": " + FileError.reason(e), e);
    } finally {
      progress.end();
    }
  }
}
