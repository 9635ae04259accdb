package io.miso.app.doctor;

import io.miso.grpc.node.v1.StorageStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks whether a node can store its data.
 *
 * @param user the user who would start a node here
 * @param fewBytes the free space below which there is a warning
 * @param noBytes the free space below which there is a fault
 */
record DiskCheck(String user, long fewBytes, long noBytes) {
  private static final Finding.Check CHECK = new Finding.Check("disk");
  private static final long MEGABYTE = 1 << 20;

  /** Returns the check for the user of this process. */
  static DiskCheck ofProcess() {
    return new DiskCheck(System.getProperty("user.name", ""), 1024 * MEGABYTE, 64 * MEGABYTE);
  }

  /**
   * Checks a running node.
   *
   * @param isHere whether the node's disk is on this machine
   */
  List<Finding> ofNode(StorageStatus storage, boolean isHere) {
    if (storage.getDirectory().isEmpty()) {
      return List.of(CHECK.ok("the node keeps its data in memory only"));
    }
    String directory = storage.getDirectory();
    if (!storage.getFault().isEmpty()) {
      return List.of(CHECK.fault(
          "the node cannot write to " + directory + " and rejects writes (" + storage.getFault()
              + ")",
          "free disk space or make the directory writable; the node then resumes automatically"));
    }
    if (storage.getIncomplete()) {
      return List.of(
          CHECK.fault(
              "damage in " + directory + " has cost data that the node cannot name",
              "keep the node connected to its peers for 15 minutes. Without peers, restore a backup, or accept the loss: create an empty file miso.restored in the directory and restart the node"));
    }
    if (storage.getDamagedCrdts() > 0) {
      return List.of(CHECK.fault(
          "damaged CRDTs in " + directory + ": " + storage.getDamagedCrdts(),
          "connect a peer that has them, or delete them; miso status names them. Check the disk"));
    }
    Path path = Path.of(directory);
    return List.of(
        isHere && Files.isDirectory(path)
            ? space(path)
            : CHECK.ok("the node writes to " + directory));
  }

  /** Checks the data directory of a node that is yet to be started. */
  List<Finding> ofDirectory(Path directory) {
    Path existing = directory.toAbsolutePath();
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    if (!Files.isDirectory(existing)) {
      return List.of(
          CHECK.fault(existing + " is not a directory", "move it, or set MISO_DATA_DIR"));
    }
    Optional<Finding> foreign =
        existing.equals(directory.toAbsolutePath()) ? ofAnotherUser(existing) : Optional.empty();
    if (foreign.isPresent()) {
      return List.of(foreign.get());
    }
    if (!Files.isWritable(existing)) {
      return List.of(CHECK.fault(
          existing + " is not writable by '" + user + "'",
          "change its permissions, or set MISO_DATA_DIR"));
    }
    return List.of(space(existing));
  }

  /** Finds files of another user, which remain after a node was once started as root. */
  private Optional<Finding> ofAnotherUser(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path path : Stream.concat(Stream.of(directory), files).limit(100).toList()) {
        String owner = Files.getOwner(path).getName();
        if (!owner.equals(user)) {
          return Optional.of(CHECK.fault(
              path + " belongs to '" + owner + "', not to '" + user + "'",
              "start the node as that user, or run: sudo chown -R " + user + " " + directory));
        }
      }
      return Optional.empty();
    } catch (IOException | UnsupportedOperationException e) {
      return Optional.of(CHECK.fault(
          directory + " is not readable by '" + user + "' (" + e + ")",
          "change its permissions, or set MISO_DATA_DIR"));
    }
  }

  private Finding space(Path directory) {
    long free;
    try {
      free = Files.getFileStore(directory).getUsableSpace();
    } catch (IOException e) {
      return CHECK.warning(
          "cannot determine the free space of " + directory + " (" + e + ")", "check the disk");
    }
    String what = directory + " has " + free / MEGABYTE + " MB of free space";
    if (free < noBytes) {
      return CHECK.fault(what, "free disk space; a node with a full disk rejects writes");
    }
    return free < fewBytes
        ? CHECK.warning(what, "free disk space before the node has to reject writes")
        : CHECK.ok(what);
  }
}
