package io.miso.app.redisimport;

import io.miso.app.redisclient.Replies;
import io.miso.app.redisclient.Request;
import io.miso.app.terminal.ProgressLine;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.resp.Reply;

/** The node that an import writes to. It counts the keys, and tells the user what is missing. */
final class ImportTarget {
  private final NodeClient node;
  private final ProgressLine progress;
  private long imported;
  private long failed;
  private long problems;

  ImportTarget(NodeClient node, ProgressLine progress) {
    this.node = node;
    this.progress = progress;
  }

  RedisImport.Result result() {
    return new RedisImport.Result(imported, failed, problems);
  }

  /** Reports a reason why the node may lack data. */
  void problem(String reason) {
    problems++;
    progress.note(reason);
  }

  /**
   * Selects a database of the node, and returns the writer for its keys.
   *
   * @param source the number by which messages name the database
   */
  KeyWriter select(int database, long source) {
    Replies.text(node.connection().call(Request.of("SELECT", database)));
    return new KeyWriter(node, true, (key, reason) -> {
      failed++;
      progress.note("key " + key + " of database " + source + " was not imported: " + reason);
    });
  }

  void countImported(long keys) {
    imported += keys;
  }

  /** Counts keys whose database was {@linkplain #refuseDatabase refused}. */
  void countRefused(long keys) {
    failed += keys;
  }

  /** Reports a database whose number is too high. */
  void refuseDatabase(long database, String advice) {
    problem("database " + database + " was not imported: MISO has databases 0 to "
        + (ObjectKey.DATABASES - 1) + ". " + advice);
  }

  /** Reports a key whose copy differs from the original. */
  void deviation(SourceKey key, long database, String reason) {
    problem("key " + key + " of database " + database + " was not imported exactly: " + reason);
  }

  /** Adds or replaces a Lua library. No other request may be unanswered. */
  void loadLibrary(String name, byte[] code) {
    String refused = "the Lua library '" + name + "' was not imported: ";
    if (code.length > node.maxValueBytes()) {
      // The node would close the connection.
      problem(refused + "it is larger than the node accepts (miso.limits.value-bytes)");
    } else if (node.connection().call(Request.of("FUNCTION", "LOAD", "REPLACE", code))
        instanceof Reply.Failure failure) {
      problem(refused + failure.text());
    }
  }
}
