package io.miso.node;

import io.miso.crdt.CrdtType;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.storage.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A snapshot of a node's status and contents, for {@link NodeMetrics}.
 *
 * @param crdts the number of CRDTs with content, by type
 * @param commits the commits since the start; none if the node has no storage
 * @param diskBytes the total size of the files in the data directory
 */
record Figures(
    StatusResponse status,
    int objects,
    Map<CrdtType, Integer> crdts,
    int sessions,
    Storage.Commits commits,
    long diskBytes) {

  static Figures of(StatusResponse status, CrdtTable table, int sessions, Storage.Commits commits) {
    int objects = 0;
    Map<CrdtType, Integer> crdts = new EnumMap<>(CrdtType.class);
    for (String function : table.functions()) {
      objects += table.countObjects(function);
      table.countEvicted(function, crdts);
      table.forEachHere(function, handle -> {
        if (handle.hasContent()) {
          crdts.merge(handle.key().type(), 1, Integer::sum);
        }
      });
    }
    String directory = status.getStorage().getDirectory();
    return new Figures(
        status,
        objects,
        crdts,
        sessions,
        commits,
        directory.isEmpty() ? 0 : bytesIn(Path.of(directory)));
  }

  private static long bytesIn(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).mapToLong(Figures::bytesOf).sum();
    } catch (IOException | UncheckedIOException e) {
      return 0; // deleted meanwhile, as after the node has stopped
    }
  }

  private static long bytesOf(Path file) {
    try {
      return Files.size(file);
    } catch (IOException e) {
      return 0; // as above
    }
  }
}
