package io.miso.app.redisimport;

import io.miso.app.process.Stopwatch;
import io.miso.app.redisclient.Replies.UnexpectedReplyException;
import io.miso.redis.rdb.EntryId;
import io.miso.redis.rdb.StreamValue;
import io.miso.redis.rdb.ValueVisitor;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Converts the commands of {@link Paging#STREAM}, {@link StreamState} and {@link GroupState} to the parts of a stream. It holds one group. */
final class StreamParts {
  private final ValueVisitor visitor;
  private final Consumer<String> deviations;
  private EntryId top = EntryId.MIN;
  private boolean hasCounters;

  /** The group that is being read. Its lists still grow. */
  private StreamValue.@Nullable Group group;

  /** @param deviations receives the reason for each omitted entry, and for each group that will deliver entries again */
  StreamParts(ValueVisitor visitor, Consumer<String> deviations) {
    this.visitor = visitor;
    this.deviations = deviations;
  }

  /**
   * Takes a command.
   *
   * @param arguments its words without the name and the key
   * @throws UnexpectedReplyException if the counters do not fit the entries
   */
  void add(String command, List<byte[]> arguments) {
    if (command.equals("XADD")) {
      addEntry(EntryId.parse(text(arguments.get(0))), arguments.subList(1, arguments.size()));
      return;
    }
    List<String> words = arguments.stream().map(StreamParts::text).toList();
    switch (command.equals("XGROUP") ? words.get(0) : command) {
      case "XSETID" -> setCounters(words);
      case "CREATE" -> startGroup(words);
      case "DESTROY" -> group = null;
      case "SETUNREAD" -> resumeBefore(EntryId.parse(words.get(2)));
      case "CREATECONSUMER" ->
        group()
            .consumers()
            .add(new StreamValue.Consumer(words.get(2), nowMs(), StreamValue.UNKNOWN));
      case "XCLAIM" -> addPending(words);
      default -> throw new IllegalArgumentException("not a command for streams: " + command);
    }
  }

  /** Completes the stream. Returns false if it was deleted before its counters were read. */
  boolean finish() {
    endGroup();
    return hasCounters;
  }

  private void addEntry(EntryId id, List<byte[]> fields) {
    StreamValue.Entry entry = new StreamValue.Entry(id, fields);
    Optional<String> obstacle = entry.obstacle(top);
    if (obstacle.isPresent()) {
      deviations.accept(obstacle.get() + ". The file lacks that entry");
    } else {
      top = id;
      visitor.entry(entry);
    }
  }

  private void setCounters(List<String> words) {
    EntryId last = EntryId.parse(words.get(0));
    if (top.isAfter(last)) {
      throw new UnexpectedReplyException("it was replaced during the export");
    }
    visitor.counters(new StreamValue.Counters(
        last,
        Long.parseLong(option(words, 1, "ENTRIESADDED")),
        EntryId.parse(option(words, 1, "MAXDELETEDID"))));
    hasCounters = true;
  }

  private void startGroup(List<String> words) {
    endGroup();
    boolean isCounted = words.subList(3, words.size()).contains("ENTRIESREAD");
    long read = isCounted ? Long.parseLong(option(words, 3, "ENTRIESREAD")) : StreamValue.UNKNOWN;
    group = newGroup(words.get(1), EntryId.parse(words.get(2)), read);
  }

  /** Redis has only one position per group. Repeating entries is better than skipping some. */
  private void resumeBefore(EntryId firstUnread) {
    StreamValue.Group exact = group();
    EntryId position = firstUnread.previous();
    deviations.accept(GroupState.repetition(
        exact.name().getBytes(StandardCharsets.ISO_8859_1),
        position.toString(),
        exact.lastRead().toString(),
        "an RDB file cannot mark"));
    group = newGroup(exact.name(), position, StreamValue.UNKNOWN);
  }

  private void addPending(List<String> words) {
    long deliveredMs = nowMs() - Long.parseLong(option(words, 4, "IDLE"));
    long deliveries = Long.parseLong(option(words, 4, "RETRYCOUNT"));
    group()
        .pending()
        .add(new StreamValue.Pending(
            EntryId.parse(words.get(3)), words.get(1), deliveredMs, deliveries));
  }

  private void endGroup() {
    if (group != null) {
      visitor.group(group);
      group = null;
    }
  }

  private StreamValue.Group group() {
    return Objects.requireNonNull(group);
  }

  private static StreamValue.Group newGroup(String name, EntryId lastRead, long entriesRead) {
    return new StreamValue.Group(name, lastRead, entriesRead, new ArrayList<>(), new ArrayList<>());
  }

  /** Returns the value of an option that the words have at or after a position. */
  private static String option(List<String> words, int firstOption, String name) {
    List<String> options = words.subList(firstOption, words.size());
    return options.get(options.indexOf(name) + 1);
  }

  private static long nowMs() {
    return Stopwatch.now().toEpochMilli();
  }

  private static String text(byte[] word) {
    return new String(word, StandardCharsets.ISO_8859_1);
  }
}
