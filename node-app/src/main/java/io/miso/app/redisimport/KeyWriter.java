package io.miso.app.redisimport;

import io.miso.app.export.RedisValue;
import io.miso.app.redisclient.Replies.UnexpectedReplyException;
import io.miso.app.redisclient.Request;
import io.miso.redis.hll.SketchFormat;
import io.miso.redis.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;

/**
 * Writes keys to the node, pipelined, in one transaction per page.
 *
 * <p>Invariant: a key that fails keeps the value that it had on the node. {@code EXEC} does not undo a {@code DEL} if a later command fails, so the
 * replacement of an existing key is built under a temporary name and then renamed. Every transaction sets an expiry time, so an interrupted import
 * leaves no data without its TTL.
 */
final class KeyWriter implements KeySink {
  /** The replies to this many commands fit into the socket buffers, so the node never waits for this client to read. */
  private static final int MAX_UNANSWERED = 2_000;

  private static final Duration TEMPORARY_TTL = Duration.ofDays(1);

  private record Transaction(SourceKey key, int replies, boolean isRename) {}

  private final NodeClient node;
  private final boolean detectsSketches;
  private final BiConsumer<SourceKey, String> failures;
  private final Deque<Transaction> unanswered = new ArrayDeque<>();

  /** The keys that are written under a temporary name. */
  private final Set<SourceKey> staged = new HashSet<>();

  /** The keys whose commands may set a TTL themselves, as {@code SET EX} in a handwritten file does. */
  private final Set<SourceKey> withOwnTtl = new HashSet<>();

  private final List<SourceKey> ended = new ArrayList<>();
  private int unansweredCommands;
  private long stagedBytes;
  private long written;

  /**
   * @param detectsSketches true if the source shows a HyperLogLog as a string, which a {@code PFMERGE} then converts
   * @param failures receives each key that is not imported, with the reason
   */
  KeyWriter(NodeClient node, boolean detectsSketches, BiConsumer<SourceKey, String> failures) {
    this.detectsSketches = detectsSketches;
    this.node = node;
    this.failures = failures;
  }

  @Override
  public long maxPageBytes() {
    return node.maxPageBytes();
  }

  /** Returns the number of keys that were written, as of the last {@link #flush}. */
  long written() {
    return written;
  }

  /** A plain string needs no temporary name: if the node refuses it, it discards the whole transaction. */
  @Override
  public void begin(List<SourceKey> keys) {
    receiveAll();
    List<SourceKey> candidates = keys.stream().filter(key -> !key.isPlainString).toList();
    candidates.forEach(key -> node.connection().send(Request.of("EXISTS", key.name)));
    for (SourceKey key : candidates) {
      if (!node.connection().receive().equals(Reply.ZERO)) {
        staged.add(key);
      }
    }
  }

  /** The name is the same in every import, so a repetition removes the leftovers of an interrupted one. */
  private static byte[] temporaryName(SourceKey key) {
    return ("miso-import:" + UUID.nameUUIDFromBytes(key.name)).getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public void write(SourceKey key, List<Request> page) {
    int longest = page.stream().mapToInt(Request::maxWordBytes).max().orElse(0);
    if (longest > node.maxValueBytes()) {
      // The node would close the connection.
      fail(
          key,
          "it has a value of " + longest + " bytes, and the node accepts " + node.maxValueBytes()
              + " (miso.limits.value-bytes)");
    }
    if (page.isEmpty() || key.hasFailed) {
      return;
    }
    boolean isStaged = staged.contains(key);
    byte[] name = isStaged ? temporaryName(key) : key.name;
    List<Request> commands = new ArrayList<>();
    if (!key.isStarted) {
      commands.add(Request.of("DEL", name));
      key.isStarted = true;
    }
    for (Request command : page) {
      commands.add(forNode(command, name));
      if (detectsSketches
          && key.isPlainString
          && SketchFormat.isSketch(command.words().get(2))) {
        commands.add(Request.of("PFMERGE", name));
      }
      stagedBytes += isStaged ? command.bytes() : 0;
      if (command.name().equals("SET") && command.words().size() > 3) {
        withOwnTtl.add(key);
      }
    }
    if (isStaged && !withOwnTtl.contains(key)) {
      commands.add(Request.of("PEXPIRE", name, TEMPORARY_TTL.toMillis()));
    } else if (key.expiryMs != SourceKey.NO_EXPIRY) {
      commands.add(Request.of("PEXPIREAT", name, key.expiryMs));
    }
    send(key, commands, false);
  }

  /** Returns a command with another key, and with the option that accepts every state of a stream. */
  private Request forNode(Request command, byte[] name) {
    List<Object> words =
        new ArrayList<>(RedisValue.withKey(RedisValue.withoutKey(command.words()), name));
    if (NodeClient.hasStreamImport(node.info())) {
      if (command.name().equals("XADD")) {
        words.add(2, "IMPORT");
      } else if (command.name().equals("XCLAIM")) {
        words.add("IMPORT");
      }
    }
    return Request.of(words.toArray());
  }

  private void send(SourceKey key, List<Request> commands, boolean isRename) {
    node.connection().send(Request.of("MULTI"));
    commands.forEach(node.connection()::send);
    node.connection().send(Request.of("EXEC"));
    Transaction sent = new Transaction(key, commands.size() + 2, isRename);
    unanswered.add(sent);
    unansweredCommands += sent.replies();
    if (unansweredCommands > MAX_UNANSWERED) {
      receiveAll();
    }
  }

  @Override
  public void fail(SourceKey key, String reason) {
    if (!key.hasFailed) {
      key.hasFailed = true;
      failures.accept(key, reason);
    }
  }

  /** Flushes after large replacements, because the node holds both values until then. */
  @Override
  public void end(SourceKey key) {
    ended.add(key);
    if (stagedBytes > maxPageBytes()) {
      flush();
    }
  }

  /**
   * Waits for all replies, renames the complete replacements, and deletes the written parts of failed keys.
   *
   * @throws UnexpectedReplyException if the node refuses even a deletion
   */
  @Override
  public void flush() {
    receiveAll();
    for (SourceKey key : ended) {
      if (key.isStarted && !key.hasFailed && staged.contains(key)) {
        rename(key);
      }
    }
    receiveAll();
    for (SourceKey key : ended) {
      if (key.isStarted && key.hasFailed) {
        discard(key);
      } else if (key.isStarted) {
        written++;
      }
      staged.remove(key);
      withOwnTtl.remove(key);
    }
    ended.clear();
    stagedBytes = 0;
  }

  private void rename(SourceKey key) {
    byte[] temporary = temporaryName(key);
    List<Request> commands = new ArrayList<>();
    if (key.expiryMs != SourceKey.NO_EXPIRY) {
      commands.add(Request.of("PEXPIREAT", temporary, key.expiryMs));
    } else if (!withOwnTtl.contains(key)) {
      commands.add(Request.of("PERSIST", temporary));
    }
    commands.add(Request.of("RENAME", temporary, key.name));
    send(key, commands, true);
  }

  /** A plain string has left nothing. Its deletion only finds out whether the node refuses all writes. */
  private void discard(SourceKey key) {
    byte[] name = key.isPlainString || staged.contains(key) ? temporaryName(key) : key.name;
    if (node.connection().call(Request.of("DEL", name)) instanceof Reply.Failure failure) {
      throw new UnexpectedReplyException("the node refuses writes: " + failure.text());
    }
  }

  private void receiveAll() {
    for (Transaction sent = unanswered.poll(); sent != null; sent = unanswered.poll()) {
      SourceKey key = sent.key();
      for (int i = 0; i < sent.replies(); i++) {
        Reply reply = node.connection().receive();
        if (!(sent.isRename() && hasJustExpired(reply))) {
          error(reply).ifPresent(reason -> fail(key, reason));
        }
      }
    }
    unansweredCommands = 0;
  }

  /** Returns true if the temporary key existed until its expiry time was set. */
  private static boolean hasJustExpired(Reply rename) {
    return rename.equals(Reply.array(Reply.ONE, new Reply.Failure("ERR no such key")));
  }

  private Optional<String> error(Reply reply) {
    if (reply instanceof Reply.Array results) {
      // Only XCLAIM returns an empty array.
      return results.elements().isEmpty() && !NodeClient.hasStreamImport(node.info())
          ? Optional.of(
              "it has a pending entry whose stream entry was deleted. Acknowledge that entry, or upgrade the node")
          : results.elements().stream().flatMap(each -> error(each).stream()).findFirst();
    }
    return reply instanceof Reply.Failure failure ? Optional.of(failure.text()) : Optional.empty();
  }
}
