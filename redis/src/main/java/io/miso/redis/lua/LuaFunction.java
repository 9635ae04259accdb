package io.miso.redis.lua;

/** A Lua value of the type {@code function}. */
public abstract sealed class LuaFunction extends HeapObject permits Builtin, Closure {}
