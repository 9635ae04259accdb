package io.miso.redis.lua;

/** The Lua value {@code nil}. */
public enum Nil {
  NIL
}
