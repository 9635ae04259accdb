package io.miso.redis.lua.library;

import io.miso.redis.lua.LuaTable;
import io.miso.redis.lua.Vm;
import java.util.function.Supplier;

/** Adds all libraries to a Lua state. */
public final class Libraries {

  private Libraries() {}

  /**
   * Adds the libraries to the globals. Returns an action that restores the settings which scripts can change.
   *
   * @param random the generator of the current run
   */
  public static Runnable install(Vm vm, Supplier<Rand48> random) {
    LuaTable globals = vm.globals();
    BaseLibrary.install(globals);
    ChunkLibrary.install(globals);
    StringLibrary.install(library(vm, "string"));
    vm.stringMetatable().put("__index", globals.get("string"));
    TableLibrary.install(library(vm, "table"));
    MathLibrary.install(library(vm, "math"), random);
    CoroutineLibrary.install(library(vm, "coroutine"));
    BitLibrary.install(library(vm, "bit"));
    JsonLibrary json = JsonLibrary.install(library(vm, "cjson"));
    MessagePackLibrary.install(library(vm, "cmsgpack"));
    StructLibrary.install(library(vm, "struct"));
    double start = vm.meter().seconds();
    library(vm, "os").function("clock", args -> vm.meter().seconds() - start);
    return json::reset;
  }

  private static LuaTable library(Vm vm, String name) {
    LuaTable library = vm.newTable();
    vm.globals().put(name, library);
    return library;
  }
}
