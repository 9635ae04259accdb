package io.miso.app.export;

/** One line of a file that has data. */
public sealed interface ExportedValue permits Content.ExportedCrdt, RedisValue {

  /** Returns the number of its first line, from 1. */
  long line();

  String function();

  /** Returns the object id. */
  String object();

  String name();

  default boolean isOfObject(ExportedValue other) {
    return function().equals(other.function()) && object().equals(other.object());
  }
}
