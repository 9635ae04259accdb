package io.miso.redis.command;

import io.miso.crdt.Crdt;
import io.miso.crdt.DecodedSize;
import io.miso.crdt.ScanPage;
import io.miso.crdt.Value;
import io.miso.crdt.page.PageLimits;
import io.miso.redis.keyspace.Glob;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The arguments and the reply of {@code SCAN}, {@code HSCAN}, {@code SSCAN} and {@code ZSCAN}.
 *
 * @param cursor an unsigned number
 * @param pattern null to match everything
 * @param count from 1 to {@link #MAX_COUNT}
 * @param type the argument of {@code TYPE} in lower case, or null
 * @param namesOnly true for {@code NOVALUES} and {@code NOSCORES}
 */
public record ScanOptions(
    long cursor,
    @Nullable Glob pattern,
    int count,
    @Nullable String type,
    boolean namesOnly) {

  /** A larger {@code COUNT} is lowered to this. */
  public static final int MAX_COUNT = 10_000;

  /** A collection up to this size is returned in one page, as Redis does for its compact encodings. */
  public static final int SMALL_SIZE = 128;

  private static final int DEFAULT_COUNT = 10;

  private static final long MAX_PAGE_BYTES = PageLimits.DECODED_BYTES / 4;

  /** A cursor omits these low bits of a position, so that clients can hold it in a double or a signed integer. */
  private static final int OMITTED_BITS = 12;

  /** Reads a page of a collection. */
  @FunctionalInterface
  public interface Pages<T> {
    ScanPage<T> scan(long position, int count);
  }

  /** Parses the arguments of one of the four commands. */
  public static ScanOptions parse(Call call) {
    String command = call.command().name();
    int start = command.equals("scan") ? 1 : 2;
    long cursor = cursor(call.text(start));
    Glob pattern = null;
    long count = DEFAULT_COUNT;
    String type = null;
    boolean namesOnly = false;
    for (int i = start + 1; i < call.size(); i++) {
      String option = call.option(i);
      boolean hasValue = i + 1 < call.size();
      if (option.equals("count") && hasValue) {
        count = call.integer(++i);
        if (count < 1) {
          throw RedisException.syntax();
        }
      } else if (option.equals("match") && hasValue) {
        pattern = Glob.of(call.arg(++i));
      } else if (option.equals("type") && hasValue && command.equals("scan")) {
        type = call.option(++i);
      } else {
        requireNamesOnlyOption(command, option);
        namesOnly = true;
      }
    }
    return new ScanOptions(cursor, pattern, (int) Math.min(count, MAX_COUNT), type, namesOnly);
  }

  /** Scans a collection. As in Redis, the cursor is checked before the key's type, and the options only if the key exists. */
  public static Reply scan(Call call, RedisType type, Function<ScanOptions, Reply> page) {
    cursor(call.text(2));
    Crdt<?> state = call.db().find(call.key(1));
    if (state != null && RedisType.of(state.type()) != type) {
      throw RedisException.wrongType();
    }
    return state == null ? reply(0, List.of()) : page.apply(parse(call));
  }

  private static void requireNamesOnlyOption(String command, String option) {
    if (option.equals("novalues")) {
      if (!command.equals("hscan")) {
        throw new RedisException("ERR NOVALUES option can only be used in HSCAN");
      }
    } else if (!option.equals("noscores")) {
      throw RedisException.syntax();
    } else if (!command.equals("zscan")) {
      throw new RedisException("ERR NOSCORES option can only be used in ZSCAN");
    }
  }

  private static long cursor(String text) {
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException notNumber) {
      throw new RedisException("ERR invalid cursor");
    }
  }

  /** Returns true if a scan returns all of a collection at once. */
  public static boolean isOnePage(Crdt<?> collection, int size) {
    return size <= SMALL_SIZE && DecodedSize.fits(collection);
  }

  /** Returns true if a key, field or member passes {@code MATCH}. */
  public boolean matches(byte[] name) {
    return pattern == null || pattern.matches(name);
  }

  /** Lowers the count, so that a page of a collection's average elements takes little of the heap. */
  public ScanOptions limitedFor(Crdt<?> collection) {
    long fitting =
        MAX_PAGE_BYTES * collection.entryCount() / Math.max(1, DecodedSize.of(collection));
    return new ScanOptions(
        cursor, pattern, (int) Math.min(count, Math.max(1, fitting)), type, namesOnly);
  }

  /** Returns the page of a collection at the cursor. Its {@code next} is the client's next cursor. */
  public <T> ScanPage<T> page(Pages<T> pages) {
    ScanPage<T> page = pages.scan(cursor << OMITTED_BITS, count);
    List<T> elements = new ArrayList<>(page.elements());
    // The cursor must advance even if many positions differ only in their omitted bits.
    while (page.next() != 0 && page.next() >>> OMITTED_BITS == cursor) {
      page = pages.scan(page.next(), count);
      elements.addAll(page.elements());
    }
    return new ScanPage<>(elements, page.next() >>> OMITTED_BITS);
  }

  /**
   * Returns the reply with the matching elements of a page.
   *
   * @param page from {@link #page}, or a whole collection with the next cursor 0
   * @param value gives the reply that follows each name; null for a set
   */
  public <T> Reply reply(
      ScanPage<T> page, Function<T, Value> name, @Nullable Function<T, Reply> value) {
    List<Reply> found = new ArrayList<>();
    DecodedSize held = new DecodedSize();
    for (T element : page.elements()) {
      byte[] bytes = Values.bytes(name.apply(element));
      if (matches(bytes)) {
        held.reserve(bytes.length);
        found.add(Reply.bulk(bytes));
        if (value != null && !namesOnly) {
          found.add(value.apply(element));
        }
      }
    }
    return reply(page.next(), found);
  }

  /** Returns the reply for a next cursor and elements that are already filtered. */
  public static Reply reply(long next, List<Reply> elements) {
    return Reply.array(Reply.text(Long.toUnsignedString(next)), new Reply.Array(elements));
  }
}
