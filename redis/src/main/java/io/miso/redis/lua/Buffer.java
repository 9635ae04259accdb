package io.miso.redis.lua;

/** Builds a string within the memory limit. */
public final class Buffer extends HeapObject {

  private final Meter meter;
  private final StringBuilder text = new StringBuilder();

  public Buffer(Meter meter) {
    this.meter = meter;
  }

  public Buffer add(char character) {
    meter.allocate(1);
    text.append(character);
    return this;
  }

  public Buffer add(String string) {
    meter.allocate(string.length());
    text.append(string);
    return this;
  }

  public Buffer add(String string, int from, int until) {
    meter.allocate(until - from);
    text.append(string, from, until);
    return this;
  }

  /** Adds the lowest bytes of an integer. Bytes beyond the eighth are zero. */
  public Buffer addInteger(long value, int size, boolean bigEndian) {
    for (int i = 0; i < size; i++) {
      int position = bigEndian ? size - 1 - i : i;
      add(position < Long.BYTES ? (char) ((value >>> (position * Byte.SIZE)) & 0xff) : '\0');
    }
    return this;
  }

  public int length() {
    return text.length();
  }

  public String build() {
    meter.allocateString(text.length());
    return text.toString();
  }

  @Override
  long measure(Census census) {
    return OBJECT_BYTES + (long) text.capacity();
  }
}
