package io.miso.redis.strings;

import static io.miso.redis.command.Flag.DENYOOM;
import static io.miso.redis.command.Flag.FAST;
import static io.miso.redis.command.KeySpec.FIRST;

import io.miso.crdt.Crdt;
import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.EventClass;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The commands for the length and for ranges of a string. */
final class Substrings {

  static final String REPLACES_WHOLE =
      "Assigns the whole string. The latest assignment wins; concurrent changes are not combined.";

  private Substrings() {}

  static void register(CommandTable.Group group) {
    group.read(
        "strlen", 2, FIRST, Substrings::length, "Returns the length of a string in bytes.", FAST);
    group.read("getrange", 4, FIRST, Substrings::getRange, "Returns a part of a string.");
    group.read(
        "substr", 4, FIRST, Substrings::getRange, "Returns a part of a string, like GETRANGE.");
    group.write(
        "append",
        3,
        FIRST,
        Substrings::append,
        "Appends to a string.",
        REPLACES_WHOLE,
        DENYOOM,
        FAST);
    group.write(
        "setrange",
        4,
        FIRST,
        Substrings::setRange,
        "Overwrites a part of a string, and pads it with zero bytes if necessary.",
        REPLACES_WHOLE,
        DENYOOM);
  }

  private static Reply length(Call call) {
    return Reply.of(Strings.bytesOf(call.db().find(call.key(1))).length);
  }

  private static Reply getRange(Call call) {
    long start = call.integer(2);
    long end = call.integer(3);
    byte[] bytes = Strings.bytesOf(call.db().find(call.key(1)));
    Range range = Range.of(start, end, bytes.length);
    return Range.isReversed(start, end) || range.isEmpty()
        ? Reply.text("")
        : Reply.bulk(Arrays.copyOfRange(bytes, (int) range.first(), (int) range.last() + 1));
  }

  private static Reply append(Call call) {
    Crdt<?> current = call.db().find(call.key(1));
    byte[] bytes = Strings.bytesToModify(current);
    return overwrite(call, current, bytes, bytes.length, call.arg(2));
  }

  private static Reply setRange(Call call) {
    long offset = call.integer(2);
    if (offset < 0) {
      throw new RedisException("ERR offset is out of range");
    }
    Crdt<?> current = call.db().find(call.key(1));
    byte[] bytes = Strings.bytesToModify(current);
    return call.arg(3).length == 0
        ? Reply.of(bytes.length)
        : overwrite(call, current, bytes, offset, call.arg(3));
  }

  private static Reply overwrite(
      Call call, @Nullable Crdt<?> current, byte[] bytes, long offset, byte[] part) {
    int end = Strings.checkedLength(call.db(), offset, part.length);
    byte[] result = end > bytes.length ? Arrays.copyOf(bytes, end) : bytes;
    System.arraycopy(part, 0, result, (int) offset, part.length);
    Key key = call.key(1);
    Strings.modify(call.db(), key, current, result);
    call.notify(EventClass.STRING, call.command().name(), key);
    return Reply.of(result.length);
  }
}
