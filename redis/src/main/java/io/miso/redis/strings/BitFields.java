package io.miso.redis.strings;

import io.miso.crdt.Crdt;
import io.miso.redis.command.Call;
import io.miso.redis.command.EventClass;
import io.miso.redis.command.Flag;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/** The commands {@code BITFIELD} and {@code BITFIELD_RO}. */
final class BitFields {

  private enum Action {
    GET,
    SET,
    INCRBY
  }

  private enum Overflow {
    WRAP,
    SAT,
    FAIL
  }

  /** An integer within the string. */
  private record Field(boolean isSigned, int width, long offset) {

    static Field parse(Call call, int index) {
      byte[] type = call.arg(index);
      boolean isSigned = type.length > 0 && type[0] == 'i';
      long width = isSigned || (type.length > 0 && type[0] == 'u')
          ? Numbers.parseLong(Arrays.copyOfRange(type, 1, type.length)).orElse(0)
          : 0;
      if (width < 1 || width > (isSigned ? Long.SIZE : Long.SIZE - 1)) {
        throw new RedisException(
            "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.");
      }
      return new Field(isSigned, (int) width, Bits.offset(call.arg(index + 1), (int) width));
    }

    long read(byte[] bytes) {
      long value = 0;
      for (int i = 0; i < width; i++) {
        value = (value << 1) | (Bits.get(bytes, offset + i) ? 1 : 0);
      }
      return wrap(value);
    }

    void write(byte[] bytes, long value) {
      for (int i = 0; i < width; i++) {
        Bits.set(bytes, offset + i, ((value >>> (width - 1 - i)) & 1) == 1);
      }
    }

    long wrap(long value) {
      int unused = Long.SIZE - width;
      return isSigned ? (value << unused) >> unused : (value << unused) >>> unused;
    }

    long max() {
      return Long.MAX_VALUE >>> (Long.SIZE - width - (isSigned ? 0 : 1));
    }

    long min() {
      return isSigned ? -max() - 1 : 0;
    }
  }

  private record Operation(Action action, Field field, long operand, Overflow overflow) {

    /** Returns the field's next value, or nothing if the operation fails. */
    OptionalLong next(long old) {
      long base = action == Action.INCRBY ? old : 0;
      long sum = base + operand;
      boolean exceedsLong = ((base ^ sum) & (operand ^ sum)) < 0;
      if (overflow == Overflow.WRAP || (!exceedsLong && field.wrap(sum) == sum)) {
        return OptionalLong.of(field.wrap(sum));
      }
      // Redis takes a negative value for an unsigned field as a large one.
      boolean isTooLarge = operand > 0 || (action == Action.SET && !field.isSigned());
      return overflow == Overflow.FAIL
          ? OptionalLong.empty()
          : OptionalLong.of(isTooLarge ? field.max() : field.min());
    }
  }

  private BitFields() {}

  static Reply run(Call call) {
    List<Operation> operations = parse(call);
    OptionalLong lastWritten = operations.stream()
        .filter(operation -> operation.action() != Action.GET)
        .mapToLong(operation -> operation.field().offset() + operation.field().width() - 1)
        .max();
    if (lastWritten.isPresent() && call.command().has(Flag.READONLY)) {
      throw new RedisException("ERR BITFIELD_RO only supports the GET subcommand");
    }
    Key key = call.key(1);
    Crdt<?> current = call.db().find(key);
    if (lastWritten.isEmpty()) {
      return apply(operations, Strings.bytesOf(current));
    }
    byte[] before = Strings.bytesToModify(current);
    byte[] bytes = Bits.covering(call.db(), before.clone(), lastWritten.getAsLong());
    Reply replies = apply(operations, bytes);
    if (!Arrays.equals(before, bytes)) {
      Strings.modify(call.db(), key, current, bytes);
      call.notify(EventClass.STRING, "setbit", key);
    }
    return replies;
  }

  private static Reply apply(List<Operation> operations, byte[] bytes) {
    List<Reply> replies = new ArrayList<>(operations.size());
    for (Operation operation : operations) {
      long old = operation.field().read(bytes);
      if (operation.action() == Action.GET) {
        replies.add(Reply.of(old));
        continue;
      }
      OptionalLong next = operation.next(old);
      next.ifPresent(value -> operation.field().write(bytes, value));
      replies.add(
          next.isEmpty()
              ? Reply.NULL
              : Reply.of(operation.action() == Action.SET ? old : next.getAsLong()));
    }
    return new Reply.Array(replies);
  }

  private static List<Operation> parse(Call call) {
    List<Operation> operations = new ArrayList<>();
    Overflow overflow = Overflow.WRAP;
    for (int i = 2; i < call.size(); ) {
      String name = call.option(i);
      int remaining = call.size() - i - 1;
      if (name.equals("overflow") && remaining >= 1) {
        overflow = overflow(call.option(i + 1));
        i += 2;
      } else if (name.equals("get") && remaining >= 2) {
        operations.add(new Operation(Action.GET, Field.parse(call, i + 1), 0, overflow));
        i += 3;
      } else if ((name.equals("set") || name.equals("incrby")) && remaining >= 3) {
        Action action = name.equals("set") ? Action.SET : Action.INCRBY;
        operations.add(
            new Operation(action, Field.parse(call, i + 1), call.integer(i + 3), overflow));
        i += 4;
      } else {
        throw RedisException.syntax();
      }
    }
    return operations;
  }

  private static Overflow overflow(String name) {
    return switch (name) {
      case "wrap" -> Overflow.WRAP;
      case "sat" -> Overflow.SAT;
      case "fail" -> Overflow.FAIL;
      default -> throw new RedisException("ERR Invalid OVERFLOW type specified");
    };
  }
}
