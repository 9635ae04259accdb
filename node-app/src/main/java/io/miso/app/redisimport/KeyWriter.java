package io.miso.app.redisimport;

import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Replies.UnexpectedReplyException;
import io.miso.app.redisclient.Request;
import io.miso.redis.resp.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Writes keys to the node, pipelined, in one transaction per page. The first transaction of a key deletes the old value, so a repeated import
 * duplicates nothing. Every transaction sets the expiry time, so an interrupted import leaves no data without its TTL.
 */
final class KeyWriter implements KeySink {
  /** The replies to this many commands fit into the socket buffers, so the node never waits for this client to read. */
  private static final int MAX_UNANSWERED = 2_000;

  private static final long PAGE_OVERHEAD_BYTES = 1 << 20;

  private record Transaction(SourceKey key, int replies) {}

  private final RedisConnection node;
  private final long maxValueBytes;
  private final BiConsumer<SourceKey, String> failures;
  private final Deque<Transaction> unanswered = new ArrayDeque<>();
  private final List<SourceKey> incomplete = new ArrayList<>();
  private int unansweredCommands;
  private long written;

  /** @param failures receives each key that is not imported, with the reason */
  KeyWriter(RedisConnection node, long maxValueBytes, BiConsumer<SourceKey, String> failures) {
    this.node = node;
    this.maxValueBytes = maxValueBytes;
    this.failures = failures;
  }

  /** Returns the size limit for a page of the source, which any value that the node accepts fits. */
  static long maxPageBytes(long maxValueBytes) {
    return maxValueBytes + PAGE_OVERHEAD_BYTES;
  }

  @Override
  public long maxPageBytes() {
    return maxPageBytes(maxValueBytes);
  }

  /** Returns the number of keys that were written, as of the last {@link #flush}. */
  long written() {
    return written;
  }

  /**
   * Queues the commands of one page.
   *
   * @throws UnexpectedReplyException if a value is too large; the node would close the connection
   */
  @Override
  public void write(SourceKey key, List<Request> page) {
    if (page.isEmpty() || key.hasFailed) {
      return;
    }
    int longest = page.stream().mapToInt(Request::maxWordBytes).max().orElse(0);
    if (longest > maxValueBytes) {
      throw new UnexpectedReplyException("it has a value of " + longest
          + " bytes, and the node accepts " + maxValueBytes + " (miso.limits.value-bytes)");
    }
    List<Request> commands = new ArrayList<>(List.of(Request.of("MULTI")));
    if (!key.isStarted) {
      commands.add(Request.of("DEL", key.name));
      key.isStarted = true;
      written++;
    }
    commands.addAll(page);
    if (key.expiryMs != SourceKey.NO_EXPIRY) {
      commands.add(Request.of("PEXPIREAT", key.name, key.expiryMs));
    }
    commands.add(Request.of("EXEC"));
    commands.forEach(node::send);
    unanswered.add(new Transaction(key, commands.size()));
    unansweredCommands += commands.size();
    if (unansweredCommands > MAX_UNANSWERED) {
      receiveAll();
    }
  }

  /** Reports a key as not imported. The next {@link #flush} deletes the part that was written. */
  @Override
  public void fail(SourceKey key, String reason) {
    if (key.hasFailed) {
      return;
    }
    key.hasFailed = true;
    failures.accept(key, reason);
    if (key.isStarted) {
      written--;
      incomplete.add(key);
    }
  }

  /**
   * Waits for all replies, and deletes the keys that were written only in part.
   *
   * @throws UnexpectedReplyException if the node refuses even a deletion
   */
  @Override
  public void flush() {
    receiveAll();
    for (SourceKey key : incomplete) {
      if (node.call(Request.of("DEL", key.name)) instanceof Reply.Failure failure) {
        throw new UnexpectedReplyException("the node refuses writes: " + failure.text());
      }
    }
    incomplete.clear();
  }

  private void receiveAll() {
    for (Transaction sent = unanswered.poll(); sent != null; sent = unanswered.poll()) {
      for (int i = 0; i < sent.replies(); i++) {
        SourceKey key = sent.key();
        error(node.receive()).ifPresent(reason -> fail(key, reason));
      }
    }
    unansweredCommands = 0;
  }

  private static Optional<String> error(Reply reply) {
    if (reply instanceof Reply.Array results) {
      return results.elements().stream().flatMap(each -> error(each).stream()).findFirst();
    }
    return reply instanceof Reply.Failure failure ? Optional.of(failure.text()) : Optional.empty();
  }
}
