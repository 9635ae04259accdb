package io.miso.redis.command;

/** The classes of keyspace events, each with its letter in {@code notify-keyspace-events}. */
public enum EventClass {
  GENERIC('g'),
  STRING('$'),
  LIST('l'),
  SET('s'),
  HASH('h'),
  SORTED_SET('z'),
  EXPIRED('x'),
  EVICTED('e'),
  STREAM('t'),
  KEY_MISS('m'),
  MODULE('d'),
  NEW_KEY('n');

  private final char letter;

  EventClass(char letter) {
    this.letter = letter;
  }

  public char letter() {
    return letter;
  }
}
