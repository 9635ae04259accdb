package io.miso.node.storage;

import io.miso.node.identity.NodeClock;
import io.miso.node.storage.store.DurableFiles;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands a data directory over from a running node to its successor. The nodes communicate through files in the directory,
 * so they need no common network (docs/adr/0024-taking-over.md).
 */
public final class Turns {
  private static final Logger LOG = LoggerFactory.getLogger(Turns.class);

  /** The number of past owners that are remembered; more than one upgrade involves. */
  private static final int REMEMBERED = 10;

  private static final long POLL_INTERVAL_MS = 20;

  /** Longer than the owner waits for the requests of its triggers. */
  private static final long USUAL_MS = 40_000;

  /**
   * A directory that this process has locked.
   *
   * @param wasHandedOver true if another process held it until now
   */
  public record Taken(DataDirectory directory, boolean wasHandedOver) {}

  private final Path directory;
  private final String self;
  private final Path order;
  private final Path request;
  private final Path postponement;

  /**
   * Prepares the handover of a directory.
   *
   * @param self the name of this machine or container: it must survive a restart, and differ between containers
   */
  public Turns(Path directory, String self) {
    this.directory = directory;
    this.self = self;
    this.order = directory.resolve("miso.turns");
    this.request = directory.resolve("miso.wanted");
    this.postponement = directory.resolve("miso.postponed");
  }

  /**
   * Locks the directory. If another node holds it, requests a handover and waits. If that node is newer than this one, only waits.
   *
   * @param address where this node will serve
   * @param within the timeout for the handover, which the owner can {@link #postpone}
   * @param withheld runs once if the handover takes unusually long; the other node probably has to be stopped
   * @throws DiskException if the directory is unusable, or after the timeout
   */
  public Taken take(Address address, Duration within, NodeClock clock, Runnable withheld)
      throws DiskException {
    long begunMs = clock.steadyMillis();
    boolean wasInUse = false;
    boolean isLate = false;
    try (Request asking = new Request(request, self + "\n" + address + "\n")) {
      while (true) {
        Optional<DataDirectory> locked = takeFree();
        if (postponement.toFile().delete()) {
          begunMs = clock.steadyMillis();
        }
        if (locked.isPresent()) {
          if (wasInUse) {
            LOG.info("took over the data directory {}", directory);
          }
          return new Taken(locked.get(), wasInUse);
        }
        long waitedMs = clock.steadyMillis() - begunMs;
        if (isFollowed()) {
          asking.withdraw();
          if (!wasInUse) {
            LOG.info("a newer node holds the data directory {}; standing by", directory);
          }
        } else if (waitedMs >= within.toMillis()) {
          throw DiskException.notHandedOver(directory, within);
        } else if (asking.make()) {
          LOG.info("another node holds the data directory {}; requesting a handover", directory);
        } else if (!isLate && waitedMs > Math.min(USUAL_MS, within.toMillis() / 2)) {
          isLate = true;
          LOG.warn(
              "the node that holds {} has not handed it over. Embedded nodes and older releases never do; stop such a node."
                  + " Waiting up to {} s in total (miso.storage.take-over-within).",
              directory,
              within.toSeconds());
          withheld.run();
        }
        wasInUse = true;
        pause();
      }
    } catch (DiskException e) {
      throw e;
    } catch (IOException e) {
      throw DiskException.notWritable(directory, e);
    }
  }

  private static void pause() {
    new CompletableFuture<Void>()
        .completeOnTimeout(null, POLL_INTERVAL_MS, TimeUnit.MILLISECONDS)
        .join();
  }

  /** Locks the directory, unless another node holds it. */
  public Optional<DataDirectory> takeFree() throws IOException {
    DataDirectory locked;
    try {
      locked = DataDirectory.take(directory);
    } catch (DiskException e) {
      if (e.reason() == DiskException.Reason.IN_USE) {
        return Optional.empty();
      }
      throw e;
    }
    boolean noted = false;
    try {
      note();
      noted = true;
      return Optional.of(locked);
    } finally {
      if (!noted) {
        locked.close();
      }
    }
  }

  /** Returns the address of the node that requests the directory from this process. Ignores a node that is older than this one. */
  public Optional<Address> wantedBy() throws IOException {
    if (request.toFile().length() == 0) {
      return Optional.empty();
    }
    try (RandomAccessFile file = new RandomAccessFile(request.toFile(), "rw")) {
      if (file.getChannel().tryLock() != null) {
        file.setLength(0); // the requester has exited
        return Optional.empty();
      }
      @Nullable String name = file.readLine();
      @Nullable String address = file.readLine();
      return name == null || address == null || isBefore(name, self)
          ? Optional.empty()
          : Optional.of(Address.parse(address));
    }
  }

  /** Restarts the timeouts of the node that requests the directory. The owner repeats this until it can hand over. */
  public void postpone() throws IOException {
    Files.write(postponement, new byte[0]);
  }

  /** Returns true if no process holds or requests the directory. */
  public boolean isFree() throws IOException {
    if (request.toFile().length() > 0 && isLocked(request)) {
      return false;
    }
    try {
      DataDirectory.take(directory).close();
      return true;
    } catch (DiskException e) {
      if (e.reason() == DiskException.Reason.IN_USE) {
        return false;
      }
      throw e;
    }
  }

  private static boolean isLocked(Path path) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      return file.getChannel().tryLock() == null;
    }
  }

  /** Returns true if the directory's latest owner had this node's name, as after the restart of a container. */
  public boolean wasLastOwner() throws IOException {
    List<String> names = names();
    return !names.isEmpty() && names.get(names.size() - 1).equals(self);
  }

  /** Returns true if a newer node has held the directory. */
  private boolean isFollowed() throws IOException {
    List<String> names = names();
    return !names.isEmpty() && isBefore(self, names.get(names.size() - 1));
  }

  private boolean isBefore(String one, String other) throws IOException {
    List<String> names = names();
    int first = names.indexOf(one);
    return first >= 0 && first < names.indexOf(other);
  }

  /** Adds this node to the list of owners. The caller holds the directory. */
  private void note() throws IOException {
    List<String> names = new ArrayList<>(names());
    if (!names.contains(self)) {
      names.add(self);
      List<String> latest = names.subList(Math.max(0, names.size() - REMEMBERED), names.size());
      DurableFiles.replace(
          order, (String.join("\n", latest) + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  private List<String> names() throws IOException {
    return Files.exists(order) ? Files.readAllLines(order, StandardCharsets.UTF_8) : List.of();
  }

  /** The request for a handover. It is valid only while its file is locked, so it ends with the process. */
  private static final class Request implements AutoCloseable {
    private final Path path;
    private final byte[] text;
    private @Nullable RandomAccessFile file;

    Request(Path path, String text) {
      this.path = path;
      this.text = text.getBytes(StandardCharsets.UTF_8);
    }

    /** Makes the request. Returns false if it was made before, or if another process has locked the file. */
    boolean make() throws IOException {
      if (file != null) {
        return false;
      }
      RandomAccessFile opened = new RandomAccessFile(path.toFile(), "rw");
      try {
        if (opened.getChannel().tryLock() != null) {
          opened.setLength(0);
          opened.write(text);
          file = opened;
        }
      } finally {
        if (file == null) {
          opened.close();
        }
      }
      return file != null;
    }

    void withdraw() throws IOException {
      RandomAccessFile made = file;
      if (made != null) {
        file = null;
        made.setLength(0);
        made.close();
      }
    }

    @Override
    public void close() throws IOException {
      withdraw();
    }
  }
}
