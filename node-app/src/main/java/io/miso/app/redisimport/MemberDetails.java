package io.miso.app.redisimport;

import io.miso.app.process.Stopwatch;
import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Replies;
import io.miso.app.redisclient.Request;
import io.miso.redis.rdb.ValueVisitor;
import io.miso.redis.resp.Reply;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads what a scan of a key does not show: the TTLs of a page's fields or members, and whether a hash is an SDK's map with further content. */
final class MemberDetails {

  private static final long MISSING = -2;

  /** How Redis 7.4 and Valkey 9 count the hashes that have fields with a TTL. */
  private static final Pattern EXPIRING_FIELDS =
      Pattern.compile("(?:subexpiry|keys_with_volatile_items)=([0-9]+)");

  /** A probe needs a key that does not exist, or its type would decide the reply. */
  private static final String ABSENT_KEY = "miso-probe-" + UUID.randomUUID();

  private final RedisConnection source;
  private final boolean hasFieldTtls;

  /** True if the source has {@code PTTL key member}, as KeyDB does for hashes, sets and sorted sets. */
  private final boolean hasMemberTtls;

  private final boolean isNode;

  /** @param server the fields of the source's {@code INFO} */
  MemberDetails(RedisConnection source, Map<String, String> server) {
    this.source = source;
    this.hasFieldTtls = mayHaveExpiringFields(source, server);
    this.isNode = NodeClient.isNode(server);
    this.hasMemberTtls = !isNode && knowsMemberTtls(source);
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
    // Only a generic error means that the command is unknown, unlike NOPERM, MOVED or LOADING.
    return !(source.call(Request.of("HPTTL", ABSENT_KEY, "FIELDS", 1, ""))
            instanceof Reply.Failure failure)
        || !failure.text().startsWith("ERR");
  }

  /** A node of a cluster checks the number of arguments before it redirects. */
  private static boolean knowsMemberTtls(RedisConnection source) {
    Reply reply = source.call(Request.of("PTTL", ABSENT_KEY, ""));
    return reply instanceof Reply.Failure failure
        ? failure.text().startsWith("MOVED")
        : reply.equals(Reply.of(MISSING));
  }

  /** Returns false if the source's pages of this type are complete. */
  boolean areNeeded(Paging type) {
    return switch (type) {
      case HASH -> hasFieldTtls || hasMemberTtls;
      case SET, ZSET -> hasMemberTtls;
      case STRING, LIST, STREAM -> false;
    };
  }

  /**
   * Sends the requests for a page. Their replies follow those that are outstanding.
   *
   * @param page one {@code HSET}, {@code SADD} or {@code ZADD}
   */
  void request(SourceKey key, Request page) {
    List<byte[]> members = membersOf(page);
    if (hasMemberTtls) {
      members.forEach(member -> source.send(Request.of("PTTL", key.name, member)));
    } else {
      source.send(
          Request.of("HPEXPIRETIME", key.name, "FIELDS", members.size()).add(members.toArray()));
    }
  }

  private static List<byte[]> membersOf(Request page) {
    List<byte[]> words = page.words();
    int step = page.name().equals("SADD") ? 1 : 2;
    return IntStream.iterate(
            page.name().equals("ZADD") ? 3 : 2, i -> i < words.size(), i -> i + step)
        .mapToObj(words::get)
        .toList();
  }

  /** Receives the replies to {@link #request}, and returns the commands that write the page with its TTLs. */
  List<Request> receive(SourceKey key, Request page, Consumer<String> deviations) {
    List<Long> timesMs = receiveTimes(membersOf(page).size());
    if (!page.name().equals("HSET")) {
      if (timesMs.stream().anyMatch(timeMs -> timeMs >= 0)) {
        key.loseMemberTtl(deviations);
      }
      return List.of(page);
    }
    List<byte[]> words = page.words();
    HashWrites writes = new HashWrites(key.name);
    for (int i = 0; i < timesMs.size(); i++) {
      long timeMs = timesMs.get(i);
      if (timeMs != MISSING) {
        writes.add(
            words.get(2 * i + 2),
            words.get(2 * i + 3),
            timeMs < 0 ? ValueVisitor.PERMANENT : timeMs);
      }
    }
    return writes.take();
  }

  /** Returns Unix times in milliseconds, or the source's negative codes. It takes all replies before it fails for one. */
  private List<Long> receiveTimes(int count) {
    List<Reply> replies = hasMemberTtls
        ? Stream.generate(source::receive).limit(count).toList()
        : Replies.array(source.receive(), count);
    long baseMs = hasMemberTtls ? Stopwatch.now().toEpochMilli() : 0;
    return replies.stream()
        .map(Replies::number)
        .map(time -> time < 0 ? time : baseMs + time)
        .toList();
  }

  /** Reports those of the hashes that are SDKs' maps with nested values. */
  void reportHidden(List<SourceKey> hashes, BiConsumer<SourceKey, String> deviations) {
    if (!isNode || !hasFieldTtls) {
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
