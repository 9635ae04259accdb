package io.miso.app.redisimport;

import io.miso.app.connection.NodeConnection;
import io.miso.app.redisclient.Replies;
import io.miso.app.redisclient.Replies.UnexpectedReplyException;
import io.miso.app.redisclient.Request;
import io.miso.app.terminal.ProgressLine;
import io.miso.app.terminal.UserFailure;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.rdb.Dialect;
import io.miso.redis.rdb.RdbFileWriter;
import io.miso.redis.resp.Reply;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/** Exports the Redis databases and Lua libraries of one function as an RDB file. If the connection fails, methods throw an {@code UncheckedIOException}. */
public final class RdbExport implements Closeable {

  /**
   * The outcome of an export.
   *
   * @param isComplete false if a key was reported as missing or inexact
   */
  public record Result(long keys, long libraries, boolean isComplete) {}

  private final NodeClient node;
  private final ProgressLine progress;
  private boolean isComplete = true;

  /**
   * Connects to the node's Redis port.
   *
   * @param function empty for the default function of the port
   * @throws UserFailure if the port cannot be used
   */
  public RdbExport(NodePort port, NodeConnection node, String function, ProgressLine progress)
      throws IOException {
    this.node = port.open(node, function, true);
    this.progress = progress;
  }

  /** Returns the name of the function. */
  public String function() {
    return node.info().getOrDefault("miso_function", "");
  }

  /** Notes that the node itself lacks data. */
  public void markIncomplete() {
    isComplete = false;
  }

  /**
   * Writes the file. It is valid even if it is incomplete.
   *
   * @throws UserFailure if the node refuses to list its keys or libraries
   */
  public Result writeTo(OutputStream target, Dialect dialect) throws IOException {
    RdbFileWriter file = new RdbFileWriter(target, dialect);
    try {
      long libraries = writeLibraries(file);
      long keys = 0;
      for (int database = 0; database < ObjectKey.DATABASES; database++) {
        keys += writeDatabase(file, database);
      }
      reportHiddenValues();
      if (!isComplete) {
        file.markIncomplete();
      }
      file.finish();
      return new Result(keys, libraries, isComplete);
    } catch (UnexpectedReplyException e) {
      throw new UserFailure("cannot export '" + function() + "': " + e.reason(), e);
    }
  }

  private void reportHiddenValues() {
    String conflicts = node.info().getOrDefault("miso_type_conflicts", "0");
    if (!conflicts.equals("0")) {
      problem("values that a type conflict hides were not exported; keys with a conflict: "
          + conflicts);
    }
  }

  private long writeLibraries(RdbFileWriter file) {
    List<Reply> libraries = Replies.array(call("FUNCTION", "LIST", "WITHCODE"));
    for (Reply library : libraries) {
      file.library(Replies.bytes(Replies.fields(library).getOrDefault("library_code", Reply.NULL)));
    }
    return libraries.size();
  }

  private long writeDatabase(RdbFileWriter file, int database) throws IOException {
    Replies.text(call("SELECT", database));
    long size = Replies.number(call("DBSIZE"));
    String label = "exporting the keys of database " + database + ":";
    try (RdbSink sink = new RdbSink(file, database, node.maxPageBytes(), this::problem)) {
      new DatabaseCopy(
              node.connection(),
              node.info(),
              sink,
              sink::deviation,
              RedisValueReader.ELEMENTS_PER_PAGE)
          .run(scanned -> {
            if (scanned > 0) {
              progress.count(label, scanned, Math.max(size, scanned));
            }
          });
      progress.end();
      return sink.written();
    }
  }

  private Reply call(Object... words) {
    return node.connection().call(Request.of(words));
  }

  private void problem(String message) {
    isComplete = false;
    progress.note(message);
  }

  @Override
  public void close() throws IOException {
    node.connection().close();
  }
}
