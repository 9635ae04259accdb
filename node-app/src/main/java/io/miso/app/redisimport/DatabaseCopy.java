package io.miso.app.redisimport;

import io.miso.app.process.Stopwatch;
import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Replies;
import io.miso.app.redisclient.Replies.UnexpectedReplyException;
import io.miso.app.redisclient.ReplyReader;
import io.miso.app.redisclient.Request;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Copies the selected database of the source. It holds one page of keys and one page of elements at a time. */
final class DatabaseCopy {
  static final int KEYS_PER_PAGE = 200;

  /** A larger key is read on its own, because the source buffers the replies to a whole pipeline. */
  private static final long MAX_PIPELINED_BYTES = 256 << 10;

  private static final long MISSING = -2;

  private record Planned(SourceKey key, Paging paging) {}

  private final RedisConnection source;
  private final KeySink writer;
  private final int elementsPerPage;
  private final boolean hasExpiringFields;
  private final boolean knowsExpiryTimes;

  /** @param hasExpiringFields whether a hash may have fields with their own TTL */
  DatabaseCopy(
      RedisConnection source, KeySink writer, boolean hasExpiringFields, int elementsPerPage) {
    this.elementsPerPage = elementsPerPage;
    this.source = source;
    this.writer = writer;
    this.hasExpiringFields = hasExpiringFields;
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
      List<byte[]> names =
          Replies.array(page.get(1)).stream().map(Replies::bytes).toList();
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
    List<Planned> pipelined = new ArrayList<>();
    List<Planned> alone = new ArrayList<>();
    for (byte[] name : names) {
      Optional<Planned> planned = plan(name, source.receive(), source.receive());
      boolean isLarge =
          source.receive() instanceof Reply.Int usage && usage.value() > MAX_PIPELINED_BYTES;
      planned.ifPresent(each -> (isLarge || needsCalls(each) ? alone : pipelined).add(each));
    }
    copyPipelined(pipelined);
    alone.forEach(each -> copyRest(each, Paging.START));
  }

  /** Returns nothing if the key no longer exists, or cannot be imported. */
  private Optional<Planned> plan(byte[] name, Reply type, Reply expiry) {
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
      return Optional.of(new Planned(new SourceKey(name, expiryMs), paging));
    } catch (UnexpectedReplyException e) {
      writer.fail(new SourceKey(name, SourceKey.NO_EXPIRY), e.reason());
      return Optional.empty();
    }
  }

  /** Returns true if copying the key takes other requests than those for its pages. */
  private boolean needsCalls(Planned planned) {
    return planned.paging() == Paging.STREAM
        || (planned.paging() == Paging.HASH && hasExpiringFields);
  }

  private void copyPipelined(List<Planned> keys) {
    keys.forEach(
        each -> source.send(each.paging().read(each.key().name, Paging.START, elementsPerPage)));
    List<Runnable> unfinished = new ArrayList<>();
    for (Planned each : keys) {
      Reply reply = source.receive(writer.maxPageBytes());
      String next = reply.equals(ReplyReader.TOO_LARGE)
          ? Paging.START
          : write(each, Paging.START, elementsPerPage, reply);
      if (next == null) {
        writer.end(each.key());
      } else {
        unfinished.add(() -> copyRest(each, next));
      }
    }
    unfinished.forEach(Runnable::run);
  }

  /** Copies a key from a cursor on. A page that is too large is read again with fewer elements. */
  private void copyRest(Planned planned, String from) {
    SourceKey key = planned.key();
    int count = elementsPerPage;
    String cursor = from;
    while (cursor != null && !key.hasFailed) {
      source.send(planned.paging().read(key.name, cursor, count));
      Reply reply = source.receive(writer.maxPageBytes());
      if (reply.equals(ReplyReader.TOO_LARGE) && count > 1 && planned.paging() != Paging.STRING) {
        count = Math.max(1, count / 8);
      } else {
        cursor = write(planned, cursor, count, reply);
      }
    }
    if (planned.paging() == Paging.STREAM && !key.hasFailed) {
      try {
        new StreamState(source, writer, key).copy();
      } catch (UnexpectedReplyException e) {
        writer.fail(key, e.reason());
      }
    }
    writer.end(key);
  }

  /** Writes one page. Returns the cursor of the next, or null if the key is complete or has failed. */
  private @Nullable String write(Planned planned, String cursor, int count, Reply reply) {
    SourceKey key = planned.key();
    try {
      Paging.Page page = planned.paging().page(key.name, cursor, count, reply);
      if (planned.paging() == Paging.HASH && hasExpiringFields && !page.writes().isEmpty()) {
        requirePermanentFields(key, Replies.array(Replies.array(reply).get(1)));
      }
      writer.write(key, page.writes());
      return page.next();
    } catch (UnexpectedReplyException e) {
      writer.fail(key, e.reason());
      return null;
    }
  }

  private void requirePermanentFields(SourceKey key, List<Reply> fieldsAndValues) {
    Request request = Request.of("HPTTL", key.name, "FIELDS", fieldsAndValues.size() / 2);
    for (int i = 0; i < fieldsAndValues.size(); i += 2) {
      request.add((Object) Replies.bytes(fieldsAndValues.get(i)));
    }
    if (Replies.array(source.call(request)).stream().anyMatch(ttl -> Replies.number(ttl) >= 0)) {
      throw new UnexpectedReplyException("MISO has no TTLs for the fields of a hash");
    }
  }
}
