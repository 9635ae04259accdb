package io.miso.redis.strings;

import static io.miso.redis.command.Flag.DENYOOM;
import static io.miso.redis.command.Flag.FAST;
import static io.miso.redis.command.KeySpec.FIRST;
import static io.miso.redis.strings.Substrings.REPLACES_WHOLE;

import io.miso.crdt.Crdt;
import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.EventClass;
import io.miso.redis.command.KeySpec;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntBinaryOperator;

/** The commands that treat a string as an array of bits. */
final class Bitmaps {

  private Bitmaps() {}

  static void register(CommandTable.Group group) {
    group.read("getbit", 3, FIRST, Bitmaps::getBit, "Returns one bit.", FAST);
    group.read(
        "bitcount", -2, FIRST, Bitmaps::count, "Counts the ones in a string or in a range of it.");
    group.read(
        "bitpos",
        -3,
        FIRST,
        Bitmaps::position,
        "Finds the first one or zero in a string or in a range of it.");
    group.read(
        "bitfield_ro",
        -2,
        FIRST,
        BitFields::run,
        "Reads integers of any width at any bit offset.",
        FAST);
    group.write(
        "setbit", 4, FIRST, Bitmaps::setBit, "Sets or clears one bit.", REPLACES_WHOLE, DENYOOM);
    group.write(
        "bitfield",
        -2,
        FIRST,
        BitFields::run,
        "Reads, sets and increments integers of any width at any bit offset.",
        REPLACES_WHOLE,
        DENYOOM);
    group.write(
        "bitop",
        -4,
        KeySpec.range(2, -1, 1),
        Bitmaps::combine,
        "Stores the bitwise AND, OR, XOR or NOT of strings.",
        "Reads this node's replicas, then assigns the destination like SET.",
        DENYOOM);
  }

  private static Reply getBit(Call call) {
    long offset = Bits.offset(call.arg(2), 0);
    return Reply.of(Bits.get(Strings.bytesOf(call.db().find(call.key(1))), offset));
  }

  private static Reply setBit(Call call) {
    long offset = Bits.offset(call.arg(2), 0);
    boolean bit = call.integer(3, 0, 1, "ERR bit is not an integer or out of range") == 1;
    Key key = call.key(1);
    Crdt<?> current = call.db().find(key);
    byte[] before = Strings.bytesToModify(current);
    byte[] bytes = Bits.covering(call.db(), before, offset);
    boolean old = Bits.get(bytes, offset);
    if (old != bit || bytes.length > before.length) {
      Bits.set(bytes, offset, bit);
      Strings.modify(call.db(), key, current, bytes);
      call.notify(EventClass.STRING, "setbit", key);
    }
    return Reply.of(old);
  }

  private static Reply count(Call call) {
    if (call.size() > 5) {
      throw RedisException.syntax();
    }
    long start = call.size() > 2 ? call.integer(2) : 0;
    boolean inBits = isInBits(call, 4);
    long end = call.size() > 3 ? call.integer(3) : Long.MAX_VALUE;
    byte[] bytes = Strings.bytesOf(call.db().find(call.key(1)));
    return Reply.of(
        Range.isReversed(start, end) ? 0 : Bits.count(bytes, bitRange(bytes, start, end, inBits)));
  }

  private static Reply position(Call call) {
    long bit = call.integer(2);
    if (bit != 0 && bit != 1) {
      throw new RedisException("ERR The bit argument must be 1 or 0.");
    }
    if (call.size() > 6) {
      throw RedisException.syntax();
    }
    long start = call.size() > 3 ? call.integer(3) : 0;
    boolean inBits = isInBits(call, 5);
    boolean hasEnd = call.size() > 4;
    long end = hasEnd ? call.integer(4) : Long.MAX_VALUE;
    Crdt<?> state = call.db().find(call.key(1));
    if (state == null) {
      return Reply.of(bit == 1 ? -1 : 0);
    }
    byte[] bytes = Strings.bytesOf(state);
    Range range = bitRange(bytes, start, end, inBits);
    long found = Bits.find(bytes, range, bit == 1);
    // Without an end, the string counts as padded with zeros.
    boolean isInPadding = found < 0 && bit == 0 && !hasEnd && !range.isEmpty();
    return Reply.of(isInPadding ? range.last() + 1 : found);
  }

  private static boolean isInBits(Call call, int index) {
    return switch (index < call.size() ? call.option(index) : "byte") {
      case "bit" -> true;
      case "byte" -> false;
      default -> throw RedisException.syntax();
    };
  }

  private static Range bitRange(byte[] bytes, long start, long end, boolean inBits) {
    Range range = Range.of(start, end, inBits ? (long) bytes.length * Byte.SIZE : bytes.length);
    return inBits || range.isEmpty()
        ? range
        : new Range(range.first() * Byte.SIZE, (range.last() + 1) * Byte.SIZE - 1);
  }

  private static Reply combine(Call call) {
    byte[] result = call.option(1).equals("not") ? inverse(call) : combination(call);
    Key destination = call.key(2);
    if (result.length == 0) {
      StringCommands.delete(call, destination);
    } else {
      Strings.set(call.db(), destination, Values.of(result));
      call.notify(EventClass.STRING, "set", destination);
    }
    return Reply.of(result.length);
  }

  private static byte[] inverse(Call call) {
    if (call.size() != 4) {
      throw new RedisException("ERR BITOP NOT must be called with a single source key.");
    }
    byte[] bytes = Strings.bytesOf(call.db().find(call.key(3)));
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) ~bytes[i];
    }
    return bytes;
  }

  private static byte[] combination(Call call) {
    IntBinaryOperator operator = switch (call.option(1)) {
      case "and" -> (one, other) -> one & other;
      case "or" -> (one, other) -> one | other;
      case "xor" -> (one, other) -> one ^ other;
      default -> throw RedisException.syntax();
    };
    // Repeating a key must not multiply the cost: only the parity of its occurrences matters.
    Map<Key, Integer> uses = new LinkedHashMap<>();
    call.keys(3, call.size()).forEach(key -> uses.merge(key, 1, (one, other) -> one % 2 + 1));
    List<Key> sources = new ArrayList<>();
    uses.forEach((key, times) -> sources.addAll(Collections.nCopies(times, key)));
    byte[] result = Strings.bytesOf(call.db().find(sources.get(0)));
    for (Key key : sources.subList(1, sources.size())) {
      byte[] source = Strings.bytesOf(call.db().find(key));
      result = source.length > result.length ? Arrays.copyOf(result, source.length) : result;
      for (int i = 0; i < source.length; i++) {
        result[i] = (byte) operator.applyAsInt(result[i], source[i]);
      }
      if (operator.applyAsInt(1, 0) == 0) {
        Arrays.fill(result, source.length, result.length, (byte) 0);
      }
    }
    return result;
  }
}
