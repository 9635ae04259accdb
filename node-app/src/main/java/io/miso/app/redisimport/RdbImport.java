package io.miso.app.redisimport;

import io.miso.app.connection.NodeConnection;
import io.miso.app.export.ImportSource;
import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Replies.UnexpectedReplyException;
import io.miso.app.terminal.Plural;
import io.miso.app.terminal.ProgressLine;
import io.miso.app.terminal.UserFailure;
import io.miso.redis.rdb.RdbException;
import io.miso.redis.rdb.RdbFileReader;
import io.miso.redis.rdb.ValueVisitor;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/** Imports an RDB file. A first pass validates all of it, so a damaged file changes nothing. */
public final class RdbImport {
  private final ImportSource source;
  private final ProgressLine progress;

  public RdbImport(ImportSource source, ProgressLine progress) {
    this.source = source;
    this.progress = progress;
  }

  /**
   * Returns true if an input starts like an RDB file.
   *
   * @throws UserFailure if it cannot be read
   */
  public static boolean recognizes(ImportSource source) {
    try (InputStream start = source.open()) {
      return RdbFileReader.recognizes(start);
    } catch (IOException e) {
      throw source.failure(e);
    }
  }

  /**
   * Runs the import.
   *
   * @param function empty for the default function of the port
   * @throws UserFailure if the file is invalid, or the node cannot be used
   */
  public RedisImport.Result run(NodePort port, NodeConnection node, String function) {
    // Both passes use one channel, because Redis may replace the file between them.
    try (FileChannel file = FileChannel.open(source.file())) {
      long keys = validate(file);
      file.position(0);
      return copy(file, keys, port.open(node, function, false));
    } catch (IOException e) {
      throw source.failure(e);
    } finally {
      progress.end();
    }
  }

  /** Returns the number of keys. */
  private long validate(FileChannel file) throws IOException {
    RdbFileReader reader = new RdbFileReader(Channels.newInputStream(file));
    long size = file.size();
    String label = "checking the bytes of " + source.name() + ":";
    AtomicLong keys = new AtomicLong();
    try {
      reader.read((name, type, expiryMs) -> {
        keys.incrementAndGet();
        progress.count(label, reader.position(), size);
        return ValueVisitor.NONE;
      });
    } catch (RdbException e) {
      throw new UserFailure(invalid(e, reader) + ". Nothing was changed", e);
    } catch (UncheckedIOException e) {
      throw source.failure(Objects.requireNonNull(e.getCause()));
    }
    progress.count(label, size, size);
    progress.end();
    if (!reader.hasChecksum()) {
      progress.note(source.name() + " has no checksum, so only its structure was checked");
    }
    return keys.get();
  }

  private RedisImport.Result copy(FileChannel file, long keys, NodeClient node) {
    RdbFileReader reader = new RdbFileReader(Channels.newInputStream(file));
    ImportTarget target = new ImportTarget(node, progress);
    FileCopy copy = new FileCopy(target, done -> progress.count("importing keys:", done, keys));
    RedisConnection connection = node.connection();
    try (connection) {
      reader.read(copy);
      copy.flush();
    } catch (RdbException e) {
      throw new UserFailure(invalid(e, reader) + ". It changed during the import", e);
    } catch (UnexpectedReplyException e) {
      throw new UserFailure("cannot import " + source.name() + ": " + e.reason(), e);
    } catch (IOException | UncheckedIOException e) {
      throw RedisImport.interrupted(e);
    }
    if (copy.expired() > 0) {
      progress.note("skipped " + Plural.of(copy.expired(), "expired key"));
    }
    return target.result();
  }

  private String invalid(RdbException failure, RdbFileReader reader) {
    return "cannot import " + source.name() + " as an RDB file: " + failure.reason() + " (at byte "
        + reader.position() + ")";
  }
}
