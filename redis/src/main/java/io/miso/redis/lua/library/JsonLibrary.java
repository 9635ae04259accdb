package io.miso.redis.lua.library;

import static io.miso.redis.lua.Nil.NIL;

import io.miso.redis.lua.Args;
import io.miso.redis.lua.LimitExceededException;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaTable;
import io.miso.redis.lua.Userdata;
import java.util.ArrayList;
import java.util.List;

/** One instance of the library {@code cjson}, with its settings. */
final class JsonLibrary {

  /** The encoder and the decoder use the Java stack, so the settings cannot raise their depth beyond this. */
  static final int MAX_DEPTH = 1000;

  private static final int MAX_PRECISION = 14;
  private static final int BYTES = 1024;

  /** The current value of a setting, in the form in which scripts see it. */
  static final class Setting {
    private final Object initial;
    private Object value;

    private Setting(Object initial) {
      this.initial = initial;
      this.value = initial;
    }

    int integer() {
      return ((Double) value).intValue();
    }

    boolean isOn() {
      return Lua.isTrue(value);
    }

    boolean isNull() {
      return value.equals("null");
    }

    private Object configureInteger(Args args, int position, int min, int max) {
      if (args.get(position) != NIL) {
        int number = args.integer(position);
        args.check(
            number >= min && number <= max, 1, "expected integer between " + min + " and " + max);
        value = (double) number;
      }
      return value;
    }

    private Object configureSwitch(Args args, boolean allowsNull) {
      if (args.get(1) instanceof Boolean) {
        value = args.get(1);
      } else if (args.get(1) != NIL) {
        String word = args.string(1);
        boolean isNull = allowsNull && word.equals("null");
        args.check(
            isNull || word.equals("on") || word.equals("off"), 1, "invalid option '" + word + "'");
        value = isNull ? word : Boolean.valueOf(word.equals("on"));
      }
      return value;
    }
  }

  private final List<Setting> settings = new ArrayList<>();
  final Setting convertsSparseArrays = setting(false);
  final Setting sparseRatio = setting(2.0);
  final Setting safeArrayLength = setting(10.0);
  final Setting encodeDepth = setting((double) MAX_DEPTH);
  final Setting decodeDepth = setting((double) MAX_DEPTH);
  final Setting precision = setting((double) MAX_PRECISION);
  final Setting encodesInvalidNumbers = setting(false);
  final Setting decodesInvalidNumbers = setting(true);
  private final Setting keepsBuffer = setting(true);

  private JsonLibrary() {}

  private Setting setting(Object initial) {
    Setting setting = new Setting(initial);
    settings.add(setting);
    return setting;
  }

  /** Restores the default settings. */
  void reset() {
    settings.forEach(setting -> setting.value = setting.initial);
  }

  static JsonLibrary install(LuaTable library) {
    JsonLibrary json = new JsonLibrary();
    library.put("_NAME", "cjson");
    library.put("_VERSION", "2.1.0");
    library.put("null", Userdata.NULL);
    library.function(
        "encode", args -> new JsonEncoder(json, args.meter()).encode(only(args).get(1)));
    library.function(
        "decode", args -> new JsonDecoder(json, args.meter(), only(args).string(1)).decode());
    library.function(
        "encode_sparse_array",
        args -> Lua.results(
            json.convertsSparseArrays.configureSwitch(args, false),
            json.sparseRatio.configureInteger(args, 2, 0, Integer.MAX_VALUE),
            json.safeArrayLength.configureInteger(args, 3, 0, Integer.MAX_VALUE)));
    library.function(
        "encode_max_depth",
        args -> json.encodeDepth.configureInteger(args, 1, 1, Integer.MAX_VALUE));
    library.function(
        "decode_max_depth",
        args -> json.decodeDepth.configureInteger(args, 1, 1, Integer.MAX_VALUE));
    library.function(
        "encode_number_precision",
        args -> json.precision.configureInteger(args, 1, 1, MAX_PRECISION));
    library.function("encode_keep_buffer", args -> json.keepsBuffer.configureSwitch(args, false));
    library.function(
        "encode_invalid_numbers", args -> json.encodesInvalidNumbers.configureSwitch(args, true));
    library.function(
        "decode_invalid_numbers", args -> json.decodesInvalidNumbers.configureSwitch(args, false));
    library.function("new", args -> {
      args.meter().allocate(BYTES);
      LuaTable another = args.vm().newTable();
      install(another);
      return another;
    });
    return json;
  }

  private static Args only(Args args) {
    args.check(args.count() == 1, 1, "expected 1 argument");
    return args;
  }

  static void requireDepth(int depth) {
    if (depth > MAX_DEPTH) {
      throw LimitExceededException.depth("JSON", MAX_DEPTH);
    }
  }
}
