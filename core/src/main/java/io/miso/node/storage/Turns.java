package io.miso.node.storage;

import io.miso.node.identity.NodeClock;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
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
 * Nodes that have one directory by turns: who comes anew asks whoever has it. They talk by files in there, which processes of one machine see
 * whatever their networks (docs/adr/0024-taking-over.md).
 */
public final class Turns {
  private static final Logger LOG = LoggerFactory.getLogger(Turns.class);

  /** More than any update leaves on one machine. */
  private static final int REMEMBERED = 10;

  private static final long LOOK_INTERVAL_MS = 20;
  private static final long USUAL_MS = 10_000;

  /**
   * A directory that this process has.
   *
   * @param wasHandedOver whether another one had it until now
   */
  public record Taken(DataDirectory directory, boolean wasHandedOver) {}

  private final Path directory;
  private final String self;
  private final Path order;
  private final Path request;

  /**
   * The turns of a directory.
   *
   * @param self the name of this machine or container: the same after a restart, another one in another container
   */
  public Turns(Path directory, String self) {
    this.directory = directory;
    this.self = self;
    this.order = directory.resolve("miso.turns");
    this.request = directory.resolve("miso.wanted");
  }

  /**
   * Takes the directory for this process. Where another one has it, that is asked for it, and waited for; one that came after this one is only waited for.
   *
   * @param address where this node will serve
   * @param within how long the other one has to hand it over
   * @param withheld is run once where it does not do so in the usual time: then it has to be stopped by somebody
   * @throws DiskException also where the time is over
   */
  public Taken take(Address address, Duration within, NodeClock clock, Runnable withheld)
      throws DiskException {
    long begunMs = clock.steadyMillis();
    boolean wasInUse = false;
    boolean isLate = false;
    try (Request asking = new Request(request, self + "\n" + address + "\n")) {
      while (true) {
        Optional<DataDirectory> locked = takeFree();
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
        } else if (!isLate && waitedMs > USUAL_MS) {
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
        .completeOnTimeout(null, LOOK_INTERVAL_MS, TimeUnit.MILLISECONDS)
        .join();
  }

  private Optional<DataDirectory> takeFree() throws IOException {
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

  /** Where a node will serve that waits for the directory, which this process has; empty where none does, or one that this one followed. */
  public Optional<Address> wantedBy() throws IOException {
    if (request.toFile().length() == 0) {
      return Optional.empty();
    }
    try (RandomAccessFile file = new RandomAccessFile(request.toFile(), "rw")) {
      if (file.getChannel().tryLock() != null) {
        file.setLength(0); // whoever asked has ended
        return Optional.empty();
      }
      @Nullable String name = file.readLine();
      @Nullable String address = file.readLine();
      return name == null || address == null || isBefore(name, self)
          ? Optional.empty()
          : Optional.of(Address.parse(address));
    }
  }

  /** Whether no process has the directory, nor asks for it. */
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

  /** Whether another one had the directory for the first time after this one. */
  private boolean isFollowed() throws IOException {
    List<String> names = names();
    return !names.isEmpty() && isBefore(self, names.get(names.size() - 1));
  }

  private boolean isBefore(String one, String other) throws IOException {
    List<String> names = names();
    int first = names.indexOf(one);
    return first >= 0 && first < names.indexOf(other);
  }

  /** Only whoever has the directory writes here. */
  private void note() throws IOException {
    List<String> names = new ArrayList<>(names());
    if (!names.contains(self)) {
      names.add(self);
      Path next = order.resolveSibling("miso.turns.new");
      Files.write(next, names.subList(Math.max(0, names.size() - REMEMBERED), names.size()));
      Files.move(next, order, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  private List<String> names() throws IOException {
    return Files.exists(order) ? Files.readAllLines(order, StandardCharsets.UTF_8) : List.of();
  }

  /** A file that is locked for as long as somebody asks: what a process that died has left asks for nothing. */
  private static final class Request implements AutoCloseable {
    private final Path path;
    private final byte[] text;
    private @Nullable RandomAccessFile file;

    Request(Path path, String text) {
      this.path = path;
      this.text = text.getBytes(StandardCharsets.UTF_8);
    }

    /** Whether this made it: not where it is made already, nor while another node asks or whoever has the directory looks. */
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
