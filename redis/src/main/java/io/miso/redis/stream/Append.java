package io.miso.redis.stream;

import io.miso.crdt.AppendLog;
import io.miso.crdt.LogId;
import io.miso.crdt.Mutation;
import io.miso.crdt.PagedState;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.engine.types.RangeRemoval;
import io.miso.redis.command.Call;
import io.miso.redis.command.EventClass;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One call of {@code XADD}. */
final class Append {
  private static final String ANY_SEQUENCE = "-*";

  private final Call call;
  private final Trimming trimming;
  private boolean mayCreate = true;

  /** Null for an id from the clock. */
  private @Nullable LogId requested;

  private boolean hasSequence;

  /** The option {@code IMPORT} accepts the last id again, because entries from different nodes can share an id. */
  private boolean isImport;

  private Append(Call call) {
    this.call = call;
    this.trimming = new Trimming(call);
  }

  static Reply run(Call call) {
    Append append = new Append(call);
    return append.add(append.parse());
  }

  /** Returns the position of the first field. */
  private int parse() {
    int index = 2;
    while (index < call.size()) {
      int next = trimming.parse(index);
      if (next == index && call.option(index).equals("nomkstream")) {
        mayCreate = false;
        next++;
      } else if (next == index && call.option(index).equals("import")) {
        isImport = true;
        next++;
      } else if (next == index) {
        parseId(call.text(index));
        break;
      }
      index = next;
    }
    trimming.validate(false);
    int strings = call.size() - index - 1;
    if (strings < 2 || strings % 2 != 0) {
      throw RedisException.arity("xadd");
    }
    if (hasSequence && LogId.MIN.equals(requested)) {
      throw new RedisException("ERR The ID specified in XADD must be greater than 0-0");
    }
    return index + 1;
  }

  private void parseId(String text) {
    if (!text.equals("*")) {
      hasSequence = !text.endsWith(ANY_SEQUENCE);
      requested = StreamIds.exact(hasSequence ? text : text.replace(ANY_SEQUENCE, "-0"));
    }
  }

  private Reply add(int firstField) {
    Key key = call.key(1);
    AppendLog before = call.db().get(key, AppendLog.empty());
    if (!mayCreate && !before.isLive()) {
      return Reply.NULL;
    }
    Value fields = Value.array(
        IntStream.range(firstField, call.size()).mapToObj(call::value).toList());
    AppendLog after = edit(key, before, fields);
    call.notify(EventClass.STREAM, "xadd", key);
    if (after.size() <= before.size()) {
      call.notify(EventClass.STREAM, "xtrim", key);
    }
    return StreamReplies.id(after.lastId());
  }

  /** A large trim comes first, because a worker can compute it. It leaves the last entry, which the new id depends on. */
  private AppendLog edit(Key key, AppendLog before, Value fields) {
    int count = PagedState.appliesTo(before) ? trimming.count(before) : 0;
    if (!new RangeRemoval(0, count).isSlowIn(before)) {
      return call.db()
          .edit(key, AppendLog.empty(), (log, writer) -> appendAndTrim(log, writer, fields, 0));
    }
    RangeRemoval first = new RangeRemoval(0, Math.min(count, before.size() - 1));
    return call.db()
        .removeAndEdit(
            key, before, first, (log, writer) -> appendAndTrim(log, writer, fields, first.count()));
  }

  /** Makes one mutation of both steps, so that the limit for elements applies to the trimmed stream. */
  private Mutation<AppendLog> appendAndTrim(
      AppendLog log, ReplicaId writer, Value fields, int removed) {
    LogId id = id(log, writer);
    Mutation<AppendLog> appended = isImport
        ? log.appendCopy(writer, new AppendLog.Entry(id, fields))
        : log.append(writer, id, fields);
    int count = trimming.count(appended.state(), removed);
    if (count == 0) {
      return appended;
    }
    Mutation<AppendLog> trimmed = appended.state().trim(writer, count);
    return new Mutation<>(trimmed.state(), appended.delta().join(trimmed.delta()));
  }

  private LogId id(AppendLog log, ReplicaId writer) {
    long ms = requested == null ? call.db().nowMs() : requested.ms();
    LogId id = hasSequence ? requested : log.nextId(writer, ms, call.db().hasPeers());
    LogId last = log.lastId();
    if (isImport && last.equals(id)) {
      return last;
    }
    if (id == null || last.equals(LogId.MAX)) {
      throw new RedisException(
          "ERR The stream has exhausted the last possible ID, unable to add more items");
    }
    if (!id.isAfter(last) || (requested != null && id.ms() != ms)) {
      throw new RedisException(
          "ERR The ID specified in XADD is equal or smaller than the target stream top item");
    }
    return id;
  }
}
