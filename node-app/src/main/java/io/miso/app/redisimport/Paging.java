package io.miso.app.redisimport;

import io.miso.app.redisclient.Replies;
import io.miso.app.redisclient.Request;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** How each Redis type is read in pages, and which commands write a page. */
enum Paging {
  STRING("STRLEN"),
  HASH("HLEN"),
  SET("SCARD"),
  ZSET("ZCARD"),
  LIST("LLEN"),
  STREAM("XLEN");

  /** The cursor of the first page. */
  static final String START = "0";

  /**
   * The commands that write a page; none if it is empty.
   *
   * @param next the cursor of the next page, or null after the last page
   */
  record Page(List<Request> writes, @Nullable String next) {
    long bytes() {
      return writes.stream().mapToLong(Request::bytes).sum();
    }
  }

  /** The id at which a page of a stream starts, and how many entries with that id were read already. In MISO, entries can share an id. */
  private record StreamCursor(String id, int read) {
    static StreamCursor parse(String cursor) {
      int slash = cursor.lastIndexOf('/');
      return slash < 0
          ? new StreamCursor(cursor, 0)
          : new StreamCursor(
              cursor.substring(0, slash), Integer.parseInt(cursor.substring(slash + 1)));
    }

    StreamCursor after(String entry) {
      return new StreamCursor(entry, entry.equals(id) ? read + 1 : 1);
    }

    String text() {
      return id + "/" + read;
    }
  }

  /** The command that returns the number of elements, or of a string's bytes. */
  final String lengthCommand;

  Paging(String lengthCommand) {
    this.lengthCommand = lengthCommand;
  }

  /** Returns the paging for a result of {@code TYPE}, or nothing for another type, such as that of a module. */
  static Optional<Paging> of(String type) {
    return Arrays.stream(values())
        .filter(each -> each.name().toLowerCase(Locale.ROOT).equals(type))
        .findFirst();
  }

  /** Returns the request for about {@code count} elements. */
  Request read(byte[] key, String cursor, int count) {
    return switch (this) {
      case STRING -> Request.of("GET", key);
      case HASH -> Request.of("HSCAN", key, cursor, "COUNT", count);
      case SET -> Request.of("SSCAN", key, cursor, "COUNT", count);
      case ZSET -> Request.of("ZSCAN", key, cursor, "COUNT", count);
      case LIST -> Request.of("LRANGE", key, cursor, Long.parseLong(cursor) + count - 1);
      case STREAM -> {
        StreamCursor from = StreamCursor.parse(cursor);
        yield Request.of("XRANGE", key, from.id(), "+", "COUNT", from.read() + count);
      }
    };
  }

  /** Converts the reply to the {@link #read} with the same arguments. */
  Page page(byte[] key, String cursor, int count, Reply reply) {
    return switch (this) {
      case STRING ->
        new Page(
            reply instanceof Reply.Null
                ? List.of()
                : List.of(Request.of("SET", key, Replies.bytes(reply))),
            null);
      case HASH -> scanned("HSET", key, reply);
      case SET -> scanned("SADD", key, reply);
      case ZSET -> scanned("ZADD", key, reply);
      case LIST -> {
        List<Reply> elements = Replies.array(reply);
        yield new Page(
            write(Request.of("RPUSH", key), elements),
            elements.size() < count ? null : Long.toString(Long.parseLong(cursor) + count));
      }
      case STREAM -> entries(key, StreamCursor.parse(cursor), count, Replies.array(reply));
    };
  }

  private Page scanned(String command, byte[] key, Reply reply) {
    List<Reply> parts = Replies.array(reply, 2);
    String next = Replies.text(parts.get(0));
    List<Reply> elements = Replies.array(parts.get(1));
    return new Page(
        write(Request.of(command, key), this == ZSET ? scoresFirst(elements) : elements),
        next.equals(START) ? null : next);
  }

  private static List<Reply> scoresFirst(List<Reply> membersAndScores) {
    List<Reply> swapped = new ArrayList<>(membersAndScores.size());
    for (int i = 0; i + 1 < membersAndScores.size(); i += 2) {
      swapped.add(membersAndScores.get(i + 1));
      swapped.add(membersAndScores.get(i));
    }
    return swapped;
  }

  private static Page entries(byte[] key, StreamCursor from, int count, List<Reply> entries) {
    List<Request> writes = new ArrayList<>(entries.size());
    StreamCursor at = new StreamCursor(from.id(), 0);
    for (Reply entry : entries) {
      List<Reply> parts = Replies.array(entry, 2);
      at = at.after(Replies.text(parts.get(0)));
      if (!at.id().equals(from.id()) || at.read() > from.read()) {
        writes.add(withArguments(Request.of("XADD", key, at.id()), Replies.array(parts.get(1))));
      }
    }
    return new Page(writes, entries.size() < from.read() + count ? null : at.text());
  }

  private static List<Request> write(Request command, List<Reply> arguments) {
    return arguments.isEmpty() ? List.of() : List.of(withArguments(command, arguments));
  }

  private static Request withArguments(Request command, List<Reply> arguments) {
    arguments.forEach(argument -> command.add((Object) Replies.bytes(argument)));
    return command;
  }
}
