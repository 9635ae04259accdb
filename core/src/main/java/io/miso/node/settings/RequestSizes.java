package io.miso.node.settings;

import com.typesafe.config.Config;

/**
 * The size limits that depend on each other and on the heap. A limit that is {@code auto} adapts to
 * the explicit ones, and is never lower than it was by default in earlier releases.
 *
 * @param value maximum size of a set element or register value
 * @param each maximum size of one request
 * @param inFlight maximum total size of the requests in flight
 */
record RequestSizes(long value, long each, long inFlight) {
  private static final String VALUE = "limits.value-bytes";
  private static final String EACH = "limits.request-bytes";
  private static final String IN_FLIGHT = "limits.request-bytes-in-flight";

  private static final long MIB = 1 << 20;
  private static final long MIN_AUTO_VALUE_BYTES = MIB;
  private static final long MAX_AUTO_VALUE_BYTES = 16 * MIB;
  private static final long MIN_AUTO_REQUEST_BYTES = 4 * MIB;

  /**
   * The heap that {@code auto} requires per byte of a value. Receiving, decoding, storing and
   * replicating a value each copy it, and several clients may write at once.
   */
  private static final int HEAP_PER_VALUE_BYTE = 48;

  /** An upper bound for the tags and lengths in a request. */
  private static final int FIELDS_BYTES = 1024;

  /** An explicit request limit must leave room for names of this length, but not for longer ones. */
  private static final int GUARANTEED_NAME_BYTES = 256;

  /** A request is one array, and needs a second one while it is decompressed. */
  private static final long MAX_REQUEST_BYTES = 1 << 30;

  static RequestSizes read(Config miso, int nameBytes, long peerFrameBytes, long heapBytes) {
    long maxEach = isAuto(miso, EACH) ? autoRequestCeiling(miso) : miso.getBytes(EACH);
    long value = isAuto(miso, VALUE)
        ? autoValue(Math.min(maxEach - overhead(nameBytes), peerFrameBytes / 2), heapBytes)
        : miso.getBytes(VALUE);
    if (value < 1) {
      throw new InvalidSettingsException(VALUE + " must be at least 1 byte, not " + value);
    }
    long wanted = value + Math.max(MIB, overhead(nameBytes));
    long each =
        isAuto(miso, EACH) ? Math.min(maxEach, Math.max(MIN_AUTO_REQUEST_BYTES, wanted)) : maxEach;
    checkRequest(each, value + overhead(Math.min(nameBytes, GUARANTEED_NAME_BYTES)));
    return new RequestSizes(value, each, inFlight(miso, 2 * each));
  }

  private static boolean isAuto(Config miso, String key) {
    return miso.getString(key).strip().equals("auto");
  }

  /** Returns the bytes that a request needs beside its value: four names and the field tags. */
  private static long overhead(int nameBytes) {
    return 4L * nameBytes + FIELDS_BYTES;
  }

  private static long autoValue(long ceiling, long heapBytes) {
    long affordable = Math.min(MAX_AUTO_VALUE_BYTES, heapBytes / HEAP_PER_VALUE_BYTE / MIB * MIB);
    return Math.max(MIN_AUTO_VALUE_BYTES, Math.min(affordable, ceiling));
  }

  /** Returns the largest request that an explicit size for the requests in flight allows. */
  private static long autoRequestCeiling(Config miso) {
    if (miso.getString(IN_FLIGHT).strip().endsWith("%")) {
      return MAX_REQUEST_BYTES;
    }
    long half = miso.getBytes(IN_FLIGHT) / 2;
    return Math.max(MIN_AUTO_REQUEST_BYTES, Math.min(half, MAX_REQUEST_BYTES));
  }

  private static void checkRequest(long each, long min) {
    if (each < min || each > MAX_REQUEST_BYTES) {
      throw new InvalidSettingsException(EACH + " must be from " + min + " to " + MAX_REQUEST_BYTES
          + " bytes, not " + each + ". A request must hold a value of " + VALUE
          + " and its names, and take at most half of " + IN_FLIGHT + ".");
    }
  }

  /** Returns the budget for all requests. It holds at least one request, both compressed and decompressed. */
  private static long inFlight(Config miso, long least) {
    String text = miso.getString(IN_FLIGHT).strip();
    if (text.endsWith("%")) {
      return Math.max(
          least, shareOfHeap(IN_FLIGHT, text.substring(0, text.length() - 1).strip()));
    }
    long value = miso.getBytes(IN_FLIGHT);
    if (value < least) {
      throw new InvalidSettingsException(
          IN_FLIGHT + " must be at least twice " + EACH + " (" + least + " bytes), not " + value);
    }
    return value;
  }

  static long shareOfHeap(String key, String percent) {
    if (!percent.matches("[1-9][0-9]?|100")) {
      throw new InvalidSettingsException(
          key + " must be a size or from 1% to 100% of the heap, not '" + percent + "%'");
    }
    return Runtime.getRuntime().maxMemory() / 100 * Integer.parseInt(percent);
  }
}
