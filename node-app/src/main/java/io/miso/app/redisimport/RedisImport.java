package io.miso.app.redisimport;

import io.miso.app.process.Stopwatch;
import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Replies;
import io.miso.app.redisclient.Replies.UnexpectedReplyException;
import io.miso.app.redisclient.Request;
import io.miso.app.terminal.Plural;
import io.miso.app.terminal.ProgressLine;
import io.miso.app.terminal.UserFailure;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/** One import: copies the databases and Lua libraries of one source after the other. */
public final class RedisImport {

  /**
   * The outcome of an import.
   *
   * @param failed the number of keys that were not imported; each was reported
   * @param problems the number of other reported reasons why the node may lack data
   */
  public record Result(long imported, long failed, long problems) {

    public boolean isComplete() {
      return failed == 0 && problems == 0;
    }

    /** Returns the summary for the user. */
    public String line() {
      return "imported " + Plural.of(imported, "key")
          + (failed == 0 ? "" : "; could not import " + Plural.of(failed, "key"))
          + (problems == 0 ? "" : "; the import is incomplete");
    }
  }

  private static final Pattern DATABASE = Pattern.compile("db[0-9]{1,9}");

  private static final Pattern EXPIRING_KEYS = Pattern.compile("expires=[1-9]");
  private static final long MAX_CLOCK_SKEW_SECONDS = 60;
  private static final int ELEMENTS_PER_PAGE = 500;
  private static final int PROBE_WAIT_MS = 2_000;
  private static final Duration PEER_PROBE_WAIT = Duration.ofSeconds(30);
  private static final int PROBE_TTL_MS = 60_000;

  private final RedisConnection node;
  private final Map<String, String> nodeInfo;
  private final ProgressLine progress;
  private final ImportTarget target;

  /** The connection must be logged in. */
  RedisImport(RedisConnection node, ProgressLine progress) {
    this.node = node;
    this.nodeInfo = node.info();
    this.progress = progress;
    this.target = new ImportTarget(new NodeClient(node, nodeInfo), progress);
    if (!NodeClient.isNode(nodeInfo)) {
      throw new UserFailure(node.url() + " is not a MISO node, so nothing was written to it."
          + " Name the node's Redis port with --to");
    }
  }

  Result result() {
    return target.result();
  }

  /** Returns the user's message for a lost connection or a failed read. */
  static UserFailure interrupted(Exception cause) {
    return new UserFailure(
        "the import was interrupted: " + cause.getMessage()
            + ". Run it again; nothing will be duplicated",
        cause);
  }

  /** Reports a reason why the node may lack data. */
  void problem(String reason) {
    target.problem(reason);
  }

  /** Copies the data of the server that a topology was read from. */
  void copy(Topology topology) {
    topology.replicationProblem().ifPresent(this::problem);
    RedisConnection source = topology.server();
    Map<String, String> info =
        NodeClient.isNode(topology.info()) ? infoAfterCatchUp(source) : topology.info();
    for (int database : databases(source, info)) {
      try {
        copyDatabase(source, info, database);
      } catch (UnexpectedReplyException e) {
        throw new UserFailure("cannot import database " + database + ": " + e.reason(), e);
      }
    }
    if (source.url().database().isEmpty()) {
      copyLibraries(source, info);
    }
  }

  /** A node lists only the databases that have arrived. Unlike {@code INFO}, {@code DBSIZE} waits for the others. */
  private static Map<String, String> infoAfterCatchUp(RedisConnection source) {
    if (source.call(Request.of("DBSIZE")) instanceof Reply.Failure failure
        && failure.text().startsWith("LOADING")) {
      throw new UserFailure("cannot import from " + source.url() + ": " + failure.text());
    }
    return source.info();
  }

  private static List<Integer> databases(RedisConnection source, Map<String, String> info) {
    if (source.url().database().isPresent()) {
      return List.of(source.url().database().getAsInt());
    }
    if (info.isEmpty()) {
      throw new UserFailure(source.url() + " refuses INFO, so its databases are unknown."
          + " Add a database to --from, such as /0");
    }
    List<Integer> listed = info.keySet().stream()
        .filter(DATABASE.asMatchPredicate())
        .map(name -> Integer.valueOf(name.substring(2)))
        .sorted()
        .toList();
    // A proxy may have keys and list no database.
    return listed.isEmpty() ? List.of(0) : listed;
  }

  /** Selects a database of a source, and returns its number of keys; 0 if the server does not say. */
  private static long select(RedisConnection server, int database) {
    // Database 0 comes first and is selected already. Some servers have no SELECT.
    if (database != 0) {
      Replies.text(server.call(Request.of("SELECT", database)));
    }
    return server.call(Request.of("DBSIZE")) instanceof Reply.Int size ? size.value() : 0;
  }

  /** Replacing a key on a node that replicates to the source would delete the pages that have not been read. */
  private void requireSeparateData(RedisConnection source, boolean isPeer) {
    String probe = "miso-import-probe-" + UUID.randomUUID();
    Replies.text(node.call(Request.of("SET", probe, 1, "PX", PROBE_TTL_MS)));
    node.call(
        Request.of("WAIT", nodeInfo.getOrDefault("miso_reachable_peers", "0"), PROBE_WAIT_MS));
    // A busy peer can take longer than WAIT allows.
    boolean hasArrived = Stopwatch.await(
        isPeer ? PEER_PROBE_WAIT : Duration.ZERO,
        () -> Replies.number(source.call(Request.of("EXISTS", probe))) > 0);
    node.call(Request.of("DEL", probe));
    if (hasArrived) {
      throw new UserFailure(source.url() + " and " + node.url()
          + " are the same node or replicate this database, so there is nothing to import");
    }
  }

  /** Compares names, which need not be unique. */
  private boolean isPeerWithSameFunction(Map<String, String> info) {
    String peer = "name=" + info.get("miso_node") + ",";
    return Objects.equals(info.get("miso_function"), nodeInfo.get("miso_function"))
        && nodeInfo.values().stream().anyMatch(line -> line.startsWith(peer));
  }

  private void copyDatabase(RedisConnection source, Map<String, String> info, int database) {
    long keys = select(source, database);
    int chosen = node.url().database().orElse(database);
    if (chosen >= ObjectKey.DATABASES) {
      target.countRefused(keys);
      target.refuseDatabase(database, "Name it in --from, and another one in --to");
      return;
    }
    KeyWriter writer = target.select(chosen, database);
    if (NodeClient.isNode(info)) {
      requireSeparateData(source, database == chosen && isPeerWithSameFunction(info));
    }
    if (EXPIRING_KEYS.matcher(info.getOrDefault("db" + database, "")).find()) {
      compareClocks(source);
    }
    String label = "importing the keys of database " + database + ":";
    BiConsumer<SourceKey, String> deviations =
        (key, reason) -> target.deviation(key, database, reason);
    new DatabaseCopy(source, info, writer, deviations, ELEMENTS_PER_PAGE)
        .run(scanned -> progress.count(label, scanned, Math.max(keys, scanned)));
    progress.end();
    target.countImported(writer.written());
  }

  /** Expiry times are absolute, so a node whose clock is ahead discards keys as they arrive. */
  private void compareClocks(RedisConnection source) {
    if (source.call(Request.of("TIME")) instanceof Reply.Array time) {
      long skew = Math.abs(seconds(time) - seconds(node.call(Request.of("TIME"))));
      if (skew > MAX_CLOCK_SKEW_SECONDS) {
        problem("the clocks of " + source.url() + " and the node differ by " + skew
            + " s, so keys expire too early or too late. Correct the clock, and import again");
      }
    }
  }

  private static long seconds(Reply time) {
    return Numbers.parseLong(Replies.bytes(Replies.array(time, 1).get(0)))
        .orElseThrow(() -> new UnexpectedReplyException("the server sent an invalid time"));
  }

  private void copyLibraries(RedisConnection source, Map<String, String> info) {
    Reply libraries = source.call(Request.of("FUNCTION", "LIST", "WITHCODE"));
    if (libraries instanceof Reply.Failure failure) {
      String count = info.get("number_of_libraries");
      // A server without libraries rejects the command with a generic error.
      if (count == null ? !failure.text().startsWith("ERR") : !count.equals("0")) {
        problem("the Lua libraries were not imported: " + failure.text());
      }
      return;
    }
    for (Reply library : Replies.array(libraries)) {
      byte[] code = Replies.bytes(Replies.fields(library).getOrDefault("library_code", Reply.NULL));
      target.loadLibrary(Replies.field(library, "library_name"), code);
    }
  }
}
