package io.miso.app.redisimport;

import io.miso.app.process.Stopwatch;
import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Replies;
import io.miso.app.redisclient.Replies.UnexpectedReplyException;
import io.miso.app.redisclient.Request;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Copies the selected database of the source. It holds one page of keys and one page of elements at a time. */
final class DatabaseCopy {
  static final int KEYS_PER_PAGE = 200;

  /** A larger key is read on its own, because the source buffers the replies to a whole pipeline. */
  private static final long MAX_PIPELINED_BYTES = 256 << 10;

  /** The same limit for a hash whose page is held until the TTLs of its fields have arrived. */
  private static final long MAX_HELD_BYTES = 16 << 10;

  private static final long MISSING = -2;

  /** @param bytes the source's estimate of the key's size, or 0 if it gives none */
  private record Planned(SourceKey key, Paging paging, long bytes) {}

  private final RedisConnection source;
  private final Map<String, String> server;
  private final KeySink writer;
  private final BiConsumer<SourceKey, String> deviations;
  private final int elementsPerPage;
  private final MemberDetails members;
  private final boolean knowsExpiryTimes;

  /** The pages that wait for the TTLs of their fields or members. */
  private final Map<SourceKey, Request> held = new LinkedHashMap<>();

  /**
   * @param server the fields of the source's {@code INFO}; none if it refuses that command
   * @param deviations receives each key whose copy differs from the original, with the difference
   */
  DatabaseCopy(
      RedisConnection source,
      Map<String, String> server,
      KeySink writer,
      BiConsumer<SourceKey, String> deviations,
      int elementsPerPage) {
    this.deviations = deviations;
    this.server = server;
    this.elementsPerPage = elementsPerPage;
    this.source = source;
    this.writer = writer;
    this.members = new MemberDetails(source, server);
    this.knowsExpiryTimes = source.call(Request.of("PEXPIRETIME", "")) instanceof Reply.Int;
  }

  /**
   * Copies all keys.
   *
   * @param progress receives the number of keys that were scanned so far
   * @throws UnexpectedReplyException if the source refuses to list its keys
   */
  void run(LongConsumer progress) {
    long scanned = 0;
    String cursor = Paging.START;
    do {
      List<Reply> page =
          Replies.array(source.call(Request.of("SCAN", cursor, "COUNT", KEYS_PER_PAGE)), 2);
      // SCAN can repeat a key, and two copies of one key must not interleave.
      Set<String> seen = new HashSet<>();
      List<byte[]> names = Replies.array(page.get(1)).stream()
          .filter(name -> seen.add(Replies.text(name)))
          .map(Replies::bytes)
          .toList();
      copy(names);
      writer.flush();
      scanned += names.size();
      progress.accept(scanned);
      cursor = Replies.text(page.get(0));
    } while (!cursor.equals(Paging.START));
  }

  /** Copies the keys that have these names. */
  void copy(List<byte[]> names) {
    for (byte[] name : names) {
      source.send(Request.of("TYPE", name));
      source.send(Request.of(knowsExpiryTimes ? "PEXPIRETIME" : "PTTL", name));
      source.send(Request.of("MEMORY", "USAGE", name));
    }
    List<Planned> keys = new ArrayList<>();
    for (byte[] name : names) {
      plan(name, source.receive(), source.receive(), source.receive()).ifPresent(keys::add);
    }
    members.reportHidden(
        keys.stream()
            .filter(each -> each.paging() == Paging.HASH)
            .map(Planned::key)
            .toList(),
        deviations);
    writer.begin(keys.stream().map(Planned::key).toList());
    copyPipelined(keys.stream().filter(each -> !needsCalls(each)).toList());
    keys.stream().filter(this::needsCalls).forEach(each -> copyRest(each, Paging.START));
  }

  /** Returns nothing if the key no longer exists, or cannot be imported. */
  private Optional<Planned> plan(byte[] name, Reply type, Reply expiry, Reply usage) {
    try {
      long time = Replies.number(expiry);
      String typeName = Replies.text(type);
      if (time == MISSING || typeName.equals("none")) {
        return Optional.empty();
      }
      Paging paging = Paging.of(typeName)
          .orElseThrow(() -> new UnexpectedReplyException("MISO has no type '" + typeName + "'"));
      long expiryMs = knowsExpiryTimes || time == SourceKey.NO_EXPIRY
          ? time
          : Stopwatch.now().toEpochMilli() + time;
      return Optional.of(new Planned(
          new SourceKey(name, expiryMs, paging == Paging.STRING),
          paging,
          usage instanceof Reply.Int bytes ? bytes.value() : 0));
    } catch (UnexpectedReplyException e) {
      writer.fail(new SourceKey(name, SourceKey.NO_EXPIRY, false), e.reason());
      return Optional.empty();
    }
  }

  /** Returns true if the key is large, or copying it takes other requests than those for its pages. */
  private boolean needsCalls(Planned planned) {
    return planned.bytes() > (needsTtls(planned) ? MAX_HELD_BYTES : MAX_PIPELINED_BYTES)
        || planned.paging() == Paging.STREAM;
  }

  private boolean needsTtls(Planned planned) {
    return members.areNeeded(planned.paging());
  }

  private void copyPipelined(List<Planned> keys) {
    keys.forEach(
        each -> source.send(each.paging().read(each.key().name, Paging.START, elementsPerPage)));
    List<Runnable> unfinished = new ArrayList<>();
    for (Planned each : keys) {
      String next = write(each, Paging.START, elementsPerPage, source.receive());
      if (next == null && needsTtls(each)) {
        unfinished.add(() -> writer.end(each.key()));
      } else if (next == null) {
        writer.end(each.key());
      } else {
        unfinished.add(() -> copyRest(each, next));
      }
    }
    writeHeld();
    unfinished.forEach(Runnable::run);
  }

  /** Copies a key from a cursor on. A page that is too large is read again with fewer elements. */
  private void copyRest(Planned planned, String from) {
    SourceKey key = planned.key();
    int count = pageSize(planned);
    String cursor = from;
    while (cursor != null && !key.hasFailed) {
      String next = write(
          planned, cursor, count, source.call(planned.paging().read(key.name, cursor, count)));
      writeHeld();
      if (cursor.equals(next)) {
        count = Math.max(1, count / 8);
      }
      cursor = next;
    }
    if (planned.paging() == Paging.STREAM && !key.hasFailed) {
      try {
        new StreamState(source, server, writer, key).copy(reason -> deviations.accept(key, reason));
      } catch (UnexpectedReplyException e) {
        writer.fail(key, e.reason());
      }
    }
    writer.end(key);
  }

  /** Returns how many elements probably fit into a page, because Jedis holds a whole reply in memory. Fails a string that does not fit. */
  private int pageSize(Planned planned) {
    long maxBytes = writer.maxPageBytes();
    if (planned.bytes() > maxBytes
        && source.call(Request.of(planned.paging().lengthCommand, planned.key().name))
            instanceof Reply.Int length) {
      if (planned.paging() == Paging.STRING && length.value() > maxBytes) {
        writer.fail(
            planned.key(),
            "its " + length.value()
                + " bytes are more than the node accepts (miso.limits.value-bytes)");
      }
      return (int)
          Math.max(1, Math.min(elementsPerPage, length.value() * maxBytes / planned.bytes()));
    }
    return elementsPerPage;
  }

  /** Writes or holds one page. Returns the cursor of the next, the same cursor if the page is too large, or null if the key is complete or has failed. */
  private @Nullable String write(Planned planned, String cursor, int count, Reply reply) {
    SourceKey key = planned.key();
    try {
      Paging.Page page = planned.paging().page(key.name, cursor, count, reply);
      if (page.bytes() > writer.maxPageBytes()) {
        if (count > 1 && planned.paging() != Paging.STRING) {
          return cursor;
        }
        if (!writer.acceptsOversizedPages()) {
          throw new UnexpectedReplyException(
              "it has a value that is larger than the node accepts (miso.limits.value-bytes)");
        }
      }
      if (needsTtls(planned) && !page.writes().isEmpty()) {
        held.put(key, page.writes().get(0));
      } else {
        writer.write(key, page.writes());
      }
      return page.next();
    } catch (UnexpectedReplyException e) {
      writer.fail(key, e.reason());
      return null;
    }
  }

  /** Reads the TTLs for the held pages, and writes them. No other reply may be outstanding. */
  private void writeHeld() {
    held.forEach(members::request);
    held.forEach((key, page) -> {
      try {
        writer.write(key, members.receive(key, page, reason -> deviations.accept(key, reason)));
      } catch (UnexpectedReplyException e) {
        writer.fail(key, e.reason());
      }
    });
    held.clear();
  }
}
