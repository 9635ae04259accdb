package io.miso.app.redisimport;

import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Replies;
import io.miso.app.redisclient.Replies.UnexpectedReplyException;
import io.miso.app.redisclient.Request;
import io.miso.app.terminal.Plural;
import io.miso.app.terminal.ProgressLine;
import io.miso.app.terminal.UserFailure;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.resp.Reply;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

/** One import: checks the two servers, and copies one database after the other. */
public final class RedisImport {

  /**
   * The outcome of an import.
   *
   * @param failed the number of keys that were not imported; each was reported
   */
  public record Result(long imported, long failed) {

    /** Returns the summary for the user. */
    public String line() {
      return "imported " + Plural.of(imported, "key")
          + (failed == 0 ? "" : "; could not import " + Plural.of(failed, "key"));
    }
  }

  /** Only MISO has this field in {@code INFO}. */
  static final String MAX_VALUE_BYTES = "miso_max_value_bytes";

  private static final Pattern DATABASE = Pattern.compile("db[0-9]{1,9}");

  /** How Redis 7.4 and Valkey 9 count the hashes that have fields with a TTL. */
  private static final Pattern EXPIRING_FIELDS =
      Pattern.compile("(subexpiry|keys_with_volatile_items)=[1-9]");

  private static final int ELEMENTS_PER_PAGE = 500;
  private static final int PROBE_WAIT_MS = 2_000;
  private static final int PROBE_TTL_MS = 60_000;

  private final RedisConnection source;
  private final RedisConnection node;
  private final ProgressLine progress;
  private long imported;
  private long failed;

  RedisImport(RedisConnection source, RedisConnection node, ProgressLine progress) {
    this.source = source;
    this.node = node;
    this.progress = progress;
  }

  /** Compares the addresses, which needs no login. */
  void requireDifferentServers() {
    if (source.remoteAddress().equals(node.remoteAddress())) {
      throw new UserFailure("the source and the target are the same server, " + node.url()
          + ". Start the node with another MISO_REDIS_PORT, and name that port with --to");
    }
  }

  /** Copies the databases. Both connections must be logged in. */
  Result run() {
    Map<String, String> nodeInfo = node.info();
    String maxValueBytes = nodeInfo.get(MAX_VALUE_BYTES);
    if (maxValueBytes == null) {
      throw new UserFailure(node.url() + " is not a MISO node, so nothing was written to it."
          + " Name the node's Redis port with --to");
    }
    Map<String, String> sourceInfo = source.info();
    if ("1".equals(sourceInfo.get("cluster_enabled"))) {
      progress.note(source.url() + " is one shard of a Redis Cluster. Import from each primary");
    }
    for (int database : databases(sourceInfo)) {
      try {
        long keys = select(source, database);
        int target = node.url().database().orElse(database);
        if (target >= ObjectKey.DATABASES) {
          failed += keys;
          progress.note("database " + database + " was not imported: MISO has databases 0 to "
              + (ObjectKey.DATABASES - 1) + ". Name it in --from, and another one in --to");
          continue;
        }
        select(node, target);
        if (sourceInfo.containsKey(MAX_VALUE_BYTES)) {
          requireSeparateData(nodeInfo);
        }
        copy(database, keys, Long.parseLong(maxValueBytes), sourceInfo);
      } catch (UnexpectedReplyException e) {
        throw new UserFailure("cannot import database " + database + ": " + e.reason(), e);
      }
    }
    return new Result(imported, failed);
  }

  private List<Integer> databases(Map<String, String> info) {
    if (source.url().database().isPresent()) {
      return List.of(source.url().database().getAsInt());
    }
    if (info.isEmpty()) {
      throw new UserFailure(source.url() + " refuses INFO, so its databases are unknown."
          + " Add a database to --from, such as /0");
    }
    return info.keySet().stream()
        .filter(DATABASE.asMatchPredicate())
        .map(name -> Integer.valueOf(name.substring(2)))
        .sorted()
        .toList();
  }

  /** Selects a database, and returns its number of keys; 0 if the server does not say. */
  private static long select(RedisConnection server, int database) {
    // Database 0 comes first and is selected already. Some servers have no SELECT.
    if (database != 0) {
      Replies.text(server.call(Request.of("SELECT", database)));
    }
    return server.call(Request.of("DBSIZE")) instanceof Reply.Int size ? size.value() : 0;
  }

  /** Replacing a key on a node that replicates to the source would delete the pages that have not been read. */
  private void requireSeparateData(Map<String, String> nodeInfo) {
    String probe = "miso-import-probe-" + UUID.randomUUID();
    Replies.text(node.call(Request.of("SET", probe, 1, "PX", PROBE_TTL_MS)));
    node.call(
        Request.of("WAIT", nodeInfo.getOrDefault("miso_reachable_peers", "0"), PROBE_WAIT_MS));
    Reply exists = source.call(Request.of("EXISTS", probe));
    node.call(Request.of("DEL", probe));
    if (Replies.number(exists) > 0) {
      throw new UserFailure(source.url() + " and " + node.url()
          + " are the same node or replicate this database, so there is nothing to import");
    }
  }

  private void copy(int database, long keys, long maxValueBytes, Map<String, String> sourceInfo) {
    KeyWriter writer = new KeyWriter(node, maxValueBytes, (key, reason) -> {
      failed++;
      progress.note("key " + key + " of database " + database + " was not imported: " + reason);
    });
    boolean hasExpiringFields =
        EXPIRING_FIELDS.matcher(sourceInfo.getOrDefault("db" + database, "")).find();
    String label = "importing the keys of database " + database + ":";
    new DatabaseCopy(source, writer, hasExpiringFields, ELEMENTS_PER_PAGE)
        .run(scanned -> progress.count(label, scanned, Math.max(keys, scanned)));
    progress.end();
    imported += writer.written();
  }
}
