package io.miso.redis.lua;

/** An object whose memory a {@link Census} counts once. */
abstract class HeapObject {

  /** The estimated size of an object with a few fields. */
  static final int OBJECT_BYTES = 64;

  /** The estimated size of a reference and the number that it may point to. */
  static final int SLOT_BYTES = 24;

  /** The number of the last census that reached this object. */
  int lastCensus;

  /** Adds the objects that this one refers to, and returns its own estimated size in bytes. */
  abstract long measure(Census census);
}
