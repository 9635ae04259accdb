package io.miso.app.redisimport;

import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Replies;
import io.miso.app.redisclient.Request;
import io.miso.redis.rdb.ValueVisitor;
import io.miso.redis.resp.Reply;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/** Reads what {@code HSCAN} does not show: the TTLs of a page's fields, and whether the hash is an SDK's map with further content. */
final class HashDetails {

  private static final long MISSING = -2;

  /** How Redis 7.4 and Valkey 9 count the hashes that have fields with a TTL. */
  private static final Pattern EXPIRING_FIELDS =
      Pattern.compile("(?:subexpiry|keys_with_volatile_items)=([0-9]+)");

  private final RedisConnection source;
  private final boolean areNeeded;
  private final boolean isNode;

  /** @param server the fields of the source's {@code INFO} */
  HashDetails(RedisConnection source, Map<String, String> server) {
    this.source = source;
    this.areNeeded = mayHaveExpiringFields(source, server);
    this.isNode = NodeClient.isNode(server);
  }

  private static boolean mayHaveExpiringFields(RedisConnection source, Map<String, String> server) {
    List<String> counts = EXPIRING_FIELDS
        .matcher(String.join(" ", server.values()))
        .results()
        .map(match -> match.group(1))
        .toList();
    if (!counts.isEmpty()) {
      return counts.stream().anyMatch(count -> !count.equals("0"));
    }
    return !(source.call(Request.of("HPTTL", "", "FIELDS", 1, "")) instanceof Reply.Failure failure)
        || failure.text().startsWith("NOPERM");
  }

  /** Returns false if the pages of the source's hashes are complete. */
  boolean areNeeded() {
    return areNeeded;
  }

  /**
   * Sends the requests for a page. Their replies follow those that are outstanding.
   *
   * @param set the page as one {@code HSET}
   */
  void request(Request set) {
    List<byte[]> words = set.words();
    Request times = Request.of("HPEXPIRETIME", words.get(1), "FIELDS", words.size() / 2 - 1);
    for (int i = 2; i < words.size(); i += 2) {
      times.add((Object) words.get(i));
    }
    source.send(times);
  }

  /** Receives the reply to {@link #request}, and returns the commands that write the page with its TTLs. */
  List<Request> receive(Request set) {
    List<byte[]> words = set.words();
    List<Reply> times = Replies.array(source.receive(), words.size() / 2 - 1);
    HashWrites writes = new HashWrites(words.get(1));
    for (int i = 0; i < times.size(); i++) {
      long timeMs = Replies.number(times.get(i));
      if (timeMs != MISSING) {
        writes.add(
            words.get(2 * i + 2),
            words.get(2 * i + 3),
            timeMs < 0 ? ValueVisitor.PERMANENT : timeMs);
      }
    }
    return writes.take();
  }

  /** Reports those of the hashes that are SDKs' maps with nested values. */
  void reportHidden(List<SourceKey> hashes, BiConsumer<SourceKey, String> deviations) {
    if (!isNode || !areNeeded) {
      return;
    }
    hashes.forEach(key -> source.send(Request.of("OBJECT", "HIDDEN", key.name)));
    for (SourceKey key : hashes) {
      if (source.receive() instanceof Reply.Int hidden && hidden.value() > 0) {
        deviations.accept(
            key,
            "a hash cannot hold the nested sets and maps under " + hidden.value()
                + " of its keys. The JSON export keeps them");
      }
    }
  }
}
