package io.miso.redis.lua.library;

import io.miso.redis.lua.Args;
import io.miso.redis.lua.Buffer;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.LuaTable;
import java.util.ArrayList;
import java.util.List;

/** The library {@code cmsgpack}. */
final class MessagePackLibrary {

  private MessagePackLibrary() {}

  static void install(LuaTable library) {
    library.put("_NAME", "cmsgpack");
    library.put("_VERSION", "lua-cmsgpack 0.4.0");
    library.function("pack", MessagePackLibrary::pack);
    library.function("unpack", args -> unpack(args, 0, 0));
    library.function("unpack_one", args -> unpack(args, 1, args.integer(2, 0)));
    library.function("unpack_limit", args -> unpack(args, args.integer(2), args.integer(3, 0)));
  }

  private static String pack(Args args) {
    args.check(args.count() > 0, 0, "MessagePack pack needs input.");
    Buffer bytes = new Buffer(args.meter());
    MessagePackEncoder encoder = new MessagePackEncoder(bytes);
    for (Object value : args.from(1)) {
      encoder.value(value, 0);
    }
    return bytes.build();
  }

  /** Returns all values if the limit and the offset are 0. Otherwise the values follow the next offset, which is -1 at the end. */
  private static Object unpack(Args args, int limit, int offset) {
    String bytes = args.string(1);
    if (offset < 0 || limit < 0) {
      throw new LuaError("Invalid request to unpack with offset of " + offset + " and limit of "
          + bytes.length() + ".");
    } else if (offset > bytes.length()) {
      throw new LuaError(
          "Start offset " + offset + " greater than input length " + bytes.length() + ".");
    }
    boolean takesAll = limit == 0 && offset == 0;
    MessagePackDecoder decoder = new MessagePackDecoder(args.meter(), bytes, offset);
    List<Object> values = new ArrayList<>();
    while (decoder.position() < bytes.length() && (takesAll || values.size() < limit)) {
      if (values.size() == Args.MAX_RESULTS) {
        throw new LuaError(
            "stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)");
      }
      values.add(decoder.value(0));
    }
    if (!takesAll) {
      values.add(0, decoder.position() == bytes.length() ? -1.0 : decoder.position());
    }
    return values.toArray();
  }
}
